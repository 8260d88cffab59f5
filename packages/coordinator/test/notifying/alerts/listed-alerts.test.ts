/** The list reads only the open alerts that have changed, and still shows what a first reading would. */
import { afterAll, expect, test } from 'vitest';
import type { Alert } from '../../../src/notifying/alerts/alert.ts';
import { readListedAlerts } from '../../../src/notifying/alerts/listed-alerts.ts';
import { openDatabase } from '../../../src/platform/store/database.ts';
import { Reach } from '../../../src/platform/teams/index.ts';
import { testNetwork } from '../../support/network.ts';
import { RowCounter } from '../../support/row-counter.ts';
import { callOk } from '../../support/sources.ts';

const network = await testNetwork();
await network.start();
const database = await openDatabase({ url: network.config.databaseUrl });
afterAll(() => database.close());

const db = new RowCounter(database);
const QUERY = { state: 'open', reach: Reach.ALL, before: null, limit: 50 } as const;
const byMonitor = (alerts: readonly Alert[]) =>
  new Map(alerts.map((one) => [one.facts.monitor?.id, one]));

async function list() {
  db.rows = 0;
  const alerts = byMonitor(await readListedAlerts(db, QUERY));
  expect(alerts).toEqual(byMonitor(await readListedAlerts(new RowCounter(database), QUERY)));
  return { alerts, rows: db.rows };
}

test('an alert that changes costs two rows, and one that does not costs none', async () => {
  const ids = ['a', 'b', 'c', 'd', 'e'];
  for (const id of ids) await network.watch(id);
  await network.trigger(ids, 'down');
  const { id } = (await list()).alerts.get('a')!;
  await callOk(network.api, 'POST', `/v1/alerts/${id}/ack`, { for: '1h', group: false });
  await network.trigger('b', 'up');
  await network.stored();
  // The router would write too, and so hide a change that the list has missed.
  await network.stop();
  const { alerts } = await list();
  expect([alerts.size, alerts.get('a')?.ack?.by]).toEqual([4, 'admin']);
  expect((await list()).rows).toBe(0);

  const write = async (text: string) => {
    await network.sql.rows(text, [id]);
    const after = await list();
    expect(after.rows).toBe(2);
    return after.alerts.get('a');
  };
  expect(
    await write(`update alert set state = state || '{"splitAfter": 7}' where key = $1`),
  ).toMatchObject({ state: { splitAfter: 7 } });
  expect(
    await write(`update alert_event set message = message || '{"summary": "new"}' where key = $1`),
  ).toMatchObject({ message: { summary: 'new' } });
  await write(
    `update alert_event set ack_until = now() + interval '1 s' where key = $1 and step = 'acknowledged'`,
  );
  const readAck = async () => byMonitor(await readListedAlerts(db, QUERY)).get('a')?.ack;
  await expect.poll(readAck).toBeNull();
});
