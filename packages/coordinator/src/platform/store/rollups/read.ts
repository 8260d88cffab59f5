/**
 * The reader of rollups. Days are rows. Hours are rows for eight days, and then in their day's block. Minutes are on a
 * sheet while their hour is due, and then in its block.
 *
 * A due bucket is read from its parts. So the current hour comes from minutes, and the current day from hours and minutes.
 */
import { outsideOf, type Span } from '@trustmonitor/evidence';
import { partsOf } from '../../runtime/parts.ts';
import { startSlices } from '../../runtime/yield.ts';
import type { Queryable } from '../database.ts';
import { parseLongest } from './longest.ts';
import { parseRegions, parseVerdicts } from './minute-sheet.ts';
import { unpackHistogram } from './packed-histogram.ts';
import { selectDue, selectLatencyTotals, selectStored } from './read-table.ts';
import {
  decodeRegions,
  decodeVerdicts,
  type RegionBlock,
  type VerdictBlock,
} from './rollup-block.ts';
import {
  PARTS,
  WIDTH_MS,
  type LatencyTotals,
  type Level,
  type LimitedStretch,
  type RegionRow,
  type Rollups,
  type Stretch,
  type VerdictRow,
} from './rollup-rows.ts';

/** What one statement reads at most. */
const BUCKETS_AT_ONCE = 10_000;
const STRETCHES_AT_ONCE = 500;

/** One stretch, which starts with a bucket of its level. */
export async function readRows(db: Queryable, stretch: Stretch): Promise<Rollups> {
  const found: Rollups[] = [];
  for await (const part of readStored(db, await replaceDue(db, [stretch]))) found.push(part);
  return {
    regions: found.flatMap((one) => one.regions),
    verdicts: found.flatMap((one) => one.verdicts),
  };
}

/**
 * Covers the stretches with such as are up to date, for `readStored` and `sumLatencies`. `gaps` are whole minutes of
 * a monitor to leave out. A bucket that overlaps one is read from its parts too, and so is lost once those have expired.
 */
export async function replaceDue<T extends Stretch>(
  db: Queryable,
  stretches: readonly T[],
  gaps: ReadonlyMap<string, readonly Span[]> = new Map(),
): Promise<T[]> {
  const coarse = stretches.filter(({ level }) => level !== 'minute');
  const due = Map.groupBy(
    await selectDue(db, coarse),
    ({ level, monitor }) => `${level} ${monitor}`,
  );
  const cover = (stretch: T): T[] => {
    const { monitor, level } = stretch;
    const widthMs = WIDTH_MS[level];
    const outdated = (due.get(`${level} ${monitor}`) ?? []).map(({ atMs }) => ({
      fromMs: atMs,
      toMs: atMs + widthMs,
    }));
    const touched = (gaps.get(monitor) ?? []).map(({ fromMs, toMs }) => ({
      fromMs: Math.floor(fromMs / widthMs) * widthMs,
      toMs: Math.ceil(toMs / widthMs) * widthMs,
    }));
    const whole = outsideOf(stretch, [...outdated, ...touched]).map((span) => ({
      ...stretch,
      ...span,
    }));
    if (level === 'minute') return whole;
    const finer = outsideOf(stretch, whole).map((span) => ({
      ...stretch,
      ...span,
      level: PARTS[level],
    }));
    return [...whole, ...finer.flatMap(cover)];
  };
  return stretches.flatMap(cover);
}

/** Each stretch with its rows as they were last written, in slices. With `only`, the other rows are left out. */
export async function* readStored<T extends Stretch>(
  db: Queryable,
  stretches: readonly T[],
  only?: keyof Rollups,
): AsyncGenerator<T & Rollups> {
  for (const [level, some] of listBatches(stretches)) {
    const texts = await selectStored(db, level, some, only);
    const pause = startSlices();
    for (const [i, stretch] of some.entries()) {
      await pause();
      yield { ...stretch, ...decode(stretch, JSON.parse(texts[i] ?? '{}') as Stored, only) };
    }
  }
}

/** Each stretch with its totals. PostgreSQL sums them, because decoding every row would hold up the coordinator's thread. */
export async function sumLatencies<T extends LimitedStretch>(
  db: Queryable,
  stretches: readonly T[],
): Promise<[T, LatencyTotals][]> {
  const found: [T, LatencyTotals][] = [];
  for (const [level, some] of listBatches(stretches)) {
    const totals = await selectLatencyTotals(db, level, some);
    found.push(...totals.map((one, i): [T, LatencyTotals] => [some[i] as T, one]));
  }
  return found;
}

/** The stretches of each statement. */
function* listBatches<T extends Stretch>(
  stretches: readonly T[],
): Generator<[Level, readonly T[]]> {
  for (const [level, all] of Map.groupBy(stretches, (one) => one.level)) {
    const totalMs = all.reduce((sum, { fromMs, toMs }) => sum + Math.max(0, toMs - fromMs), 0);
    const fitting = Math.ceil((all.length * BUCKETS_AT_ONCE * WIDTH_MS[level]) / totalMs);
    for (const some of partsOf(all, Math.min(fitting, STRETCHES_AT_ONCE))) yield [level, some];
  }
}

interface Stored {
  readonly regions:
    | (Omit<RegionRow, 'longest'> & Record<'histogram' | 'longest', string | null>)[]
    | null;
  readonly verdicts: VerdictRow[] | null;
  readonly regionBlocks: RegionBlock[] | null;
  readonly verdictBlocks: VerdictBlock[] | null;
  readonly sheets: [atMs: number, text: string][] | null;
}

function decode({ level, fromMs, toMs }: Stretch, stored: Stored, only?: keyof Rollups): Rollups {
  const regions: RegionRow[] = (stored.regions ?? []).map(({ histogram, longest, ...row }) =>
    Object.assign(
      row,
      parseLongest(longest),
      histogram === null ? {} : unpackHistogram(Buffer.from(histogram, 'hex')),
    ),
  );
  const verdicts = stored.verdicts ?? [];
  for (const [atMs, text] of stored.sheets ?? []) {
    if (only !== 'verdicts') regions.push(...parseRegions(atMs, text));
    if (only !== 'regions') verdicts.push(parseVerdicts(atMs, text));
  }
  // A late result rewrites an hour as a row, which stands for the one in its block until the day is packed again.
  const unless = (newer: readonly { atMs: number }[]) => {
    const known = new Set(newer.map(({ atMs }) => atMs));
    return (atMs: number): boolean => atMs >= fromMs && atMs < toMs && !known.has(atMs);
  };
  const [lacksRegions, lacksVerdicts, slotMs] = [
    unless(regions),
    unless(verdicts),
    WIDTH_MS[level],
  ];
  for (const block of stored.regionBlocks ?? [])
    regions.push(...decodeRegions(block, slotMs, lacksRegions));
  for (const block of stored.verdictBlocks ?? [])
    verdicts.push(...decodeVerdicts(block, slotMs, lacksVerdicts));
  return { regions, verdicts };
}
