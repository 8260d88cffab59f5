/** Two coordinators: killed at any statement, partitioned, or missing their signing key. */
// @module-tag scenario
// @module-tag timed
// @module-tag soak
import { writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { until } from '@trustmonitor/testkit/until';
import { expect, test } from 'vitest';
import { Rng } from '../sim/kernel/rng.ts';
import { listSeeds } from '../support/long-run.ts';
import { expectInvariants, footprint } from './support/invariants.ts';
import { startPair, TAKEOVER_MS } from './support/pair.ts';
import { promisedMs, say, scaled } from './support/scale.ts';
import { DOWN, UP } from './support/truth.ts';
import { incidentOf, verdict } from './support/world.ts';

/** The target when only the broker is lost: the coordinator notices, waits and hands over. */
const BROKER_TAKEOVER_MS = promisedMs(30_000);
/** A turn with an incident has some thirty statements, and one comes every 100 ms or so. */
const STATEMENTS = 60;
/** The coordinator's kills.test.ts dies at every statement, without a process to restart. */
const SEEDS = listSeeds(scaled('fault 16', { full: 10, fast: 1, unit: 'seeds' }));

const pair = await startPair();
const { world, ways, dieAt, addReplica, replace, roles, sharesOf, takeover } = pair;
const { truth, sql } = world;

test.each(SEEDS)(
  'fault 16: a coordinator is killed -9 during an outage, and one during its recovery, seed %i',
  async (seed) => {
    const rng = new Rng(seed);
    const before = await footprint(world);
    const isAfterFirst = rng.chance(0.5);
    await killDuring('down', { at: 1 + rng.below(STATEMENTS), after: isAfterFirst });
    await killDuring('up', { at: 1 + rng.below(STATEMENTS), after: !isAfterFirst });
    await expectInvariants(world, 'fault 16', before);
  },
);

/** `point` is for die-at.cjs. */
async function killDuring(wanted: 'down' | 'up', point: { at: number; after: boolean }) {
  await writeFile(dieAt, JSON.stringify(point));
  const { holder, other } = await roles('failing');
  truth.set('failing', wanted === 'down' ? DOWN : UP);
  holder.process.signal('SIGUSR2');
  await until('it to die', () => !holder.process.isRunning);
  const tookMs = await takeover('failing');
  say('fault 16', `taken over ${Math.round(tookMs)} ms after`);
  expect(tookMs).toBeLessThan(TAKEOVER_MS);
  await verdict({ network: other }, 'failing', wanted, promisedMs(60_000));
  await replace(holder);
}

test('fault 18: coordinators are partitioned from each other', async () => {
  const before = await footprint(world);
  // They coordinate only through the database, so one that cannot reach it must stop deciding.
  const { holder, other } = await roles('failing');
  ways.get(holder.name)!.database.inject({ timeout: { timeoutMs: 0 } });
  truth.set('failing', DOWN);
  say('fault 18', `taken over ${Math.round(await takeover('failing'))} ms after`);
  await verdict({ network: other }, 'failing', 'down', promisedMs(60_000));
  expect((await roles('failing')).holder.name).toBe(other.name);
  ways.get(holder.name)!.database.heal();
  truth.set('failing', UP);
  await verdict({ network: other }, 'failing', 'up', promisedMs(60_000));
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
  await verdict({ network: other }, 'failing', 'up', promisedMs(60_000));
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
