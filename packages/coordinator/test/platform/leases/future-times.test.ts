/** What a clock that was eight years ahead has left in the database. */
import { createTestDatabase } from '@trustmonitor/testkit';
import { pino } from 'pino';
import { afterAll, expect, test } from 'vitest';
import { repairFutureTimes } from '../../../src/fleet/clocks/repair.ts';
import { pruneCredentials } from '../../../src/platform/accounts/credentials-table.ts';
import { shortenStretched } from '../../../src/platform/leases/coordinators-table.ts';
import { renew } from '../../../src/platform/leases/renewal-table.ts';
import { openDatabase } from '../../../src/platform/store/database.ts';
import { onNetworkTime } from '../../../src/platform/store/network-time.ts';
import { Sql, template } from '../../support/database.ts';
import { insertMonitor } from '../../support/rows.ts';

const { url } = await createTestDatabase({ template });
const database = await openDatabase({ url });
const sql = new Sql(url);
afterAll(() => Promise.all([database.close(), sql.close()]));

const NOW = Date.UTC(2040, 5, 15, 9);
const FUTURE = Date.UTC(2048, 5, 15, 9);

test('states, heartbeat deadlines and SLA months are brought back to today', async () => {
  await insertMonitor(database, 'shop');
  const state = { clock: FUTURE, rotation: 7, unknown: { since: FUTURE }, earlier: NOW - 5 };
  await sql.rows(
    "insert into monitor_state (monitor, state, verdict, last_round_at) values ('shop', $1, 'up', $2)",
    [state, new Date(FUTURE)],
  );
  await sql.rows(`
    insert into heartbeat (monitor, window_ms, due_at) values ('shop', 60000, '2048-06-15Z');
    insert into sla (monitor, definition, next_from) values ('shop', '{}', '2041-09-01Z');
    insert into sla_delivery (monitor, starts_at, ends_at, recipient, due_at)
    values ('shop', '2041-08-01Z', '2041-09-01Z', 'ops@example.org', '2041-09-01Z')`);
  await repairFutureTimes(database, NOW, pino({ level: 'silent' }));
  const [found] = await sql.rows(
    'select state, last_round_at, due_at, next_from from monitor_state, heartbeat, sla',
  );
  expect(found).toEqual({
    state: { clock: NOW, rotation: 7, unknown: { since: NOW }, earlier: NOW - 5 },
    last_round_at: new Date(NOW),
    due_at: new Date(NOW + 60_000),
    next_from: new Date('2040-06-15Z'),
  });
  expect(await sql.count('sla_delivery')).toBe(0);
});

test.each([true, false])(
  'a statement gets the times that it names; the database is known to be off: %s',
  async (isDatabaseOff) => {
    const dated = onNetworkTime(database, {
      clock: () => FUTURE,
      settled: () => NOW,
      isDatabaseOff,
    });
    const { rows } = await dated.query(
      'select $settled as settled, $1::text as given, $now as now',
      ['$now'],
    );
    expect(rows).toEqual([{ settled: new Date(NOW), given: '$now', now: new Date(FUTURE) }]);
  },
);

test('nothing is pruned by a date that is not confirmed', async () => {
  await sql.rows(`insert into spent_challenge (challenge, expires_at) values ('a', '2044-01-01Z')`);
  const prune = async (settledMs: number) => {
    const time = { clock: () => FUTURE, settled: () => settledMs, isDatabaseOff: false };
    await pruneCredentials(onNetworkTime(database, time));
    return sql.count('spent_challenge');
  };
  expect([await prune(NOW), await prune(FUTURE)]).toEqual([1, 0]);
});

test('a dead coordinator’s registration from the future runs out', async () => {
  await sql.rows(
    "insert into coordinator (id, name, expires_at) values (gen_random_uuid(), 'dead', now() + '8 y')",
  );
  await shortenStretched(database, 0);
  const { live } = await renew(database, { id: 'me', name: 'me' }, 'there', 0);
  expect(live.map(({ id }) => id)).toEqual(['me']);
});
