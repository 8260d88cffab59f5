/** PostgreSQL crashes, stalls, runs out of connections, or stays down while agents keep probing. */
// @module-tag scenario
// @module-tag timed
// @module-tag soak
import { setTimeout as pause } from 'node:timers/promises';
import { readdir, readFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import pg from 'pg';
import type { Uptime } from '@trustmonitor/protocol';
import { startFaultProxy } from '@trustmonitor/testkit/faults';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, beforeEach, expect, onTestFinished, test } from 'vitest';
import { decodeFile, findEnd } from '../../packages/agent/src/spool/file.ts';
import { Rng } from '../sim/kernel/rng.ts';
import { isLongRun, SEED } from '../support/long-run.ts';
import { showLogsOnFailure } from '../support/network.ts';
import { expectInvariants, footprint, type Footprint } from './support/invariants.ts';
import { startFlood } from './support/flood.ts';
import { metricsOf } from './support/metrics.ts';
import { limitFor, promisedMs, sampleLoss, say, scaled } from './support/scale.ts';
import { fragileBroker, fragilePostgres, type FragileServer } from './support/servers.ts';
import { DOWN, UP } from './support/truth.ts';
import { REGIONS, startWorld, verdict, watch } from './support/world.ts';

const postgres = await fragilePostgres({ max_connections: '30' });
const way = await startFaultProxy(postgres.address);
afterAll(() => way.close());
let broker!: FragileServer;
const world = await startWorld({
  databaseUrl: postgres.url,
  broker: async (config) => (broker = await fragileBroker(config)),
  // The test connects directly; the coordinator goes through the fault proxy.
  env: (_name, usual) =>
    usual['DATABASE_URL'] === undefined
      ? {}
      : { DATABASE_URL: way.through(usual['DATABASE_URL']), TM_METRICS_PUBLIC: '1' },
});
const { network, truth, sql } = world;
const { api } = network;

await watch(world, 'steady');
await watch(world, 'failing');
let before: Footprint;
beforeEach(async () => {
  showLogsOnFailure(network, REGIONS);
  before = await footprint(world);
});

const KILLS = { full: 20, fast: 2, unit: 'kills' };
test.each(sampleLoss('refused'))(
  'fault 19: PostgreSQL is killed -9 repeatedly, and packets are %s',
  async (loss) => {
    const count = scaled('fault 19', KILLS);
    const taken: number[] = [];
    for (let i = 0; i < count; i++) {
      // Alternates between killing while an incident opens and while it resolves.
      truth.set('failing', i % 2 === 0 ? DOWN : UP);
      await truth.nextRequest('failing');
      const results = await sql.count('any_result');
      if (loss === 'dropped') way.down(loss);
      await postgres.kill();
      await postgres.startAgain();
      way.up();
      const began = performance.now();
      expect(await sql.count('any_result'), 'results after the crash').toBeGreaterThanOrEqual(
        results,
      );
      await verdict(world, 'failing', i % 2 === 0 ? 'down' : 'up', promisedMs(60_000));
      taken.push(performance.now() - began);
    }
    truth.set('failing', UP);
    await verdict(world, 'failing', 'up', promisedMs(60_000));
    say('fault 19', `the change is decided ${Math.round(Math.max(...taken))} ms after, at most`);
    await expectInvariants(world, 'fault 19', before);
  },
  limitFor(KILLS, 30_000),
);

const STALL = { full: 60, fast: 6, unit: 'seconds' };
test(
  'fault 20: PostgreSQL stalls, and its connections are exhausted',
  async () => {
    const seconds = scaled('fault 20', STALL);
    const count = await sql.count('any_round', "monitor = 'steady'");
    way.inject({ timeout: { timeoutMs: 0 } });
    await pause(seconds * 1_000);
    expect(await sql.count('incident', 'resolved_at is null')).toBe(0);
    way.heal();
    await until('rounds after the stall', async () =>
      (await sql.count('any_round', "monitor = 'steady'")) > count + 1 ? true : null,
    );
    const metric = await metricsOf(api.url);
    const left =
      metric('trustmonitor_rounds_missed_total') + metric('trustmonitor_rounds_skipped_total');
    say('fault 20', `left out, and shown so: ${left} rounds`);
    expect(left).toBeGreaterThan(0);

    const status = await until(
      'all connections to be taken',
      () => readinessWithoutConnections((seconds * 1_000) / 2),
      promisedMs(120_000),
    );
    expect(status).toBe(503);
    await expectInvariants(world, 'fault 20', before);
  },
  limitFor(STALL, 3_000),
);

test.each(sampleLoss('dropped'))(
  'an outage that begins and ends without the database counts as downtime, with packets %s',
  async (loss) => {
    const id = `unrecorded-${loss}`;
    const { receiver } = world;
    const heard = (text: RegExp) =>
      until(
        `${text}`,
        () => receiver.notifications.some(({ summary }) => text.test(summary)),
        promisedMs(120_000),
      );
    await watch(world, id, { interval: '3s', timeout: '3s' });
    // The routing of such outages is read every five seconds.
    await until(
      'four rounds',
      async () => (await sql.count('any_round', 'monitor = $1', [id])) >= 4,
    );
    way.down(loss);
    onTestFinished(() => way.up());
    // Rounds that were open by now may still be stored.
    for (let i = 0; i < 2; i += 1) await truth.nextRequest(id);
    const failedAt = Date.now();
    truth.set(id, DOWN);
    await heard(new RegExp(`^${id} is down.*Not yet recorded`));
    const pagedAt = Date.now();
    await truth.nextRequest(id);
    truth.set(id, UP);
    const leastMs = Date.now() - pagedAt;
    await heard(new RegExp(`No longer reported as down: ${id}`));
    const mostMs = Date.now() - failedAt;
    way.up();
    const downMs = await until(
      'its downtime',
      async () => {
        const { body } = await api.call<Uptime>('GET', `/v1/monitors/${id}/uptime?window=1h`);
        return body.quorum?.timeMs.down;
      },
      promisedMs(60_000),
    );
    expect(downMs).toBeGreaterThan(leastMs);
    expect(downMs).toBeLessThan(mostMs);
    expect((await api.incidents(id)).data).toEqual([]);
  },
);

const PAUSES = { full: 300, fast: 6, unit: 'pauses' };
const LONGEST_MS = isLongRun ? 10_000 : 2_000;
test(
  'fault 29: random processes are paused while a target responds slowly',
  async () => {
    await watch(world, 'slow', { timeout: '2s', interval: '2s', mode: 'all' });
    truth.set('slow', { ...UP, afterMs: 700 });
    const processes = [
      { stop: () => broker.pause(), go: () => broker.resume() },
      { stop: () => postgres.pause(), go: () => postgres.resume() },
      ...[network.coordinator, ...REGIONS.map((region) => network.agent(region))].map((one) => ({
        stop: () => one.signal('SIGSTOP'),
        go: () => one.signal('SIGCONT'),
      })),
    ];
    const rng = new Rng(SEED, 'pauses');
    const count = scaled('fault 29', PAUSES);
    for (let i = 0; i < count; i += 1) {
      const { stop, go } = processes[i % processes.length]!;
      await pause(rng.float() * 2_000);
      stop();
      // Log-uniform, so short pauses are as likely as long ones.
      await pause(100 * (LONGEST_MS / 100) ** rng.float());
      go();
    }
    await verdict(world, 'slow', 'up', promisedMs(60_000));
    const blamed = await sql.rows(
      "select agent, failure, leaf from result where monitor = 'slow' and outcome = 'down'",
    );
    expect(blamed, 'votes that blame the target').toEqual([]);
    expect((await api.incidents('slow')).data).toEqual([]);
    await expectInvariants(world, 'fault 29', before);
  },
  limitFor(PAUSES, LONGEST_MS),
);

/**
 * The `/readyz` status after the test has held every connection for `forMs`. Null if the
 * coordinator still got one, because a closing connection frees its slot late.
 */
async function readinessWithoutConnections(forMs: number): Promise<number | null> {
  way.down();
  const hoarded = await hoardConnections().finally(() => way.up());
  try {
    await pause(forMs);
    const { status } = await fetch(`${api.url}/readyz`);
    const { rowCount } = await hoarded[0]!.query(
      "select from pg_stat_activity where application_name like 'trustmonitor-coordinator%'",
    );
    return rowCount === 0 ? status : null;
  } finally {
    await Promise.all(hoarded.map((client) => client.end()));
  }
}

async function hoardConnections(): Promise<pg.Client[]> {
  await until('the connections of the coordinator to end', async () => {
    await sql.terminateOthers();
    return (await sql.others()).length === 0 ? true : null;
  });
  const clients: pg.Client[] = [];
  for (;;) {
    const client = new pg.Client({ connectionString: postgres.url });
    client.on('error', () => undefined);
    try {
      await client.connect();
    } catch {
      break;
    }
    clients.push(client);
  }
  return clients;
}

const PATIENCE_MS = promisedMs(60_000);
const GONE = { full: 120, fast: 8, unit: 'seconds without a database' };
const JOBS_PER_SECOND = 100;
/** Most of these results are separate batches, and each batch needs a log entry. */
const DRAINED_PER_SECOND = 50;
test(
  'a database outage grows the agents’ spools, not the coordinator’s memory',
  async () => {
    const seconds = scaled('intake', GONE);
    const flood = await startFlood(world, 'steady', JOBS_PER_SECOND);
    const results = await sql.count('any_result');
    await until(
      'a committed flood',
      async () => ((await sql.count('any_result')) > results + JOBS_PER_SECOND ? true : null),
      PATIENCE_MS,
    );
    const running = await footprint(world);
    await postgres.kill();
    const [killedAt, spooledThen] = [flood.jobs, await spooledBytes()];
    await pause(seconds * 1_000);
    const [spooled, gone] = [await spooledBytes(), await footprint(world)];
    const probed = flood.jobs - killedAt;
    const { rssMb: rssThen } = running.get('coordinator')!;
    const { rssMb } = gone.get('coordinator')!;
    say(
      'intake',
      `${probed} results while the database was gone: spools grew by ` +
        `${((spooled - spooledThen) / 1e6).toFixed(1)} MB, the coordinator from ` +
        `${Math.round(rssThen)} to ${Math.round(rssMb)} MB`,
    );
    // Compressed, a result takes at least about 100 bytes, and most results must be spooled.
    expect(spooled - spooledThen).toBeGreaterThan(probed * 50);
    expect(rssMb - rssThen).toBeLessThan(64);

    await flood.stop();
    await postgres.startAgain();
    const began = performance.now();
    // Watch the spools rather than the number of jobs sent: agents refuse expired jobs.
    await until(
      'the spools to be as empty as before',
      async () => {
        // Each agent's newest file stays.
        expect(await listSpoolFiles()).toHaveLength(REGIONS.length);
        return true;
      },
      PATIENCE_MS + (flood.jobs / DRAINED_PER_SECOND) * 1_000,
    );
    say('intake', `drained ${((performance.now() - began) / 1_000).toFixed(1)} s after healing`);
    await expectInvariants(world, 'intake', before);
  },
  limitFor(GONE, 8_000),
);

async function listSpoolFiles(): Promise<string[]> {
  const folders = REGIONS.map((region) => join(network.dataDirectory(region), 'spool'));
  const names = await Promise.all(
    folders.map(async (folder) => (await readdir(folder)).map((name) => join(folder, name))),
  );
  return names.flat().filter((name) => name.endsWith('.spool'));
}

/** Bytes of the results that all agents keep on disk, without the room behind them. */
async function spooledBytes(): Promise<number> {
  // A file may be renamed or deleted during the scan.
  const files = await until('a whole scan', async () =>
    Promise.all(
      (await listSpoolFiles()).map(async (name) => ({ name, bytes: await readFile(name) })),
    ),
  );
  const sizes = files.map(({ name, bytes }) => {
    const firstSeq = Number.parseInt(basename(name));
    return findEnd(decodeFile(bytes).filter(({ seq }) => seq >= firstSeq));
  });
  return sizes.reduce((sum, size) => sum + size, 0);
}
