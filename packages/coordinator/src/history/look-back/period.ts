/**
 * Any period of one monitor. Availability comes from its timeline. Response times come from every single check if
 * they are few, and otherwise from the rollups, with the phases and addresses of the worst hours.
 */
import { JUST_BEFORE_MS, explainPeriod, explainSums } from '@trustmonitor/alerting';
import type { Span } from '@trustmonitor/evidence';
import {
  DAY_MS,
  HOUR_MS,
  MINUTE_MS,
  formatSpan,
  formatTimestamp,
  plural,
  type MonitorPeriod,
} from '@trustmonitor/protocol';
import type { Retention } from '../../platform/retention-periods.ts';
import { awaitSlice, mapInSlices } from '../../platform/runtime/yield.ts';
import type { Database } from '../../platform/store/database.ts';
import { selectShortestIntervalMs } from '../../platform/store/revisions.ts';
import { WIDTH_MS } from '../../platform/store/rollups/index.ts';
import { selectFirstRoundMs } from '../../platform/store/rounds/index.ts';
import { firstKeptMs } from '../retention/drop-expired.ts';
import type { Times } from '../rollups/summary.ts';
import { readTimes, type Measure } from '../uptime/history.ts';
import type { HistorySubject } from '../uptime/subject-table.ts';
import { floorTo, listStarts, markSlow, readChecks, type ReadCheck } from './checks.ts';
import { readEvents, showEvent } from './events.ts';
import { chooseAddresses, fromChecks, fromRollups, meansBy, splitChecks } from './figures.ts';
import type { Source } from './figures.ts';
import { USUAL_SPAN_MS, chooseHours, readRegionRows, readUsual, sumRegions } from './hours.ts';
import type { Subject } from './hours.ts';

const MAX_BUCKETS = 100;
const STEPS_MS = [
  ...[1, 2, 5, 10, 15, 30].flatMap((count) => [count * 1_000, count * MINUTE_MS]),
  ...[1, 2, 3, 4, 6, 12].map((count) => count * HOUR_MS),
].toSorted((a, b) => a - b);
/** A longer period is read from the rollups of days. */
const MAX_HOURLY_MS = 45 * DAY_MS;
/** The journal holds rounds no longer, and `selectFirstRoundMs` does not look there. */
const JOURNAL_MS = 4 * HOUR_MS;

export interface PeriodQuery extends Span {
  readonly nowMs: number;
  readonly retention: Retention;
  /** Whose deployments the caller may see. */
  readonly service: string | undefined;
  /** That of an incident in the period. */
  readonly cause: string | null;
}

export const toSubject = (
  { definition: { id }, createdAt }: HistorySubject,
  { rawDays }: Retention,
  nowMs: number,
): Subject => ({
  id,
  fromMs: Math.max(createdAt.getTime(), firstKeptMs(nowMs, rawDays)),
  toMs: nowMs,
});

/** If retention was raised, the checks of its first days are gone already, and only their rollups are left. */
async function findKept(db: Database, subject: Subject): Promise<Subject> {
  const firstMs = (await selectFirstRoundMs(db, subject.id)) ?? Infinity;
  const fromMs = floorTo(Math.min(firstMs, subject.toMs - JOURNAL_MS), HOUR_MS);
  const before = await readRegionRows(db, subject.id, 'hour', { ...subject, toMs: fromMs });
  return before.length === 0 ? subject : { ...subject, fromMs };
}

/** The finest step that holds whole `unitMs`, and at least one check at the period's shortest interval. */
function chooseStep({ fromMs, toMs }: Span, unitMs: number, intervalMs: number): number {
  const leastMs = Math.max((toMs - fromMs) / MAX_BUCKETS, Math.min(intervalMs, HOUR_MS));
  const dayMs = Math.max(unitMs, DAY_MS);
  return (
    STEPS_MS.find((ms) => ms >= leastMs && ms % unitMs === 0) ?? Math.ceil(leastMs / dayMs) * dayMs
  );
}

export async function readPeriod(
  db: Database,
  monitor: HistorySubject,
  query: PeriodQuery,
): Promise<MonitorPeriod> {
  const { nowMs, retention, service, cause } = query;
  const { id } = monitor.definition;
  const toMs = Math.min(query.toMs, nowMs);
  const span = {
    fromMs: Math.min(toMs, Math.max(query.fromMs, monitor.createdAt.getTime())),
    toMs,
  };
  const subject = await findKept(db, toSubject(monitor, retention, nowMs));
  const kept = { fromMs: Math.max(span.fromMs, subject.fromMs), toMs };
  const hasExpired = span.fromMs < kept.fromMs && span.fromMs < toMs;
  const isHourly =
    span.fromMs >= firstKeptMs(nowMs, retention.hourDays) && toMs - span.fromMs <= MAX_HOURLY_MS;
  const level = isHourly ? 'hour' : 'day';
  const before = { fromMs: span.fromMs - JUST_BEFORE_MS, toMs };
  const [hours, usual, events, intervalMs] = await Promise.all([
    readRegionRows(db, id, 'hour', kept),
    readUsual(db, subject, kept.fromMs < toMs ? kept : subject),
    readEvents(db, { id, service }, before),
    selectShortestIntervalMs(db, id, { from: new Date(span.fromMs), to: new Date(toMs) }),
  ]);
  const { hoursMs, oneIn } = chooseHours(hours, kept);
  const isWhole = oneIn === 1 && !hasExpired;
  const unitMs = isWhole ? 1 : Math.max(oneIn * HOUR_MS, WIDTH_MS[level]);
  const stepMs = chooseStep(span, unitMs, intervalMs ?? monitor.definition.intervalMs);
  const startsMs = listStarts(span, stepMs);
  const [read, measure, around] = await Promise.all([
    readChecks(db, id, hoursMs, kept),
    readTimes(db, monitor, span, nowMs, startsMs),
    hasExpired ? readRegionRows(db, id, level, { fromMs: span.fromMs - USUAL_SPAN_MS, toMs }) : [],
  ]);
  const widthMs = WIDTH_MS[level];
  const firstMs = floorTo(span.fromMs, widthMs);
  const rows = hasExpired ? around.filter(({ atMs }) => atMs >= firstMs) : hours;
  await awaitSlice();
  const checks = read.map((one) => markSlow(one, usual));
  const explanation = hasExpired
    ? explainSums({
        sums: sumRegions(rows, widthMs),
        before: sumRegions(around, widthMs).filter(({ atMs }) => atMs < firstMs),
        widthMs,
        cause,
      })
    : explainPeriod({ checks, usual, events, cause });
  const addresses = chooseAddresses(checks, explanation.addresses);
  const parts = { span, stepMs, startsMs, measure, checks, addresses };
  return {
    monitor: id,
    from: formatTimestamp(span.fromMs),
    to: formatTimestamp(toMs),
    checksKeptFrom: formatTimestamp(subject.fromMs),
    basis: describeBasis(hasExpired ? level : null, oneIn, retention),
    availability: showAvailability(measure.quorum(span)),
    ...(await (isWhole ? sumUp(fromChecks(checks), parts) : sumUp(fromRollups(rows), parts))),
    explanation,
    events: events.filter(({ atMs, untilMs = atMs }) => untilMs >= span.fromMs).map(showEvent),
    stepMs,
  };
}

function describeBasis(level: string | null, oneIn: number, { rawDays }: Retention) {
  const expired =
    `Single checks are kept for ${plural(rawDays, 'day')}. Where they are gone, this shows rollups ` +
    `of whole ${level}s, without phases or addresses.`;
  const what = level === null ? 'Phases, addresses and the summary' : 'Those of later checks';
  const sampled = `${what} are from the worst hour of every ${formatSpan(oneIn * HOUR_MS)}. Choose a shorter period for every check.`;
  return [level !== null && expired, oneIn > 1 && sampled].filter(Boolean).join(' ') || null;
}

const showAvailability = ({ timeMs, measuredMs, excludedMs, uptime, qualifiers }: Times) => ({
  timeMs,
  measuredMs,
  ...(excludedMs > 0 && { excludedMs }),
  uptime,
  ...qualifiers,
});

interface Parts {
  readonly span: Span;
  readonly stepMs: number;
  readonly startsMs: readonly number[];
  readonly measure: Measure;
  readonly checks: readonly ReadCheck[];
  readonly addresses: readonly string[];
}

async function sumUp<T extends { readonly atMs: number; readonly region: string }>(
  { all, meanUs, leastMeanUs, busyChecks, latency, timeouts }: Source<T>,
  { span, stepMs, startsMs, measure, checks, addresses }: Parts,
): Promise<Pick<MonitorPeriod, 'latency' | 'busyChecks' | 'regions' | 'buckets'>> {
  const startOf = ({ atMs }: { readonly atMs: number }): number => floorTo(atMs, stepMs);
  const [byStart, checksByStart] = [Map.groupBy(all, startOf), Map.groupBy(checks, startOf)];
  const buckets = await mapInSlices(startsMs, (atMs) => {
    const [own, single] = [byStart.get(atMs) ?? [], checksByStart.get(atMs) ?? []];
    const part = { fromMs: Math.max(atMs, span.fromMs), toMs: Math.min(atMs + stepMs, span.toMs) };
    return {
      at: formatTimestamp(atMs),
      availability: showAvailability(measure.quorum(part)),
      timeouts: timeouts(own),
      meanUs: meanUs(own),
      leastMeanUs: leastMeanUs(own),
      regions: meansBy(own, ({ region }) => region, meanUs),
      ...splitChecks(single, addresses),
    };
  });
  const byRegion = [...Map.groupBy(all, ({ region }) => region)].toSorted(([a], [b]) =>
    a < b ? -1 : 1,
  );
  const regions = await mapInSlices(byRegion, ([region, own]) => {
    const { uptime, downMs, qualifiers } = measure.region(region, span);
    const figures = { latency: latency(own), timeouts: timeouts(own) };
    // The verdict does not stand for a region that has never had an answer or a failure.
    if (figures.latency === null && figures.timeouts + downMs === 0)
      return { region, uptime: null, downMs, ...figures };
    return { region, uptime, downMs, ...qualifiers, ...figures };
  });
  return { latency: latency(all), busyChecks: busyChecks(all), regions, buckets };
}
