/**
 * The minutes of a monitor's hour, or the hours of its day, as the arrays of one row of `rollup_block`. PostgreSQL
 * compresses them. Migrations 0117 and 0410 describe the columns.
 */
import type { Histogram } from '@trustmonitor/alerting';
import { formatLongest, parseLongest } from './longest.ts';
import {
  buildVerdictRow,
  VERDICT_COLUMNS,
  type RegionRow,
  type Rollups,
  type VerdictRow,
} from './rollup-rows.ts';

/** Null if it would hold only zeros or nulls. */
type Column<T> = readonly T[] | null;

export interface RegionBlock extends Record<CountColumn, Column<number>> {
  readonly atMs: number;
  readonly regions: Column<string>;
  readonly failures: Column<RegionRow['failures']>;
  /** In hex. */
  readonly histograms: Column<string | null>;
  readonly large_counts: Column<[buckets: number[], counts: number[]] | null>;
  readonly measurements: Column<RegionRow['measurements']>;
  readonly longest: Column<string | null>;
}
type CountColumn = 'slots' | 'up' | 'down' | 'abstain' | 'slow' | 'total_us' | 'first_buckets';

export type VerdictBlock = { readonly atMs: number } & Record<
  'slots' | `v_${string}`,
  Column<number>
>;

const unlessEmpty = <T>(values: T[]): Column<T> => (values.length > 0 ? values : null);
const unlessZero = <T>(values: T[]): Column<T> => (values.some(Boolean) ? values : null);

/** The arrays, as `json_populate_recordset` reads them. A region's rows stand together, and so compress well. */
export function encodeBlock(parts: Rollups, startMs: number, slotMs: number): object {
  const inTime = (a: { atMs: number }, b: { atMs: number }): number => a.atMs - b.atMs;
  const slotOf = ({ atMs }: { atMs: number }): number => Math.round((atMs - startMs) / slotMs);
  const rows = parts.regions.toSorted((a, b) => a.region.localeCompare(b.region) || inTime(a, b));
  const verdicts = parts.verdicts.toSorted(inTime);
  // JSON would make a second dimension of each pair.
  const large = rows.map((row) =>
    fitsBytes(row) ? 'NULL' : `"${JSON.stringify([row.buckets, row.counts])}"`,
  );
  const counts = VERDICT_COLUMNS.map(
    (name) => [`v_${name}`, unlessZero(verdicts.map((row) => row[name]))] as const,
  );
  return {
    slots: unlessEmpty(rows.map(slotOf)),
    regions: unlessEmpty(rows.map((row) => row.region)),
    up: unlessZero(rows.map((row) => row.up)),
    down: unlessZero(rows.map((row) => row.down)),
    abstain: unlessZero(rows.map((row) => row.abstain)),
    slow: unlessZero(rows.map((row) => row.slow)),
    failures: unlessZero(rows.map((row) => row.failures)),
    total_us: unlessZero(rows.map((row) => row.totalUs)),
    first_buckets: unlessEmpty(rows.map((row) => row.buckets[0])),
    histograms: unlessEmpty(rows.map(encodeHistogram)),
    large_counts: rows.every(fitsBytes) ? null : `{${large.join()}}`,
    measurements: unlessZero(rows.map((row) => row.measurements)),
    longest: unlessZero(rows.map((row) => formatLongest(row.longest))),
    verdict_slots: unlessEmpty(verdicts.map(slotOf)),
    ...Object.fromEntries(counts),
  };
}

const fitsBytes = ({ counts }: Histogram): boolean => counts.every((n) => n > 0 && n < 256);

function encodeHistogram(histogram: Histogram): string | null {
  const { buckets, counts } = histogram;
  const [first, last] = [buckets[0], buckets.at(-1)];
  if (first === undefined || last === undefined || !fitsBytes(histogram)) return null;
  const bytes = Buffer.alloc(last - first + 1);
  buckets.forEach((bucket, i) => (bytes[bucket - first] = counts[i] ?? 0));
  return `\\x${bytes.toString('hex')}`;
}

function decodeHistogram(block: RegionBlock, i: number): Histogram {
  const [buckets, counts] = block.large_counts?.[i] ?? [[], []];
  Buffer.from(block.histograms?.[i] ?? '', 'hex').forEach((count, offset) => {
    if (count === 0) return;
    buckets.push((block.first_buckets?.[i] ?? 0) + offset);
    counts.push(count);
  });
  return { buckets, counts };
}

type IsWanted = (atMs: number) => boolean;

export function decodeRegions(block: RegionBlock, slotMs: number, isWanted: IsWanted): RegionRow[] {
  return (block.slots ?? []).flatMap((slot, i) => {
    const atMs = block.atMs + slot * slotMs;
    if (!isWanted(atMs)) return [];
    return {
      atMs,
      region: block.regions?.[i] ?? '',
      up: block.up?.[i] ?? 0,
      down: block.down?.[i] ?? 0,
      abstain: block.abstain?.[i] ?? 0,
      slow: block.slow?.[i] ?? 0,
      failures: block.failures?.[i] ?? null,
      totalUs: block.total_us?.[i] ?? 0,
      ...decodeHistogram(block, i),
      measurements: block.measurements?.[i] ?? null,
      ...parseLongest(block.longest?.[i]),
    };
  });
}

export function decodeVerdicts(
  block: VerdictBlock,
  slotMs: number,
  isWanted: IsWanted,
): VerdictRow[] {
  const columns = VERDICT_COLUMNS.map((name) => block[`v_${name}`]);
  return (block.slots ?? []).flatMap((slot, i) => {
    const atMs = block.atMs + slot * slotMs;
    return isWanted(atMs) ? buildVerdictRow(atMs, (_, place) => columns[place]?.[i] ?? 0) : [];
  });
}
