/** Pushover's emergency rings again while the database is away, and the database then takes it over. */
import { until } from '@trustmonitor/testkit/until';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { startCuttableNetwork } from '../../support/cuttable-network.ts';
import { startPushover } from '../../support/services/pushover.ts';
import { callOk } from '../../support/sources.ts';

const { network, proxy, copied } = await startCuttableNetwork();
const { api, sql } = network;
beforeEach(() => network.showLogsOnFailure());
afterEach(() => proxy.restore());

test('an emergency that expires without the database rings again, until it is acknowledged', async () => {
  const { channel, emergencies } = await startPushover();
  const listRings = () => emergencies.filter(({ text }) => text.includes('shop is down'));
  const ring = (place: number) => until(`emergency ${place}`, () => listRings()[place]);
  const stored = ({ receipt }: { receipt: string }) =>
    until('its question', () => sql.count('outbox_question', 'reference = $1', [receipt]));
  await callOk(api, 'PUT', '/v1/channels/bell', { ...channel, id: 'bell' });
  network.voteAll('shop', 'down');
  await api.create('shop', { alerts: [{ notify: 'bell' }] });
  const { id } = await api.incidentOf('shop', 'open');
  await stored(await ring(0));
  await copied();

  proxy.cut();
  (await ring(0)).state = 'expired';
  (await ring(1)).state = 'expired';
  const last = await ring(2);

  proxy.restore();
  await stored(last);
  await network.stored();
  expect(listRings().map(({ state }) => state)).toEqual(['expired', 'expired', 'ringing']);
  await callOk(api, 'POST', `/v1/incidents/${id}/ack`, {});
  await network.fastForwardUntil('silence', () => last.state === 'cancelled');
  expect(listRings()).toHaveLength(3);
});
