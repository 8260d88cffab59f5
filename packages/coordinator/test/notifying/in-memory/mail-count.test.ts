/** Alert mails that are sent without the database count against their login. */
import { until } from '@trustmonitor/testkit/until';
import { expect, onTestFinished, test } from 'vitest';
import { startCuttableNetwork } from '../../support/cuttable-network.ts';
import { startLimitedSmtp } from '../../support/limited-smtp.ts';
import { callOk } from '../../support/sources.ts';

const { network, proxy, copied } = await startCuttableNetwork();
const { api, sql } = network;

test('a page from memory is counted when the database is back', async () => {
  const smtp = await startLimitedSmtp({});
  onTestFinished(() => smtp.close());
  const channel = { ...smtp.channel, id: 'mail', to: ['ops@example.com'] };
  await callOk(api, 'PUT', '/v1/channels/mail', channel);
  network.voteAll('shop', 'up');
  await api.create('shop');
  await api.verdict('shop', 'up');
  await copied();

  proxy.cut();
  onTestFinished(() => proxy.restore());
  network.voteAll('shop', 'down');
  await until('the page', () => smtp.seen.recipients);
  proxy.restore();
  await api.incidentOf('shop', 'open');

  const countUncounted = async () => {
    const rows = await sql.rows('select coalesce(sum(recipients), 0)::int as sent from mail_usage');
    return smtp.seen.recipients - rows[0].sent;
  };
  await expect.poll(countUncounted).toBe(0);
});
