/** An alert that an earlier release left open is completed at the start, and goes on without a lost or repeated page. */
import { until } from '@trustmonitor/testkit/until';
import { expect, test } from 'vitest';
import { startInboxes } from '../../support/inboxes.ts';
import { THREE, testNetwork } from '../../support/network.ts';
import { callOk } from '../../support/sources.ts';

const network = await testNetwork(THREE);
await network.start();
const { sql } = network;
const { webhook, types } = await startInboxes();
const listSent = () => types('ops').filter((type) => type.startsWith('incident.'));

test('an acknowledged outage stays quiet, and its recovery is sent', async () => {
  await callOk(network.api, 'PUT', '/v1/channels/ops', webhook('ops'));
  await network.watch('shop');
  await network.trigger('shop', 'down');
  const { id } = await network.api.incidentOf('shop', 'open');
  await callOk(network.api, 'POST', `/v1/alerts/${id}/ack`, {});
  await until('the acknowledgement', () => listSent().length === 2);
  await network.stored();
  const read = () =>
    sql.rows(
      `select state #> '{acknowledged,severity}' as severity, state #> '{tracks,0,isMentioned}' as mentioned
         from alert where key = $1`,
      [id],
    );

  await network.stop();
  await sql.rows(
    `update alert set state = state #- '{settings}' #- '{acknowledged,severity}' #- '{tracks,0,isMentioned}'`,
  );
  await sql.rows(`delete from conversion where name = 'open-alerts'`);
  expect(await read()).toEqual([{ severity: null, mentioned: null }]);
  await network.start();
  expect(await read()).toEqual([{ severity: 'critical', mentioned: false }]);

  await network.trigger('shop', 'up');
  await until('the recovery', () => listSent().includes('incident.resolved'));
  expect(listSent()).toEqual(['incident.opened', 'incident.acknowledged', 'incident.resolved']);
});
