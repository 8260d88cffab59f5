/** SLO measurements from rollups, compared with a brute-force count of rounds and responses. */
import { BURN_WINDOWS_MS, startOf, bucketOf } from '@trustmonitor/alerting';
import { checkDigest } from '@trustmonitor/evidence';
import { uuid7Time, type Result, type Verdict } from '@trustmonitor/protocol';
import * as fc from 'fast-check';
import { beforeAll, expect, test } from 'vitest';
import { packRollups } from '../../../src/history/rollups/pack-rollups.ts';
import { rollUp } from '../../../src/history/rollups/roll-up.ts';
import { measure, settledMs, type Measurement } from '../../../src/alerting/slo/measurement.ts';
import { objectivesOf, type Objective } from '../../../src/alerting/slo/objectives.ts';
import { inFull } from '../../../src/alerting/slo/status.ts';
import { insertRevisions } from '../../../src/platform/store/revisions.ts';
import { ensurePartitionsBetween } from '../../../src/platform/store/partitions.ts';
import { insertResults } from '../../../src/platform/store/rounds/index.ts';
import { insertTimedRounds } from '../../support/timeline.ts';
import type { ExcludedTime } from '../../../src/history/maintenance/occurrences-table.ts';
import { selectLevelledMonitors } from '../../../src/alerting/slo/slos-table.ts';
import { testStore } from '../../support/database.ts';
import { monitorOf } from '../../support/scheduled.ts';
import { insertMaintenance, newId, resultOf, roundRow } from '../../support/rows.ts';

const { database } = await testStore();

const MINUTE = 60_000;
const HOUR = 60 * MINUTE;
const DAY = 24 * HOUR;
const T0 = Date.UTC(2026, 2, 10);
const KEEP = { rawDays: 20, minuteDays: 20 };
const VERDICTS: readonly Verdict[] = ['up', 'degraded', 'partial', 'down', 'unknown'];
const INTERVALS = [10 * MINUTE, 45 * MINUTE];
const WINDOW_DAYS = 5;
const THRESHOLD_MS = 300;

beforeAll(() => ensurePartitionsBetween(database, T0 / DAY - 1, T0 / DAY + 8));

interface Seen {
  readonly id: string;
  readonly atMs: number;
  readonly verdict: Verdict;
  /** From 1. */
  readonly revision: number;
  readonly latenciesUs: readonly number[];
}

const step = fc.record({
  gapMs: fc.oneof(
    fc.integer({ min: 1_000, max: 5 * MINUTE }),
    fc.integer({ min: MINUTE, max: 40 * MINUTE }),
    fc.integer({ min: HOUR, max: 12 * HOUR }),
  ),
  verdict: fc.constantFrom(...VERDICTS),
  revision: fc.constantFrom(1, 2),
  latenciesUs: fc.array(fc.integer({ min: 50_000, max: 800_000 }), { maxLength: 2 }),
});

const history = fc.record({
  steps: fc.array(step, { minLength: 30, maxLength: 90, size: 'max' }),
  looksAt: fc.array(fc.integer({ min: 1, max: 7 * 1_440 }), { minLength: 2, maxLength: 3 }),
  /** The offset and the duration, in seconds. */
  excluded: fc.array(fc.tuple(fc.nat(7 * 86_400), fc.integer({ min: 1, max: 120_000 })), {
    maxLength: 3,
  }),
});

const NEXT_ROUND_NOT_ROLLED_UP = {
  steps: [10 * MINUTE + 10_000, 20 * MINUTE].map((gapMs) => ({
    gapMs,
    verdict: 'up' as const,
    revision: 2 as const,
    latenciesUs: [],
  })),
  looksAt: [15, 30],
  excluded: [],
};

let made = 0;
/** Totals over all windows, to prove that no figure was always zero. */
const compared = { good: 0, bad: 0, slow: 0 };

test('rollups match the raw data at any time, with any maintenance', async () => {
  await fc.assert(
    fc.property(history, async ({ steps, looksAt, excluded }) => {
      made += 1;
      const monitors = [`m${made}-a`, `m${made}-b`];
      const all = new Map<string, Seen[]>();
      for (const [i, monitor] of monitors.entries()) {
        await writeMonitor(monitor);
        all.set(monitor, seenBy(steps.slice(i * 10)));
      }
      const spans = await maintained(monitors[0]!, excluded);
      let storedMs = -Infinity;
      const looksMs = looksAt.toSorted((a, b) => a - b).map((at) => T0 + at * MINUTE + 40_000);
      for (const nowMs of looksMs) {
        for (const [monitor, seen] of all) {
          await store(
            monitor,
            seen.filter(({ atMs }) => atMs >= storedMs && atMs < nowMs),
          );
        }
        storedMs = nowMs;
        await rollUp(database, KEEP, nowMs);
        // Everything that is rolled up is packed, also what would be too recent.
        await packRollups(database, nowMs + 10 * DAY);
        const [own, both] = await objectives(monitors);
        const measured = await measure(database, [own!, both!].map(inFull), {
          nowMs,
          withBudgets: true,
        });
        for (const objective of [own!, both!]) compare(objective, measured, all, spans, nowMs);
      }
    }),
    // Shrinking would take many minutes.
    { numRuns: 6, examples: [[NEXT_ROUND_NOT_ROLLED_UP]], endOnFailure: true },
  );
  expect(Math.min(...Object.values(compared))).toBeGreaterThan(0);
});

/** Writes maintenance; returns the time that it excludes, without overlaps. */
async function maintained(
  monitor: string,
  spans: readonly (readonly [number, number])[],
): Promise<ExcludedTime[]> {
  const seconds = new Set<number>();
  for (const [from, length] of spans) {
    const [fromMs, toMs] = [from, from + length].map((at) => T0 + at * 1_000) as [number, number];
    await insertMaintenance(database, { monitors: [monitor], fromMs, toMs });
    await insertMaintenance(database, {
      monitors: [monitor],
      fromMs: fromMs - HOUR,
      toMs,
      uptime: 'counted',
    });
    // Announced late: before that it counts.
    await insertMaintenance(database, {
      monitors: [monitor],
      fromMs: fromMs - HOUR,
      toMs,
      recordedAtMs: fromMs,
    });
    for (let at = from; at < from + length; at += 1) seconds.add(at);
  }
  const sorted = [...seconds].toSorted((a, b) => a - b);
  const ends = sorted.filter((at) => !seconds.has(at + 1));
  return sorted
    .filter((at) => !seconds.has(at - 1))
    .map((at, i) => ({ monitor, fromMs: T0 + at * 1_000, toMs: T0 + (ends[i]! + 1) * 1_000 }));
}

const LEVEL = { target: 99, window: `${WINDOW_DAYS}d`, partial: 'bad' } as const;
const LATENCY = { threshold: `${THRESHOLD_MS}ms`, target: 90 } as const;

async function writeMonitor(id: string): Promise<void> {
  for (const [i, intervalMs] of INTERVALS.entries()) {
    const slo = { ...LEVEL, latency: LATENCY };
    const definition = monitorOf(id, { interval: intervalMs / 1_000, slo });
    await insertRevisions(database, [
      {
        definition,
        revision: i + 1,
        checkDigest: checkDigest(definition.check),
        sealedSecrets: {},
      },
    ]);
  }
}

/** The first monitor's SLO, and a shared one for which degraded is bad and partial is good. */
async function objectives(monitors: readonly string[]): Promise<Objective[]> {
  const stored = (await selectLevelledMonitors(database)).filter(({ id }) => monitors.includes(id));
  const level = { ...stored[0]!.level!, degraded: 'bad', partial: 'good' } as const;
  const definition = { id: 'both', name: 'Both', selector: { monitors: [...monitors] }, level };
  const found = await objectivesOf(stored, [
    { definition: { ...definition, alerts: null }, owner: null, claim: null },
  ]);
  return [found[0]!, found.at(-1)!];
}

function seenBy(steps: readonly (Omit<Seen, 'id' | 'atMs'> & { gapMs: number })[]): Seen[] {
  let atMs = T0;
  return steps.map(({ gapMs, ...seen }) => {
    atMs += gapMs;
    return { ...seen, atMs, id: newId(atMs) };
  });
}

/** The slowest probes time out, and half of the others get an error. */
function outcomeOf(totalUs: number): Pick<Result, 'outcome' | 'failure'> {
  if (totalUs <= 700_000 && totalUs % 2 === 0) return { outcome: 'up', failure: null };
  const name = totalUs > 700_000 ? 'read_timeout' : 'server_error';
  return { outcome: 'down', failure: { class: name, attribution: 'target', detail: 'x' } };
}

async function store(monitor: string, seen: readonly Seen[]): Promise<void> {
  const rounds = seen.map(({ id, atMs, verdict, revision }) =>
    roundRow({ id, monitor, verdict, revision, votes: [], openedAtMs: atMs }),
  );
  await insertTimedRounds(database, rounds, ({ revision }) => INTERVALS[revision - 1]!);
  const results = seen.flatMap(({ id, latenciesUs }) =>
    latenciesUs.map((totalUs, i): Result => {
      const by = { region: ['eu', 'us'][i]!, agent: `${['eu', 'us'][i]!}-1` };
      const result = resultOf({ monitor, round: id, ...outcomeOf(totalUs), ...by });
      return { ...result, phases: { ...result.phases, totalUs } };
    }),
  );
  await insertResults(
    database,
    results.map((result) => ({
      result,
      leaf: JSON.stringify(result),
      batch: 'ab',
      index: 0,
      counted: true,
    })),
  );
}

function compare(
  objective: Objective,
  measured: Measurement,
  all: ReadonlyMap<string, readonly Seen[]>,
  excluded: readonly ExcludedTime[],
  nowMs: number,
): void {
  const toMs = settledMs(nowMs);
  for (const span of [...BURN_WINDOWS_MS, WINDOW_DAYS * DAY]) {
    const fromMs = startOf(measured.grid, span);
    const parts = objective.members.map(({ id }) => {
      const spans = excluded.filter(({ monitor }) => monitor === id);
      return bruteForce(all.get(id)!, objective, { fromMs, toMs, nowMs, span, spans });
    });
    const sum = (of: (part: (typeof parts)[0]) => number) =>
      parts.reduce((total, part) => total + of(part), 0);
    const availability = measured.measured(objective, 'availability')(span);
    const latency = measured.measured(objective, 'latency')(span);
    compared.good += availability.good;
    compared.bad += availability.bad;
    compared.slow += latency.bad;
    expect({ span, ...availability }).toEqual({
      span,
      good: sum(({ good }) => good),
      bad: sum(({ bad }) => bad),
      badRounds: span === WINDOW_DAYS * DAY ? 0 : sum(({ badRounds }) => badRounds),
    });
    expect([span, latency.good, latency.bad]).toEqual([
      span,
      sum(({ fast }) => fast),
      sum(({ slow }) => slow),
    ]);
    expect(latency.badRounds).toBeLessThanOrEqual(sum(({ slowRounds }) => slowRounds));
    expect(latency.badRounds > 0).toBe(latency.bad > 0);
  }
}

interface Within {
  readonly fromMs: number;
  readonly toMs: number;
  readonly nowMs: number;
  /** The length of the window: its time ends now, and its counts at `toMs`. */
  readonly span: number;
  readonly spans: readonly ExcludedTime[];
}

/** Round by round, and millisecond by millisecond where time is left out. */
function bruteForce(seen: readonly Seen[], { level }: Objective, within: Within) {
  const { fromMs, toMs, nowMs, span, spans } = within;
  const isOut = (at: number) =>
    spans.some(
      (one) => one.fromMs <= at - (at % MINUTE) && one.toMs >= at - (at % MINUTE) + MINUTE,
    );
  const isBad = (verdict: Verdict) =>
    verdict === 'down' || (verdict !== 'up' && verdict !== 'unknown' && level[verdict] === 'bad');
  const known = seen.filter(({ atMs }) => atMs < nowMs);
  const sums = { good: 0, bad: 0, badRounds: 0, fast: 0, slow: 0, slowRounds: 0 };
  for (const [i, { id, verdict, revision, latenciesUs }] of known.entries()) {
    const at = uuid7Time(id);
    const next = known[i + 1];
    const longest = at + 2 * INTERVALS[revision - 1]!;
    const ends = Math.min(next?.atMs ?? nowMs, longest);
    const between = (from: number, to: number) =>
      Math.max(0, Math.min(to, ends) - Math.max(from, at, nowMs - span));
    const stoodMs = spans.reduce(
      (left, one) => left - between(one.fromMs, one.toMs),
      between(at, ends),
    );
    if (isBad(verdict)) sums.bad += stoodMs;
    else if (verdict !== 'unknown') sums.good += stoodMs;
    if (at < fromMs || at >= toMs || isOut(at)) continue;
    if (isBad(verdict)) sums.badRounds += 1;
    const slow = latenciesUs.filter((us) => bucketOf(us) > bucketOf(THRESHOLD_MS * 1_000)).length;
    sums.slow += slow;
    sums.fast += latenciesUs.length - slow;
    if (slow > 0) sums.slowRounds += 1;
  }
  return sums;
}
