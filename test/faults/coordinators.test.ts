/** Two coordinators: killed at any statement, partitioned, or missing their signing key. */
// @module-tag scenario
// @module-tag timed
import { dirname, join } from 'node:path';
import { until } from '@trustmonitor/testkit/until';
import { expect, test } from 'vitest';
import { expectInvariants, footprint } from './support/invariants.ts';
import { KILLS_LIMIT_MS, SEED, killAtSeededPoints } from './support/kills.ts';
import { startPair } from './support/pair.ts';
import { say, promisedMs } from './support/scale.ts';
import { DOWN, UP } from './support/truth.ts';
import { incidentOf, verdict } from './support/world.ts';

/** The target when only the broker is lost: the coordinator notices, waits and hands over. */
const BROKER_TAKEOVER_MS = promisedMs(30_000);

const pair = await startPair();
const { world, ways, dieAt, addReplica, roles, sharesOf, takeover } = pair;
const { truth, sql } = world;

test(
  'fault 16: a coordinator is killed -9 at seeded points',
  () => killAtSeededPoints(pair, SEED),
  KILLS_LIMIT_MS,
);

test('fault 18: coordinators are partitioned from each other', async () => {
  const before = await footprint(world);
  // They coordinate only through the database, so one that cannot reach it must stop deciding.
  const { holder, other } = await roles('failing');
  ways.get(holder.name)!.database.inject({ timeout: { timeoutMs: 0 } });
  truth.set('failing', DOWN);
  say('fault 18', `taken over ${Math.round(await takeover('failing'))} ms after`);
  await verdict({ network: other }, 'failing', 'down', 60_000);
  expect((await roles('failing')).holder.name).toBe(other.name);
  ways.get(holder.name)!.database.heal();
  truth.set('failing', UP);
  await verdict({ network: other }, 'failing', 'up', 60_000);
  expect(holder.process.isRunning).toBe(true);
  await expectInvariants(world, 'fault 18', before);
});

test('fault 18: one coordinator loses only its broker connection', async () => {
  const before = await footprint(world);
  truth.set('failing', DOWN);
  const incident = await incidentOf(world, 'failing', 'open');
  const { holder, other } = await roles('failing');
  ways.get(holder.name)!.broker.inject({ timeout: { timeoutMs: 0 } });
  const took = await takeover('failing', BROKER_TAKEOVER_MS);
  say('fault 18', `without the broker: decided by the other ${Math.round(took)} ms after`);
  expect((await roles('failing')).holder.name).toBe(other.name);
  // It stays on standby without shards.
  expect(await sharesOf(holder)).toBe(0);
  truth.set('failing', UP);
  await verdict({ network: other }, 'failing', 'up', 60_000);
  const [latest] = (await other.api.incidents('failing')).data;
  expect([latest?.id, latest?.state]).toEqual([incident.id, 'resolved']);
  ways.get(holder.name)!.broker.heal();
  await until('it to have a share again', async () => ((await sharesOf(holder)) > 0 ? true : null));
  await expectInvariants(world, 'fault 18', before);
});

test('fault 23: the signing key is missing', async () => {
  const before = await footprint(world);
  const records = await sql.count('record');
  const settings = { TM_REPORT_KEY_FILE: join(dirname(dieAt), 'no-such-key.pem') };
  await expect(addReplica(settings)).rejects.toThrow(/no-such-key\.pem/);
  // The failed start writes no record, and the other coordinators continue.
  expect(await sql.count('record')).toBe(records);
  await takeover('steady');
  await expectInvariants(world, 'fault 23', before);
});
