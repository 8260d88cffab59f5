/** Taking over from an earlier release: waiting for its coordinators, and converting once. */
import { until } from '@trustmonitor/testkit/until';
import { pino } from 'pino';
import { expect, test } from 'vitest';
import { renew } from '../../../src/platform/leases/renewal-table.ts';
import {
  convertOnce,
  refuseOlderCoordinators,
  waitForOlderCoordinators,
} from '../../../src/platform/store/upgrade.ts';
import { testStore } from '../../support/database.ts';

const { database } = await testStore();

/** As every release before 0.7.0 renews its registration. */
const registerOlder = (name: string, lasts: string) =>
  database.query(
    `insert into coordinator (id, name, expires_at) values ($1, $1, clock_timestamp() + $2::interval)
     on conflict (id) do update set expires_at = excluded.expires_at`,
    [name, lasts],
  );

const registerAs070 = () =>
  database.query("select * from renew_leases('0.7.0', '0.7.0', 'there', 55, 55, true)");

const registerPrevious = () =>
  database.query(
    `insert into coordinator (id, name, expires_at, version)
     values ('previous', 'previous', clock_timestamp() + interval '55 seconds', 11)
     on conflict (id) do update set expires_at = excluded.expires_at`,
  );

test('a coordinator waits for those older than 0.11.0 that run, and names them', async () => {
  await renew(database, { id: 'recent', name: 'recent' }, 'there', 55);
  await registerPrevious();
  await registerOlder('dead', '-1 second');
  await registerOlder('left by a wrong clock', '8 years');
  await registerOlder('old:7070', '55 seconds');
  const said: string[] = [];
  const log = pino({}, { write: (line: string) => void said.push(line) });
  let hasStarted = false;
  const waiting = waitForOlderCoordinators(database, log).then(() => (hasStarted = true));
  expect(await until('a warning', () => said[0])).toContain('older than 0.11.0 to end: old:7070"');
  expect(hasStarted).toBe(false);
  await database.query("delete from coordinator where name = 'old:7070'");
  await waiting;
});

test('once older coordinators are refused, only the previous release renews beside this one', async () => {
  await registerOlder('running', '10 seconds');
  await refuseOlderCoordinators(database);
  await expect(registerOlder('running', '10 seconds')).rejects.toThrow('upgrade it too');
  await renew(database, { id: 'recent', name: 'recent' }, 'there', 10);
  await expect(registerAs070()).rejects.toThrow('upgrade it too');
  await registerPrevious();
  const { rows } = await database.query(
    'select name, version from coordinator where version >= 7 order by name',
  );
  expect(rows).toEqual([
    { name: 'previous', version: 11 },
    { name: 'recent', version: 12 },
  ]);
});

test('conversions run in order, and each until it has ended once', async () => {
  const runs: string[] = [];
  const convert = () =>
    convertOnce(database, pino({ level: 'silent' }), {
      first: () => Promise.resolve(void runs.push('first')),
      second: () =>
        runs.push('second') === 2 ? Promise.reject(new Error('interrupted')) : Promise.resolve(),
    });
  await expect(convert()).rejects.toThrow('interrupted');
  await convert();
  await convert();
  expect(runs).toEqual(['first', 'second', 'second']);
});
