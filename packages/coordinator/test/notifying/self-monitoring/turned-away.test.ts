/** A monitor whose target turns the checks away. */
import type { GapResource } from '@trustmonitor/protocol';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, expect, test } from 'vitest';
import type { List } from '../../support/api-client.ts';
import { testNetwork } from '../../support/network.ts';
import { startReceiver } from '../../support/receiver.ts';

const network = await testNetwork();
await network.start();
const { api, sql } = network;
const receiver = await startReceiver();
afterAll(() => receiver.close());

test('a monitor that a bot challenge blinds is a gap, and is announced as an outage would be', async () => {
  await api.call('PUT', '/v1/channels/web', {
    body: { id: 'web', type: 'webhook', url: `${receiver.url}/web` },
  });
  network.voteAll('guarded', 'up');
  await api.create('guarded', { alerts: [{ notify: 'web' }] });
  await api.verdict('guarded', 'up');
  const failure = { class: 'blocked', attribution: 'network', detail: 'Cloudflare' } as const;
  network.behave('guarded', (job, agent) => [
    { ...agent.resultOf(job), v: 2, warnings: [], timeoutMs: 1_000, outcome: 'abstain', failure },
  ]);
  await until('its reason', async () => {
    await sql.rows(`update unknown_monitor set read_at = null`);
    return (await api.monitor('guarded')).unknownReason?.includes('Cloudflare');
  });
  await expect
    .poll(async () => (await api.get<List<GapResource>>('/v1/gaps')).data)
    .toContainEqual(expect.objectContaining({ kind: 'no_verdict', monitors: ['guarded'] }));
  await sql.rows(`update unknown_monitor set seen_at = seen_at - interval '1 minute'`);
  const { body } = await until('the warning', () =>
    receiver.of('/hook/web').find((one) => one.body['kind'] === 'unknown'),
  );
  expect(body).toMatchObject({ type: 'warning.opened', severity: 'critical' });
  await api.call('DELETE', '/v1/monitors/guarded');
});
