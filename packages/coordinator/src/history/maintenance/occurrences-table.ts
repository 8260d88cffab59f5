/** Occurrences of maintenance, and the signed statements that announced them. */
import type { Span } from '@trustmonitor/evidence';
import {
  confine,
  type Claim,
  type ConfinedSelector,
  type Envelope,
  type MaintenanceWindow,
  type Uuid7,
} from '@trustmonitor/protocol';
import type { Queryable } from '../../platform/store/database.ts';
import { epochMs } from '../../platform/store/sql-time.ts';
import {
  addDeparted,
  findDepartures,
  joinDepartures,
  selectCovered,
  type Departure,
} from './departures.ts';

export interface StoredOccurrence {
  readonly id: Uuid7;
  readonly window: string;
  /** The window as it was when this was announced. */
  readonly definition: MaintenanceWindow;
  readonly claim: Claim | null;
  readonly startsAtMs: number;
  /** The same as the start for one that was cancelled. */
  readonly endsAtMs: number;
  /** Ids, sorted. */
  readonly monitors: readonly string[];
  /** For added time: the first occurrence, which it continues. */
  readonly extends?: Uuid7 | null;
}

/** An occurrence as people see it, which ends with its last extension. */
export interface WholeOccurrence extends StoredOccurrence {
  /** The id of that extension. */
  readonly extension: Uuid7 | null;
  readonly departed: readonly Departure[];
}

/** Whose alerts it holds. */
export function findSelector({ definition, claim, departed }: WholeOccurrence): ConfinedSelector {
  const except = departed.map(({ monitor }) => monitor);
  return { ...confine(definition.selector, claim), ...(except.length > 0 && { except }) };
}

/** SQL: the rows of `WholeOccurrence`, at least those that end after that time. */
export const wholeOccurrences = (after: string): string =>
  `(select o.id, o.window_id, o.definition, o.monitors, o.starts_at, o.extends, e.id as extension,
           case when e.id is null then o.claim else e.claim end as claim, coalesce(e.ends_at, o.ends_at) as ends_at
      from maintenance_occurrence o
      left join lateral (select id, claim, ends_at from maintenance_occurrence
                          where extends = o.id and ends_at > starts_at order by ends_at desc limit 1) e on true
     where o.id in (select coalesce(extends, id) from maintenance_occurrence where ends_at > ${after}))`;

export interface StoredStatement {
  /** SHA-256 of the payload, in hex. */
  readonly digest: string;
  readonly occurrence: Uuid7;
  readonly step: 'plan' | 'end';
  readonly envelope: Envelope;
  readonly recordedAtMs: number;
}

const COLUMNS = `id, window_id as "window", definition, claim, monitors, extends,
  ${epochMs('starts_at')} as "startsAtMs", ${epochMs('ends_at')} as "endsAtMs"`;

async function selectWhere(db: Queryable, clauses: string, values: readonly unknown[]) {
  const sql = `select ${COLUMNS} from maintenance_occurrence where ${clauses}`;
  return (await db.query<StoredOccurrence>(sql, values)).rows;
}

/** Among those that end after `afterMs`, which is `$1`. */
async function selectWhole(
  db: Queryable,
  afterMs: number,
  clauses: string,
  values: readonly unknown[] = [],
) {
  const sql = `select ${COLUMNS}, extension from ${wholeOccurrences('$1')} as whole where ends_at > $1 and ${clauses}`;
  const { rows } = await db.query<Omit<WholeOccurrence, 'departed'>>(sql, [
    new Date(afterMs),
    ...values,
  ]);
  return addDeparted(db, rows, afterMs);
}

export async function insertOccurrence(tx: Queryable, occurrence: StoredOccurrence): Promise<void> {
  const { id, window, definition, startsAtMs, endsAtMs, monitors, claim } = occurrence;
  await tx.query(
    `insert into maintenance_occurrence (id, window_id, definition, starts_at, ends_at, monitors, claim, extends)
     values ($1, $2, $3, $4, $5, $6, $7, $8)`,
    [
      id,
      window,
      definition,
      new Date(startsAtMs),
      new Date(endsAtMs),
      monitors,
      claim,
      occurrence.extends ?? null,
    ],
  );
}

export async function updateOccurrenceEnd(
  tx: Queryable,
  id: Uuid7,
  endsAtMs: number,
): Promise<void> {
  await tx.query('update maintenance_occurrence set ends_at = $2 where id = $1', [
    id,
    new Date(endsAtMs),
  ]);
}

/** A window's running and upcoming occurrences, in time order. */
export async function selectUnfinished(
  db: Queryable,
  window: string,
  nowMs: number,
): Promise<StoredOccurrence[]> {
  const clauses = 'window_id = $1 and ends_at > $2 and ends_at > starts_at order by starts_at, id';
  return selectWhere(db, clauses, [window, new Date(nowMs)]);
}

/** The latest end of a window's started occurrences; null if none has started. */
export async function selectBegunUntil(
  db: Queryable,
  window: string,
  nowMs: number,
): Promise<number | null> {
  const { rows } = await db.query<{ until: Date | null }>(
    `select max(ends_at) as until from maintenance_occurrence
      where window_id = $1 and (starts_at <= $2 or extends is not null) and ends_at > starts_at`,
    [window, new Date(nowMs)],
  );
  return rows[0]?.until?.getTime() ?? null;
}

/** A window's latest occurrences, including past ones, in time order. */
export async function selectNewestOccurrences(
  db: Queryable,
  window: string,
  limit: number,
): Promise<StoredOccurrence[]> {
  const clauses = 'window_id = $1 order by starts_at desc, id desc limit $2';
  return (await selectWhere(db, clauses, [window, limit])).toReversed();
}

/** The occurrences of all windows that are running at that time. */
export async function selectRunning(db: Queryable, atMs: number): Promise<WholeOccurrence[]> {
  return selectWhole(db, atMs, 'starts_at <= $1 order by starts_at, id');
}

/** The occurrences of all windows that are running or upcoming at that time. */
export async function selectAnnounced(db: Queryable, atMs: number): Promise<WholeOccurrence[]> {
  return selectWhole(db, atMs, 'ends_at > starts_at order by starts_at, id');
}

/** These monitors' occurrences that ended in the span, newest first. */
export async function selectPast(
  db: Queryable,
  monitors: readonly string[],
  { fromMs, toMs }: Span,
  limit: number,
): Promise<WholeOccurrence[]> {
  const clauses = `ends_at <= $2 and ends_at > starts_at and monitors && $3::text[]
    order by starts_at desc, id desc limit $4`;
  return selectWhole(db, fromMs, clauses, [new Date(toMs), monitors, limit]);
}

/** A monitor's announced occurrences in a period, in time order, without those that it had left by then. */
export async function selectOccurrencesWithin(
  db: Queryable,
  monitor: string,
  { fromMs, toMs }: Span,
  limit: number,
): Promise<StoredOccurrence[]> {
  const clauses = `ends_at > $2 and starts_at < $3 and ends_at > starts_at and $1 = any(monitors)
    order by starts_at, id limit $4`;
  const all = await selectWhere(db, clauses, [monitor, new Date(fromMs), new Date(toMs), limit]);
  const departures = all.length === 0 ? [] : await findDepartures(db, [monitor], fromMs);
  const hasLeft = ({ id, startsAtMs }: StoredOccurrence): boolean =>
    departures.some((one) => one.occurrence === id && one.atMs <= Math.max(startsAtMs, fromMs));
  return all.filter((one) => !hasLeft(one));
}

/** An occurrence, from its announcement if that came after its start. */
export interface MaintenanceSpan extends Span {
  readonly window: string;
  readonly reason: string;
}

/** For each period, by its `id`: the occurrences of its monitor that touch it, in the order of their starts. */
export async function selectMaintenanceDuring(
  db: Queryable,
  periods: readonly (Span & { readonly id: string; readonly monitor: string })[],
): Promise<(MaintenanceSpan & { readonly id: string })[]> {
  if (periods.length === 0) return [];
  const afterMs = periods.reduce((least, { fromMs }) => Math.min(least, fromMs), Infinity);
  const rows = await selectCovered(db, afterMs, (departures) =>
    db.query<MaintenanceSpan & { id: string; monitor: string }>(
      `with period as (
       select id, monitor, to_timestamp(from_ms / 1000) as from_at, to_timestamp(to_ms / 1000) as to_at
         from unnest($1::text[], $2::text[], $3::float8[], $4::float8[]) as p (id, monitor, from_ms, to_ms))
     select p.id, p.monitor, o.window_id as "window", o.definition ->> 'reason' as reason,
            ${epochMs('greatest(o.starts_at, s.recorded_at)')} as "fromMs", ${epochMs('covered.ends_at')} as "toMs"
       from maintenance_occurrence o
       join maintenance_statement s on s.occurrence = o.id and s.step = 'plan'
       cross join unnest(o.monitors) as m (monitor)
       ${joinDepartures('$5')}
       join period p on p.monitor = m.monitor and covered.ends_at > p.from_at and o.starts_at <= p.to_at
      where o.ends_at > (select min(from_at) from period) and o.ends_at > o.starts_at
      order by "fromMs", o.id`,
      [
        periods.map(({ id }) => id),
        periods.map(({ monitor }) => monitor),
        periods.map(({ fromMs }) => fromMs),
        periods.map(({ toMs }) => toMs),
        departures,
      ],
    ),
  );
  return rows.map(({ monitor: _monitor, ...row }) => row);
}

export interface ExcludedTime extends Span {
  readonly monitor: string;
}

/**
 * Each monitor's excluded maintenance that touches the span, counted from its announcement, with
 * overlaps merged.
 */
export async function selectExcludedTimes(
  db: Queryable,
  monitors: readonly string[],
  { fromMs, toMs }: Span,
): Promise<ExcludedTime[]> {
  return selectCovered(db, fromMs, (departures) =>
    db.query<ExcludedTime>(
      `select monitor, ${epochMs('lower(span)')} as "fromMs", ${epochMs('upper(span)')} as "toMs"
       from (select m.monitor,
                    unnest(range_agg(tstzrange(
                      least(greatest(o.starts_at, s.recorded_at, outage.ends_at), covered.ends_at),
                      covered.ends_at))) as span
               from maintenance_occurrence o
               join maintenance_statement s on s.occurrence = o.id and s.step = 'plan'
               cross join unnest(o.monitors) as m (monitor)
               ${joinDepartures('$4')}
               -- Nothing is taken out of an outage whose first failing round came before the notice.
               left join lateral (
                 select ends_at
                   from (select id, opened_at, coalesce(resolved_at, 'infinity') as ends_at
                           from incident
                          where monitor = m.monitor and coalesce(resolved_at, 'infinity') > s.recorded_at
                          order by opened_at limit 1) i
                   left join record r on r.incident = i.id and r.step = 'open'
                  where s.recorded_at > coalesce(
                          (convert_from(decode(r.envelope ->> 'payload', 'base64'), 'utf8')::json
                             #>> '{predicate,rounds,0,openedAt}')::timestamptz,
                          i.opened_at)) outage on true
              where o.ends_at > $2 and o.starts_at < $3 and s.recorded_at < o.ends_at
                and o.definition ->> 'uptime' = 'excluded' and m.monitor = any($1::text[])
              group by m.monitor) as excluded
      order by monitor, span`,
      [monitors, new Date(fromMs), new Date(toMs), departures],
    ),
  );
}

/** By first occurrence: the monitors that were down when it was extended, and so have downtime in the added time. */
export async function selectCountedMonitors(
  db: Queryable,
  occurrences: readonly Uuid7[],
): Promise<Map<Uuid7, string[]>> {
  if (occurrences.length === 0) return new Map();
  const { rows } = await db.query<{ id: Uuid7; monitors: string[] }>(
    `select o.extends as id, array_agg(distinct i.monitor) as monitors
       from maintenance_occurrence o
       join maintenance_statement s on s.occurrence = o.id and s.step = 'plan'
       join incident i on i.monitor = any(o.monitors) and coalesce(i.resolved_at, 'infinity') > o.starts_at
      where o.extends = any($1::uuid[]) and o.ends_at > o.starts_at
        and least(i.opened_at, to_timestamp((i.summary #>> '{explanation,failedAtMs}')::float8 / 1000)) < s.recorded_at
        and (select kind from incident_correction where incident = i.id order by at desc limit 1) is null
      group by 1`,
    [occurrences],
  );
  return new Map(rows.map(({ id, monitors }) => [id, monitors]));
}

export async function insertStatement(tx: Queryable, statement: StoredStatement): Promise<void> {
  const { digest, occurrence, step, envelope, recordedAtMs } = statement;
  await tx.query(
    `insert into maintenance_statement (digest, occurrence, step, envelope, recorded_at)
     values (decode($1, 'hex'), $2, $3, $4, $5)`,
    [digest, occurrence, step, envelope, new Date(recordedAtMs)],
  );
}

/** The plan of each occurrence, and its end if it has one. */
export async function selectStatements(
  db: Queryable,
  occurrences: readonly { readonly id: Uuid7 }[],
): Promise<StoredStatement[]> {
  const { rows } = await db.query<StoredStatement>(
    `select encode(digest, 'hex') as digest, occurrence, step, envelope,
            ${epochMs('recorded_at')} as "recordedAtMs"
       from maintenance_statement where occurrence = any($1::uuid[])
      order by occurrence, step desc`,
    [occurrences.map(({ id }) => id)],
  );
  return rows;
}
