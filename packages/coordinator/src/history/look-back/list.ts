/** A page of a monitor's single checks, newest first. */
import { leastSlowUs, quantile, type Usual } from '@trustmonitor/alerting';
import type { Span } from '@trustmonitor/evidence';
import { HOUR_MS, type PastCheck } from '@trustmonitor/protocol';
import type { Queryable } from '../../platform/store/database.ts';
import type { RegionRow } from '../../platform/store/rollups/index.ts';
import {
  MAX_CHECKS,
  floorTo,
  listStarts,
  markSlow,
  placeAt,
  placeOf,
  readChecks,
  type ReadCheck,
} from './checks.ts';
import { readRegionRows, readUsual, type Subject } from './hours.ts';

const MAX_HOURS_AT_ONCE = 24;
/** The rollups of a later hour may still lack checks. */
const SETTLED_MS = 2 * HOUR_MS;
/** Quantiles of rollups are within 2 %. */
const HISTOGRAM_ERROR = 1.03;

export interface CheckQuery {
  readonly fromMs: number | null;
  readonly toMs: number | null;
  /** Empty for all. */
  readonly results: readonly PastCheck['result'][];
  /** The `next` of the page before. */
  readonly before: string | null;
  readonly limit: number;
}

export interface CheckPage {
  readonly checks: readonly ReadCheck[];
  /** Null on the last page. A filter that finds little may end a page early. */
  readonly next: string | null;
}

export async function listChecks(
  db: Queryable,
  subject: Subject,
  { fromMs, toMs, results, before, limit }: CheckQuery,
): Promise<CheckPage> {
  const endMs = Math.min(toMs ?? Infinity, subject.toMs);
  const usual = await readUsual(db, subject, { fromMs: fromMs ?? endMs - HOUR_MS, toMs: endMs });
  const span = {
    fromMs: Math.max(fromMs ?? 0, subject.fromMs),
    toMs: Math.min(endMs, before === null ? Infinity : Number.parseInt(before, 10) + 1),
  };
  const hoursMs = (await findHours(db, subject, span, results, usual)).toReversed();
  const isWanted = (check: ReadCheck): boolean =>
    (results.length === 0 || results.includes(check.result)) &&
    (before === null || placeOf(check) < before);
  const found: ReadCheck[] = [];
  for (let size = 1, count = 0; hoursMs.length > 0;) {
    const some = hoursMs.splice(0, size);
    const checks = await readChecks(db, subject.id, some, span);
    for (const check of checks.toReversed().map((one) => markSlow(one, usual)))
      if (isWanted(check)) found.push(check);
    const last = found[limit - 1];
    if (found.length > limit && last) return { checks: found.slice(0, limit), next: placeOf(last) };
    count += checks.length;
    if (count >= MAX_CHECKS && hoursMs.length > 0)
      return { checks: found, next: placeAt(some.at(-1) ?? 0) };
    if (checks.length < limit) size = Math.min(2 * size, MAX_HOURS_AT_ONCE);
  }
  return { checks: found, next: null };
}

/** Without those whose rollups show that they have no such check. */
async function findHours(
  db: Queryable,
  subject: Subject,
  span: Span,
  results: CheckQuery['results'],
  usual: Usual,
): Promise<number[]> {
  if (results.length === 0) return listStarts(span);
  const settled = {
    ...span,
    toMs: floorTo(Math.min(span.toMs, subject.toMs - SETTLED_MS), HOUR_MS),
  };
  const rows = await readRegionRows(db, subject.id, 'hour', settled);
  const byHour = Map.groupBy(rows, ({ atMs }) => floorTo(atMs, HOUR_MS));
  const maySlow = (row: RegionRow): boolean =>
    row.slow > 0 ||
    (quantile(row, 1) ?? 0) * HISTOGRAM_ERROR >=
      leastSlowUs(usual.regions.get(row.region)?.latencyUs ?? Infinity);
  const mayMatch = (row: RegionRow): boolean =>
    (results.includes('failed') && row.down > 0) || (results.includes('slow') && maySlow(row));
  return listStarts(span).filter((atMs) => byHour.get(atMs)?.some(mayMatch) ?? true);
}
