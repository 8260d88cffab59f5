/**
 * Each monitor's timeline, stored as its changes. A span lasts until the next change, so a steady round writes nothing.
 *
 * Nobody can write that a server has crashed. So the open span ends when its last verdict expires (`endOpenSpan`):
 * readers assume that change, and the next writer stores it.
 */
import type { Span } from '@trustmonitor/evidence';
import type { Verdict } from '@trustmonitor/protocol';
import { plainArray, textArray, timeArray } from './arrays.ts';
import type { Queryable } from './database.ts';
import { filterByFunction, performFunction } from './functions.ts';
import { epochMs } from './sql-time.ts';

export type TimelineState = Verdict | 'paused' | 'unwatched';

/** Whether no decided check covers a span in this state. */
export const isUnobserved = (state: TimelineState | undefined): boolean =>
  state === 'unknown' || state === 'unwatched';

/** The regions that differ from a span's state. `unknown`: not observed, or turned away. */
export type RegionMarks = Readonly<Record<string, 'up' | 'down' | 'unknown'>>;

export interface Change {
  readonly atMs: number;
  readonly state: TimelineState;
  readonly regions?: RegionMarks | null;
}

export interface MonitorChange extends Change {
  readonly monitor: string;
}

/** A monitor's latest change, and what ends it. */
export interface OpenSpan extends MonitorChange {
  /** When the last round's verdict expires. */
  readonly standsUntilMs: number | null;
  /** When the last round closed, and the last one that the timeline has. */
  readonly lastRoundAtMs: number | null;
  readonly tracedAtMs: number | null;
  /** The last round ran on a clock that was set back, and nothing has ended its span, which is an earlier one. */
  readonly hasLooseEnd: boolean;
  /** If it is paused: the monitor's revision, unless it is deleted. */
  readonly revision: number | null;
}

/** SQL: the `OpenSpan` of each monitor of $1 at the time $2. Later changes are those of a clock that was wrong. */
export const OPEN_SPANS = `
  select m.monitor, coalesce(t.at_ms, 0)::float8 as "atMs", coalesce(t.state, 'unwatched') as state, t.regions,
         ${epochMs('s.stands_until')} as "standsUntilMs", ${epochMs('s.last_round_at')} as "lastRoundAtMs",
         ${epochMs('s.traced_at')} as "tracedAtMs",
         case when t.at_ms > ${epochMs('s.stands_until')} and s.traced_at = s.last_round_at then (
                select state in ('up', 'degraded', 'partial', 'down') from timeline
                 where monitor = m.monitor and at_ms <= (${epochMs('s.stands_until')})::bigint
                 order by at_ms desc limit 1) end is true as "hasLooseEnd",
         case when t.state = 'paused' then (select revision from monitor
                where id = m.monitor and deleted_at is null) end as revision
    from unnest($1::text[]) as m (monitor)
    left join lateral current_state(m.monitor) as s on true
    left join lateral (select at_ms, state, regions from timeline where monitor = m.monitor and at_ms <= $2::bigint
                        order by at_ms desc limit 1) as t on true`;

export async function selectOpenSpans(
  db: Queryable,
  monitors: readonly string[],
  atMs: number,
): Promise<OpenSpan[]> {
  if (monitors.length === 0) return [];
  return (await db.query<OpenSpan>(OPEN_SPANS, [textArray(monitors), Math.floor(atMs)])).rows;
}

/** Returns the monitors whose open span at `atMs` is as the caller remembers it, except that it may have begun earlier. */
export function confirmOpenSpans(
  tx: Queryable,
  spans: readonly OpenSpan[],
  atMs: number,
): Promise<Set<string>> {
  const monitors = spans.map(({ monitor }) => monitor);
  const values = {
    monitors: textArray(monitors),
    starts_ms: plainArray(spans.map((span) => span.atMs)),
    states: textArray(spans.map(({ state }) => state)),
    marks: textArray(spans.map(({ regions = null }) => JSON.stringify(regions))),
    last_rounds: timeArray(spans.map(({ lastRoundAtMs }) => lastRoundAtMs ?? 0)),
    expiries: timeArray(spans.map(({ standsUntilMs }) => standsUntilMs ?? 0)),
    now_ms: Math.floor(atMs),
  };
  return filterByFunction(tx, 'confirm_open_spans', values, monitors);
}

/** The change that has ended the span before `byMs`, if any. */
export function endOpenSpan(open: OpenSpan, byMs: number): MonitorChange[] {
  const { monitor, atMs, state, standsUntilMs, lastRoundAtMs } = open;
  const isVerdict = state !== 'paused' && state !== 'unwatched';
  // Without a round, nothing says how long a verdict stands.
  if (isVerdict && lastRoundAtMs === null)
    return atMs < byMs ? [{ monitor, atMs, state: 'unwatched' }] : [];
  const hasExpired = isVerdict && standsUntilMs !== null && standsUntilMs < byMs;
  return hasExpired ? [{ monitor, atMs: Math.max(atMs, standsUntilMs), state: 'unwatched' }] : [];
}

/** Of two changes at one instant, the later in the list wins. */
export async function insertChanges(tx: Queryable, all: readonly MonitorChange[]): Promise<void> {
  if (all.length === 0) return;
  await performFunction(tx, 'insert_timeline_changes', {
    monitors: textArray(all.map(({ monitor }) => monitor)),
    starts_ms: plainArray(all.map(({ atMs }) => Math.floor(atMs))),
    states: textArray(all.map(({ state }) => state)),
    marks: textArray(all.map(({ regions = null }) => JSON.stringify(regions))),
  });
}

/** The changes that begin the spans within each range. */
export async function selectMarkedChanges(
  db: Queryable,
  ranges: readonly (Span & { readonly monitor: string })[],
): Promise<MonitorChange[]> {
  if (ranges.length === 0) return [];
  const { rows } = await db.query<MonitorChange>(
    `select r.monitor, t.at_ms::float8 as "atMs", t.state, t.regions
       from unnest($1::text[], $2::bigint[], $3::bigint[]) as r (monitor, from_ms, to_ms),
            lateral (select * from timeline where monitor = r.monitor and at_ms < r.to_ms and at_ms >= coalesce(
                       (select max(at_ms) from timeline where monitor = r.monitor and at_ms <= r.from_ms), 0)
                      order by at_ms) as t`,
    [
      textArray(ranges.map(({ monitor }) => monitor)),
      plainArray(ranges.map(({ fromMs }) => fromMs)),
      plainArray(ranges.map(({ toMs }) => toMs)),
    ],
  );
  return rows;
}

/** Stores the change that has ended the monitor's open span before `byMs`, if any. */
export async function storeExpiry(tx: Queryable, monitor: string, byMs: number): Promise<void> {
  const [latest] = await selectOpenSpans(tx, [monitor], Number.MAX_SAFE_INTEGER);
  await insertChanges(tx, latest === undefined ? [] : endOpenSpan(latest, byMs));
}

/** Ends the open spans from outside the decision loop. Call before an incident is closed. */
export async function interruptTimelines(
  tx: Queryable,
  monitors: readonly string[],
  change: Change,
): Promise<void> {
  const spans = await selectOpenSpans(tx, monitors, change.atMs);
  const changes = spans.flatMap((open) => {
    const ended = endOpenSpan(open, change.atMs);
    if ((ended[0] ?? open).state === change.state) return ended;
    return [...ended, { monitor: open.monitor, ...change }];
  });
  await insertChanges(tx, changes);
}

/** From the time of the transaction, which is that of its revisions, or from a recovery between that and `nowMs`. */
export async function pauseTimelines(
  tx: Queryable,
  monitors: readonly string[],
  nowMs: number,
): Promise<void> {
  if (monitors.length === 0) return;
  const { rows } = await tx.query<{ atMs: number; monitors: string[] }>(
    `select ${epochMs('greatest($now, i.resolved_at)')} as "atMs", array_agg(m.id) as monitors
       from unnest($1::text[]) as m (id),
            lateral (select max(resolved_at) as resolved_at from incident
                      where monitor = m.id and resolved_at <= $2) as i
      group by 1`,
    [textArray(monitors), new Date(nowMs)],
  );
  for (const { atMs, monitors: some } of rows) {
    await interruptTimelines(tx, some, { atMs, state: 'paused' });
  }
}

export interface MarkedSpan extends Span, Omit<Change, 'atMs'> {}

/** The stored spans within a range. The last is taken to reach the range's end. */
export async function selectMarkedSpans(
  db: Queryable,
  monitor: string,
  { fromMs, toMs }: Span,
): Promise<MarkedSpan[]> {
  return toMarkedSpans(await selectMarkedChanges(db, [{ monitor, fromMs, toMs }]), {
    fromMs,
    toMs,
  });
}

/** The same from one monitor's `selectMarkedChanges`. */
export function toMarkedSpans(stored: readonly Change[], { fromMs, toMs }: Span): MarkedSpan[] {
  const changes: Change[] = [{ atMs: 0, state: 'unwatched' }, ...stored];
  return changes
    .map(({ atMs, state, regions = null }, i) => ({
      state,
      regions,
      fromMs: Math.max(atMs, fromMs),
      toMs: changes[i + 1]?.atMs ?? toMs,
    }))
    .filter((span) => span.fromMs < span.toMs);
}

/** Replaces the changes of a range, both ends included. */
export async function replaceChanges(
  tx: Queryable,
  monitor: string,
  { fromMs, toMs }: Span,
  changes: readonly Change[],
): Promise<void> {
  await tx.query('delete from timeline where monitor = $1 and at_ms >= $2 and at_ms <= $3', [
    monitor,
    fromMs,
    toMs,
  ]);
  await insertChanges(
    tx,
    changes.map((change) => ({ ...change, monitor })),
  );
}

export interface Correction extends Span {
  readonly verdict: Verdict | 'unwatched';
}

/** Corrects a part of the past, and leaves the rest as it is. */
export async function overwriteSpan(
  tx: Queryable,
  monitor: string,
  { verdict, fromMs, toMs }: Correction,
): Promise<void> {
  await storeExpiry(tx, monitor, toMs + 1);
  const [after] = await selectOpenSpans(tx, [monitor], toMs);
  await tx.query('delete from timeline where monitor = $1 and at_ms > $2 and at_ms < $3', [
    monitor,
    fromMs,
    toMs,
  ]);
  await insertChanges(tx, [
    { monitor, atMs: fromMs, state: verdict },
    { monitor, atMs: toMs, state: after?.state ?? 'unwatched', regions: after?.regions ?? null },
  ]);
}
