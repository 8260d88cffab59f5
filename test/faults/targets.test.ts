/** Real outages of every kind, and how soon and how accurately they are reported. */
// @module-tag scenario
// @module-tag alone
// @module-tag soak
import { setTimeout as pause } from 'node:timers/promises';
import { until } from '@trustmonitor/testkit/until';
import { beforeEach, expect, test } from 'vitest';
import { isLongRun } from '../support/long-run.ts';
import { showLogsOnFailure } from '../support/network.ts';
import { expectInvariants, footprint, type Footprint } from './support/invariants.ts';
import { limitFor, say, scaled, promisedMs } from './support/scale.ts';
import { DOWN, UP } from './support/truth.ts';
import { REGIONS, startWorld } from './support/world.ts';

// The targets stand for many servers, but share one address, whose first checks would be paced.
const world = await startWorld({
  env: (name) => (name === 'coordinator' ? { TM_SERVER_RATE: '10000' } : {}),
});
const { network, truth, sql } = world;
const { api } = network;
let before: Footprint;
beforeEach(async () => {
  showLogsOnFailure(network, REGIONS);
  before = await footprint(world);
});

/** A poll of thousands of monitors competes with the system under test. Times are read from the database. */
const POLL_MS = 1_000;

/** Creates monitors with healthy targets in bulk, and waits until all are up. */
async function watchMany(ids: readonly string[], settings: Record<string, unknown>): Promise<void> {
  for (const id of ids) truth.set(id, UP);
  for (let from = 0; from < ids.length; from += 500) {
    const monitors = ids
      .slice(from, from + 500)
      .map((id) => ({ id, name: id, url: truth.urlOf(id), ...settings }));
    expect((await api.call('POST', '/v1/apply', { monitors })).status).toBe(200);
  }
  await until(
    `${ids.length} monitors to be up`,
    async () =>
      (await sql.count('monitor_state', "verdict = 'up' and monitor = any($1)", [ids])) ===
      ids.length
        ? true
        : null,
    promisedMs(180_000),
    POLL_MS,
  );
}

async function forget(ids: readonly string[]): Promise<void> {
  for (const id of ids) {
    expect((await api.call('DELETE', `/v1/monitors/${id}`)).status).toBe(204);
    truth.forget(id);
  }
}

/** Milliseconds from each target's failure to its incident, ascending. */
async function detections(diedAt: ReadonlyMap<string, number>): Promise<number[]> {
  const rows = await sql.rows<{ monitor: string; at: number }>(
    `select monitor, (extract(epoch from opened_at) * 1000)::float8 as at from incident
      where monitor = any($1)`,
    [[...diedAt.keys()]],
  );
  return rows.map(({ monitor, at }) => at - diedAt.get(monitor)!).toSorted((a, b) => a - b);
}

const quantile = (sorted: readonly number[], q: number): number =>
  sorted[Math.ceil(sorted.length * q) - 1] ?? Infinity;

const named = (prefix: string, count: number): string[] =>
  Array.from({ length: count }, (_, i) => `${prefix}-${i}`);

const barOf = (intervalS: number): number => promisedMs(1_500 * intervalS + 5_000);

/** Outside the long run, fault 28 checks the same limit. */
const HARD_INTERVAL_S = 30;
test('fault 24: a target is hard down', { tags: 'long' }, async () => {
  const ids = named('hard', 200);
  await watchMany(ids, { interval: `${HARD_INTERVAL_S}s`, timeout: '1s' });
  const diedAt = new Map<string, number>();
  for (const id of ids) {
    // Spread the failures evenly over the interval.
    await pause((HARD_INTERVAL_S * 1_000) / ids.length);
    truth.set(id, DOWN);
    diedAt.set(id, Date.now());
  }
  await until(
    'an incident of each',
    async () => ((await detections(diedAt)).length === ids.length ? true : null),
    promisedMs(120_000),
  );
  const sorted = await detections(diedAt);
  const bar = barOf(HARD_INTERVAL_S);
  say(
    'fault 24',
    `detected after p50 ${Math.round(quantile(sorted, 0.5))} ms, p99 ` +
      `${Math.round(quantile(sorted, 0.99))} ms (interval ${HARD_INTERVAL_S} s: at most ${bar} ms)`,
  );
  expect(quantile(sorted, 0.99)).toBeLessThan(bar);
  for (const id of ids) truth.set(id, UP);
  await expectInvariants(world, 'fault 24', before);
  await forget(ids);
});

test('fault 26: 30 % of the requests fail', async () => {
  const ids = named('grey', isLongRun ? 200 : 6);
  const intervalMs = isLongRun ? 30_000 : 1_000;
  await watchMany(ids, { interval: `${intervalMs / 1_000}s`, timeout: '1s', mode: 'all' });
  const since = Date.now();
  for (const id of ids) truth.set(id, { is: 'failing', share: 0.3 });
  const limitMs = promisedMs(10 * intervalMs);
  // A bad verdict may not last, and a busy machine may skip some intervals.
  const once = new Set<string>();
  let now = 0;
  await until(
    isLongRun ? 'ten intervals' : 'most to be shown to be unwell',
    async () => {
      const rows = await sql.rows<{ monitor: string }>(
        `select monitor from monitor_state
            where monitor = any($1) and verdict in ('degraded', 'partial', 'down')`,
        [ids],
      );
      for (const { monitor } of rows) once.add(monitor);
      now = rows.length;
      return (isLongRun ? Date.now() - since >= limitMs : now > ids.length / 2) ? true : null;
    },
    2 * limitMs,
  );
  const intervals = Math.round((Date.now() - since) / intervalMs);
  say(
    'fault 26',
    `of ${ids.length}, ${once.size} shown to be unwell within ${intervals} intervals, ${now} at their end`,
  );
  expect(now / ids.length).toBeGreaterThan(isLongRun ? 0.85 : 0.5);
  if (isLongRun) expect(once.size / ids.length).toBeGreaterThanOrEqual(0.97);
  // Some monitors go down. Let their incidents resolve before deleting them.
  for (const id of ids) truth.set(id, UP);
  const open = 'resolved_at is null and monitor = any($1)';
  await until(
    'their incidents to end',
    async () => ((await sql.count('incident', open, [ids])) === 0 ? true : null),
    promisedMs(60_000 + 2 * intervalMs),
  );
  await forget(ids);
  await expectInvariants(world, 'fault 26', before);
});

const FLEET = { full: 10_000, fast: 60, unit: 'monitors, a tenth of them down in one second' };
const FLEET_INTERVAL_S = isLongRun ? 60 : 3;
test(
  'fault 28: a tenth of all monitors is down in one second',
  async () => {
    const ids = named('fleet', scaled('fault 28', FLEET));
    await watchMany(ids, { interval: `${FLEET_INTERVAL_S}s`, timeout: '2s' });
    // Do not attribute the monitors' own memory to the fault.
    before = await footprint(world);
    const dead = ids.filter((_, i) => i % 10 === 0);
    const diedAt = new Map<string, number>();
    for (const id of dead) {
      truth.set(id, DOWN);
      diedAt.set(id, Date.now());
    }
    await until(
      'an incident of each',
      async () => ((await detections(diedAt)).length === dead.length ? true : null),
      300_000,
      POLL_MS,
    );
    const sorted = await detections(diedAt);
    const bar = barOf(FLEET_INTERVAL_S);
    const inside = sorted.filter((ms) => ms <= bar).length / sorted.length;
    say(
      'fault 28',
      `${(inside * 100).toFixed(1)} % inside ${bar} ms, p99 ${Math.round(quantile(sorted, 0.99))} ms`,
    );
    expect(inside).toBeGreaterThanOrEqual(0.99);
    for (const id of dead) truth.set(id, UP);
    // Each monitor sees the recovery at its next check.
    await expectInvariants(world, 'fault 28', before, 60_000 + 1_000 * FLEET_INTERVAL_S);
  },
  limitFor(FLEET, 100),
);
