/** The latencies that the gate judges. */
import { bucketOf } from '@trustmonitor/alerting';
import { HOUR_MS } from '@trustmonitor/protocol';
import { allRows } from '../../platform/store/blocks/rollup-block.ts';
import type { Queryable } from '../../platform/store/database.ts';
import {
  LONGEST_STEADY_MS,
  phaseMs,
  selectJournalled,
} from '../../platform/store/journal/journal-table.ts';
import { isAnswer } from '../../platform/store/latency.ts';
import { ROUND_COLUMNS, type StoredRound } from '../../platform/store/rounds.ts';
import type { WholeRound } from '../../platform/store/stored-round.ts';
import {
  bucketKey,
  bucketKeyOf,
  listFinalResults,
  withResultRows,
  type MonitorBucket,
} from '../../platform/store/whole-rounds.ts';

/** Up to two hours of their rounds are in memory together. */
const MONITORS_AT_ONCE = 25;

export interface LatencyDelta {
  /** Buckets ascend. */
  readonly counts: readonly { readonly bucket: number; readonly count: number }[];
  /** The monitors with samples. */
  readonly monitors: ReadonlySet<string>;
}

interface Sample {
  readonly monitor: string;
  readonly bucket: number;
  readonly count: number;
}

/** The latency histogram of the answers in rounds that closed within the window. Packed hours are read from minute rollups. */
export async function selectLatencyDelta(
  db: Queryable,
  monitors: readonly string[],
  windowMs: number,
): Promise<LatencyDelta> {
  const { rows } = await db.query<{ now: Date }>('select now() as now');
  const since = new Date((rows[0]?.now.getTime() ?? 0) - windowMs);
  const counts = new Map<number, number>();
  const sampled = new Set<string>();
  const sorted = monitors.toSorted((a, b) => phaseMs(a) - phaseMs(b));
  for (let at = 0; at < sorted.length; at += MONITORS_AT_ONCE) {
    const some = sorted.slice(at, at + MONITORS_AT_ONCE);
    for (const { monitor, bucket, count } of await selectSamples(db, some, since)) {
      counts.set(bucket, (counts.get(bucket) ?? 0) + count);
      sampled.add(monitor);
    }
  }
  return {
    counts: [...counts].toSorted(([a], [b]) => a - b).map(([bucket, count]) => ({ bucket, count })),
    monitors: sampled,
  };
}

async function selectSamples(db: Queryable, monitors: string[], since: Date): Promise<Sample[]> {
  const loose = await selectClosedSince(db, monitors, since);
  const packed = await selectPackedSamples(db, monitors, since);
  const hours = new Set(packed.map(bucketKey));
  const answers = loose
    .filter(({ round }) => !hours.has(bucketKeyOf(round, HOUR_MS)))
    .flatMap(listFinalResults)
    .flatMap(({ result }) => (isAnswer(result) ? result : []));
  return [
    ...packed,
    ...answers.map(({ monitor, phases }) => ({
      monitor,
      bucket: bucketOf(phases.totalUs),
      count: 1,
    })),
  ];
}

/** Rounds are stored by their opening time, and last less than an hour. */
async function selectClosedSince(
  db: Queryable,
  monitors: string[],
  since: Date,
): Promise<WholeRound[]> {
  const { rows } = await db.query<StoredRound>(
    `select ${ROUND_COLUMNS} from round
      where monitor = any($1::text[]) and closed_at > $2 and id >= uuid7_floor($2::timestamptz - interval '1 hour')`,
    [monitors, since],
  );
  const range = { fromMs: since.getTime() - LONGEST_STEADY_MS, beforeMs: Infinity };
  const journalled = await selectJournalled(db, monitors, range);
  return withResultRows(db, [
    ...rows.map((round) => ({ round, results: [] })),
    ...journalled.filter(({ round }) => round.closedAtMs > since.getTime()),
  ]);
}

const MINUTES = {
  monitor: 'p.monitor',
  from: 'greatest(p.hour, $2)',
  to: "p.hour + interval '1 hour'",
};

async function selectPackedSamples(
  db: Queryable,
  monitors: string[],
  since: Date,
): Promise<(Sample & MonitorBucket)[]> {
  const { rows } = await db.query<Sample & MonitorBucket>(
    `with packed as materialized (
       select monitor, hour from round_block
        where monitor = any($1::text[]) and hour > $2::timestamptz - interval '1 hour')
     select p.monitor, p.hour as at, bucket, sum(n)::int as count
       from packed p, lateral ${allRows('rollup', 'minute', MINUTES)} m,
            unnest(m.buckets, m.counts) as b (bucket, n)
      group by 1, 2, 3`,
    [monitors, since],
  );
  return rows;
}
