/** The load run of `main.mjs`. */
import { loadavg } from 'node:os';
import { resolve } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { fnv1a } from '@trustmonitor/protocol';
import { until } from '@trustmonitor/testkit/until';
import { expect, test } from 'vitest';
import { lightly } from '../../packages/supervisor/src/stack/memory.ts';
import { readJournal } from '../../packages/coordinator/src/platform/store/rounds/journal-table.ts';
import { ROUND_COLUMNS } from '../../packages/coordinator/src/platform/store/rounds/rounds.ts';
import type { StoredRound } from '../../packages/coordinator/src/platform/store/rounds/index.ts';
import { expectInvariants, footprint } from '../../test/faults/support/invariants.ts';
import { metricsOf } from '../../test/faults/support/metrics.ts';
import { fragileBroker, fragilePostgres } from '../../test/faults/support/servers.ts';
import { DOWN, UP } from '../../test/faults/support/truth.ts';
import { startWorld } from '../../test/faults/support/world.ts';
import { FLAP_MS, FLEETS, healthOf, makeBody, makeIssuer, SLOW_MS } from '../fleets.mjs';
import { NO_REFERENCE, measureReference } from '../reference/prometheus.mjs';
import { measureOverview } from './overview.ts';
import { measurePages } from './pages.ts';
import { Past } from './past.ts';
import { bytesRead, cpuSeconds, peakMb } from './usage.ts';

const FLEET = FLEETS[process.env['TM_LOAD_FLEET'] as keyof typeof FLEETS];
const MONITORS = Number(process.env['TM_LOAD_MONITORS']);
const INTERVAL_MS = Number(process.env['TM_LOAD_INTERVAL_S']) * 1_000;
const MINUTES = Number(process.env['TM_LOAD_MINUTES']);
const COORDINATORS = Number(process.env['TM_LOAD_COORDINATORS']);
const ANSWERED = process.env['TM_LOAD_ANSWERED'] === '1';
const AGED = process.env['TM_LOAD_AGED'] === '1';
const PAGES = process.env['TM_LOAD_PAGES'] === '1';
const REFERENCE = process.env['TM_LOAD_REFERENCE'] === '1';
const NODE_OPTIONS = process.env['TM_LOAD_NODE_OPTIONS'] ?? '';
const REGIONS = ['ap-south', 'eu-west', 'sa-east', 'us-east', 'za-south'];
const OUTAGES = 20;
const PER_CALL = ANSWERED ? 5_000 : 100;
const SETTLE_MS = 60_000;
const PAUSE_MS = 2_000;
/** The last rounds of the run are closed by then. */
const CLOSING_MS = 12_000;
/** As docs/own-servers.md recommends. */
const POSTGRES_SETTINGS = { shared_buffers: '1GB', max_wal_size: '8GB' };
/** With the C library's settings that a stack, the systemd unit and the image give it. */
const COORDINATOR_ENV = lightly({ NODE_OPTIONS, TM_METRICS_PUBLIC: '1' }).env as Record<
  string,
  string
>;

const postgres = await fragilePostgres(POSTGRES_SETTINGS);
const issuer = FLEET.scheme === 'https' ? makeIssuer() : null;
let brokerPid = 0;
const world = await startWorld({
  regions: REGIONS,
  site: { body: makeBody(FLEET), ...(issuer && { tls: issuer.issue('load') }) },
  databaseUrl: postgres.url,
  broker: async (config) => {
    const broker = await fragileBroker(config);
    brokerPid = broker.pid;
    return broker;
  },
  env: (name) => (name.startsWith('coordinator') ? COORDINATOR_ENV : {}),
  ...(ANSWERED ? { agentScript: resolve(import.meta.dirname, 'answering-agent.mjs') } : {}),
});
const { network, truth, sql } = world;
const apis = [network.api];
while (apis.length < COORDINATORS) apis.push((await network.startReplica()).api);
const ids = Array.from({ length: MONITORS }, (_, i) => `load-${i}`);
const withHealth = (health: ReturnType<typeof healthOf>): string[] =>
  ids.filter((_, site) => healthOf(FLEET, site) === health);
const untroubled = new Set(withHealth('healthy').slice(OUTAGES));
const print = (line: string): boolean => process.stdout.write(`${line}\n`);

test('load', async ({ skip }) => {
  const past = AGED ? new Past(sql, REGIONS, INTERVAL_MS) : null;
  await past?.addLatencies(ids);
  const usedAtStart = await usage();
  const started = performance.now();
  await watchAll();
  print(`${MONITORS} monitors up after ${seconds(performance.now() - started)} s`);
  const spent = [...(await usage()).cpu].map(
    ([name, cpuS]) => `${name} ${Math.round(cpuS - (usedAtStart.cpu.get(name) ?? 0))} s`,
  );
  print(`CPU until then: ${spent.join(', ')}`);
  for (const id of withHealth('down')) truth.set(id, DOWN);
  for (const id of withHealth('slow')) truth.set(id, { ...UP, afterMs: SLOW_MS });
  await past?.addHour(ids.slice(-Math.ceil((MONITORS * MINUTES) / 60)));
  // Until agents have had every definition, and the first rounds are rolled up.
  await pause(Math.max(SETTLE_MS, started + REGIONS.length * INTERVAL_MS - performance.now()));
  await until('baselines to be loaded', hasBaselines, 900_000, 15_000);
  await until('the rollups of the import', isRolledUp, 900_000, 15_000);
  await until('the backlog of the import to be cleared', isOnSchedule, 600_000, PAUSE_MS);
  await past?.closeHour();
  print(`measuring from ${seconds(performance.now() - started)} s on`);

  const before = await footprint(world);
  const usedBefore = await usage();
  const [since, began] = [Date.now(), performance.now()];
  const packed = past?.untilPacked();
  const loads: number[] = [];
  for (let minute = 0; minute < MINUTES; minute += 1) {
    outages(minute);
    await pause(began + (minute + 1) * 60_000 - performance.now());
    loads.push(loadavg()[0] ?? 0);
  }
  const used = await usage();
  const unrolled = await countUnrolled();
  const ranS = (performance.now() - began) / 1_000;
  for (const id of ids) if (!untroubled.has(id)) truth.set(id, UP);
  await pause(CLOSING_MS);

  const rounds = await report({ since, ranS, loads });
  print(
    `through the broker: ${Math.round((used.published - usedBefore.published) / rounds)} bytes a round`,
  );
  const perSecond = (name: 'leaves' | 'walBytes'): number => (used[name] - usedBefore[name]) / ranS;
  print(`leaves of the log: ${perSecond('leaves').toFixed(1)}/s`);
  print(`WAL: ${Math.round((perSecond('walBytes') * ranS) / rounds)} bytes a round`);
  print(`shards, the leader's first: ${await listShares()}`);
  print('| process | CPU for a round | of a core | memory at most |\n| --- | ---: | ---: | ---: |');
  for (const [name, pid] of processes()) {
    const cpuS = (used.cpu.get(name) ?? 0) - (usedBefore.cpu.get(name) ?? 0);
    // Its memory is spread over processes that share it.
    const mb = pid === postgres.pid ? null : await peakMb(pid);
    printCost(name, (cpuS * 1_000) / rounds, rounds / ranS, mb);
  }
  print(
    (await packed) ??
      `database, before packing: ${Math.round((used.stored - usedBefore.stored) / rounds)} bytes a round`,
  );
  for await (const line of measureOverview(network.api, ids)) print(line);
  if (PAGES) for await (const line of measurePages(network.api, ids, skip)) print(line);
  expect(unrolled, 'notes of minutes whose rollup is overdue').toBe(0);
  // One that is unknown is asked again at its next tick.
  await expectInvariants(world, 'load', before, 2 * INTERVAL_MS + 60_000);
});

test.runIf(REFERENCE)('as many healthy targets with Prometheus and blackbox_exporter', async () => {
  for (const [, child] of network.running) await child.end('SIGKILL');
  const reference = await measureReference({
    targets: MONITORS,
    scheme: FLEET.scheme,
    intervalMs: INTERVAL_MS,
    durationMs: 2 * INTERVAL_MS,
  });
  if (reference === null) return void print(NO_REFERENCE);
  const { prometheus, blackbox, probesPerSecond, allKnownMs, failedProbes } = reference;
  expect(probesPerSecond).toBeGreaterThan(0);
  printCost('Prometheus', prometheus.cpuMsPerProbe, probesPerSecond, prometheus.rssMb);
  printCost('blackbox_exporter', blackbox.cpuMsPerProbe, probesPerSecond, blackbox.rssMb);
  print(
    `Prometheus knew all after ${seconds(allKnownMs)} s; ` +
      `${probesPerSecond.toFixed(1)} probes/s, ${failedProbes} failed`,
  );
});

function printCost(name: string, cpuMs: number, perSecond: number, mb: number | null): void {
  const share = ((cpuMs * perSecond) / 10).toFixed(1);
  print(
    `| ${name} | ${cpuMs.toFixed(2)} ms | ${share} % | ${mb === null ? '' : `${Math.round(mb)} MB`} |`,
  );
}

async function watchAll(): Promise<void> {
  for (let from = 0; from < ids.length; from += PER_CALL) {
    const monitors = ids.slice(from, from + PER_CALL).map((id) => {
      truth.set(id, UP);
      const url = truth.urlOf(id) + (ANSWERED && untroubled.has(id) ? '?answered' : '');
      return {
        id,
        name: id,
        url,
        interval: `${INTERVAL_MS / 1_000}s`,
        timeout: '5s',
        confirm: { rounds: 2, after: '5s' },
        ...FLEET.settings,
        ...(issuer && { http: { tls: { ca: issuer.ca } } }),
      };
    });
    expect((await network.api.call('POST', '/v1/apply', { monitors })).status).toBe(200);
    // All regions are asked at first: no more at once than agents with a part of this machine answer.
    if (!ANSWERED) await pause(PAUSE_MS);
  }
  await until(
    'all of them to be up',
    async () => ((await sql.count('monitor_state', "verdict = 'up'")) === MONITORS ? true : null),
    900_000,
    PAUSE_MS,
  );
}

async function hasBaselines(): Promise<true | null> {
  const metrics = await Promise.all(apis.map(({ url }) => metricsOf(url)));
  return metrics.every((valueOf) => valueOf('trustmonitor_baselines_loading') === 0) || null;
}

const countUnrolled = (): Promise<number> =>
  sql.count('rollup_dirty', "minute < now() - interval '3 minutes'");

const isRolledUp = async (): Promise<true | null> => (await countUnrolled()) === 0 || null;

async function isOnSchedule(): Promise<true | null> {
  const [newest] = await sql.rows<{ monitor: string; at: Date }>(
    `select monitor, uuid7_time(round) as at
       from (select monitor, steady_round as round from monitor_state where steady_round is not null
              union all
             select monitor, rounds[1] from sign_of_life l
               join monitor_state s on s.cohort = l.cohort and s.cohort_slot = l.slots[1]) as steady
      order by round desc limit 1`,
  );
  return (newest !== undefined && latenessOf(newest.monitor, newest.at.getTime()) < 500) || null;
}

const latenessOf = (monitor: string, atMs: number): number => (atMs - fnv1a(monitor)) % INTERVAL_MS;

/** In the first half some go down, and in the second they come back. */
function outages(minute: number): void {
  const flap = (minute * 60_000) % (2 * FLAP_MS) < FLAP_MS ? DOWN : UP;
  for (const id of withHealth('flapping')) truth.set(id, flap);
  for (const id of ids.slice(0, OUTAGES)) {
    if (minute === 0) truth.set(id, DOWN);
    if (minute === Math.ceil(MINUTES / 2)) truth.set(id, UP);
  }
}

function readRounds(fromMs: number, beforeMs: number) {
  const brief = ({ monitor, verdict, openedAtMs: at, closedAtMs }: StoredRound) => ({
    monitor,
    verdict,
    at,
    ms: closedAtMs - at,
  });
  return sql.inSnapshot(async (tx) => {
    const { rows } = await tx.query<StoredRound>(
      `select ${ROUND_COLUMNS} from round where id >= uuid7_floor($1) and id < uuid7_floor($2)`,
      [new Date(fromMs), new Date(beforeMs)],
    );
    const all = rows.map(brief);
    for await (const { rounds } of readJournal(tx, null, { fromMs, beforeMs })) {
      all.push(...rounds.map(({ round }) => brief(round)));
    }
    return all;
  });
}

/** Returns the number of rounds. */
async function report(run: { since: number; ranS: number; loads: number[] }): Promise<number> {
  const { since, ranS, loads } = run;
  const rounds = await readRounds(since, since + ranS * 1_000);
  // A round of a monitor that is being confirmed is not aligned to the schedule.
  const ofTicks = rounds.filter(({ monitor }) => untroubled.has(monitor));
  const late = ofTicks.map(({ monitor, at }) => latenessOf(monitor, at));
  const took = ofTicks.map(({ ms }) => ms);
  const undecided = rounds.filter(({ verdict }) => verdict === 'unknown').length;
  const meanLoad = loads.reduce((sum, one) => sum + one, 0) / loads.length;
  print(
    `${MONITORS} monitors every ${INTERVAL_MS / 1_000} s from ${REGIONS.length} regions for ` +
      `${Math.round(ranS)} s; load average of the machine ${meanLoad.toFixed(1)}`,
  );
  print(`rounds ${(rounds.length / ranS).toFixed(1)}/s`);
  print(`lateness of rounds: ${quantiles(late)}; from opening to verdict: ${quantiles(took)}`);
  print(`rounds that could not be decided: ${undecided} of ${rounds.length}`);
  print(`incidents: ${await sql.count('incident')} of ${truth.outages().length} outages`);
  return rounds.length;
}

function quantiles(values: number[]): string {
  const sorted = values.toSorted((a, b) => a - b);
  const at = (q: number): string => (sorted[Math.floor((sorted.length - 1) * q)] ?? 0).toFixed(0);
  return `p50 ${at(0.5)} ms, p99 ${at(0.99)} ms, most ${at(1)} ms`;
}

const seconds = (ms: number): string => (ms / 1_000).toFixed(1);

function processes(): Map<string, number> {
  const ours = [...network.running].map(([name, { pid }]) => [name, pid] as const);
  return new Map([...ours, ['PostgreSQL', postgres.pid], ['nats-server', brokerPid]]);
}

async function usage() {
  const cpu = new Map<string, number>();
  for (const [name, pid] of processes()) cpu.set(name, await cpuSeconds(pid));
  const [written = { leaves: 0, walBytes: 0 }] = await sql.rows<{
    leaves: number;
    walBytes: number;
  }>(
    `select size::float8 as leaves, (pg_current_wal_lsn() - '0/0')::float8 as "walBytes" from log_state`,
  );
  return { cpu, published: await bytesRead(brokerPid), stored: await bytes(), ...written };
}

async function listShares(): Promise<string> {
  const shares = await sql.rows<{ n: number }>(
    'select count(*)::int as n from shard group by owner order by min(id)',
  );
  return shares.map(({ n }) => n).join(', ');
}

async function bytes(): Promise<number> {
  const [row] = await sql.rows<{ n: number }>(
    'select pg_database_size(current_database())::float8 as n',
  );
  return row?.n ?? 0;
}
