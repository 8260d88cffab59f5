/** Taking over from an earlier release: waiting for its coordinators, the trial, and converting once. */
import { mkdtemp, rm, utimes, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { until } from '@trustmonitor/testkit/until';
import { pino } from 'pino';
import { expect, onTestFinished, test } from 'vitest';
import { renew } from '../../../src/platform/leases/renewal-table.ts';
import {
  convertOnce,
  waitForOlderCoordinators,
  watchTrial,
} from '../../../src/platform/store/upgrade.ts';
import { testStore } from '../../support/database.ts';

const { database } = await testStore();

/** As every release before 0.6.0 renews its registration. */
const registerOlder = (name: string, lasts: string) =>
  database.query(
    `insert into coordinator (id, name, expires_at) values ($1, $1, clock_timestamp() + $2::interval)
     on conflict (id) do update set expires_at = excluded.expires_at`,
    [name, lasts],
  );

test('a coordinator waits for those older than 0.6.0 that run, and names them', async () => {
  await renew(database, { id: 'recent', name: 'recent' }, 'there', 55);
  await registerOlder('dead', '-1 second');
  await registerOlder('left by a wrong clock', '8 years');
  await registerOlder('old:7070', '55 seconds');
  const said: string[] = [];
  const log = pino({}, { write: (line: string) => void said.push(line) });
  let hasStarted = false;
  const waiting = waitForOlderCoordinators(database, log).then(() => (hasStarted = true));
  expect(await until('a warning', () => said[0])).toContain('older than 0.6.0 to stop: old:7070"');
  expect(hasStarted).toBe(false);
  await database.query("delete from coordinator where name = 'old:7070'");
  await waiting;
});

test('a conversion runs until it is done, and then an older coordinator cannot return', async () => {
  let runs = 0;
  const convert = () => convertOnce(database, 'test', () => Promise.resolve(++runs === 2));
  expect(await convert()).toBe(false);
  await registerOlder('suspended', '10 seconds');
  expect([await convert(), await convert(), runs]).toEqual([true, true, 2]);
  await expect(registerOlder('suspended', '10 seconds')).rejects.toThrow('older than 0.6.0');
  await renew(database, { id: 'recent', name: 'recent' }, 'there', 10);
});

test('a trial ends permanently when its mark is removed, or if the upgrade was killed long ago', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'tm-trial-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  const mark = join(folder, 'on-trial.txt');
  await writeFile(mark, '');
  const isOnTrial = watchTrial(mark);
  expect(isOnTrial()).toBe(true);
  await rm(mark);
  expect(isOnTrial()).toBe(false);
  await writeFile(mark, '');
  expect(isOnTrial()).toBe(false);
  await utimes(mark, 0, Date.now() / 1_000 - 3_600);
  expect(watchTrial(mark)()).toBe(false);
});
