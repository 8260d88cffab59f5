/** Incidents. Their signed records are in `records.ts`. */
import type { FailingAddresses, Sign } from '@trustmonitor/alerting';
import type {
  IncidentFinding,
  SecondOpinionResource,
  UnsignedPart,
  Uuid7,
  Verdict,
} from '@trustmonitor/protocol';
import { plainArray, textArray, timeArray } from './arrays.ts';
import type { Queryable } from './database.ts';
import { filterByFunction } from './functions.ts';
import { epochMs } from './sql-time.ts';

export interface Dissent {
  readonly region: string;
  /** Human-readable; `no vote` if no vote was counted. */
  readonly saw: string;
}

/** What a round showed beyond its verdict; kept with the incident. */
export interface Insight {
  /** The class that most regions report; null if none reports one. */
  readonly failureClass: string | null;
  /** Regions that did not vote down, and what they saw. */
  readonly dissent: readonly Dissent[];
  /** Human-readable changes since these regions last saw the monitor up. */
  readonly changes: readonly string[];
}

/** The likely cause. It is informational and never affects a verdict. */
export interface Explanation {
  /** One sentence with reasons; null if the findings are inconclusive. */
  readonly cause: string | null;
  readonly findings: readonly IncidentFinding[];
  /** The probed addresses and the start of the failure, used to correlate incidents. */
  readonly addresses: readonly string[];
  readonly failedAtMs: number;
}

/** The fields that lists show without reading an incident's records. */
export interface IncidentSummary {
  readonly monitorName: string;
  readonly target: string;
  /** The regions that it has affected, and all its members. */
  readonly regionsDown: readonly string[];
  readonly regions: readonly string[];
  /** It ended without a recovery, because these regions, which saw it, stopped voting. */
  readonly unobserved?: readonly string[];
  readonly reason: string;
  /** Present if the deciding rounds failed at some addresses, and passed at others. */
  readonly addresses?: FailingAddresses;
  /** Absent from incidents that predate this field. */
  readonly insight?: Insight;
  readonly explanation?: Explanation;
  readonly signs?: readonly Sign[];
  /** When a region that fails last passed a check. */
  readonly passedAtMs?: number;
  /** Witnesses gave back its records after a restore, but not their votes. */
  readonly isRecovered?: true;
  /** Its first failed check, where results from a gap have moved that. */
  readonly beganAtMs?: number;
  /** The part that results from a gap have shown since that time, and that no record proves. */
  readonly unsigned?: { readonly part: UnsignedPart; readonly sinceMs: number };
  readonly secondOpinion?: SecondOpinionResource | undefined;
}

export interface StoredIncident {
  readonly id: Uuid7;
  readonly monitor: string;
  readonly kind: 'down' | 'partial';
  readonly verdict: Verdict;
  readonly summary: IncidentSummary;
  readonly openedAtMs: number;
  readonly resolvedAtMs: number | null;
}

/** SQL: when the checks of incident `i` began to fail, as far as its summary says. */
export const FAILED_AT_MS = `coalesce(i.summary ->> 'beganAtMs', i.summary #>> '{explanation,failedAtMs}')::float8`;

/**
 * SQL: the last pause, or end of an earlier incident, between `failedMs` and the opening of incident `i`. Null if there
 * is none. Checks that failed before it are not part of `i`, although none has passed in between.
 */
export const findBreakMs = (failedMs: string): string => `greatest(
  (select ${epochMs('resolved_at')} from (
     select resolved_at from incident
      where monitor = i.monitor and id < i.id and resolved_at <= i.opened_at order by id desc limit 1) as earlier
    where ${epochMs('resolved_at')} > ${failedMs}),
  (select max(at_ms) from timeline
    where monitor = i.monitor and state = 'paused'
      and at_ms > ${failedMs}::bigint and at_ms <= ${epochMs('i.opened_at')}::bigint))`;

export async function insertIncidents(
  tx: Queryable,
  incidents: readonly (Omit<StoredIncident, 'resolvedAtMs'> & Partial<StoredIncident>)[],
): Promise<void> {
  if (incidents.length === 0) return;
  await tx.query(
    `insert into incident (id, monitor, kind, verdict, summary, opened_at, resolved_at)
     select * from unnest($1::uuid[], $2::text[], $3::text[], $4::text[], $5::text[]::jsonb[], $6::timestamptz[], $7::timestamptz[])`,
    [
      plainArray(incidents.map(({ id }) => id)),
      textArray(incidents.map(({ monitor }) => monitor)),
      textArray(incidents.map(({ kind }) => kind)),
      textArray(incidents.map(({ verdict }) => verdict)),
      textArray(incidents.map(({ summary }) => JSON.stringify(summary))),
      timeArray(incidents.map(({ openedAtMs }) => openedAtMs)),
      incidents.map(({ resolvedAtMs = null }) =>
        resolvedAtMs === null ? null : new Date(resolvedAtMs),
      ),
    ],
  );
}

/** Stores an open incident's latest verdict and worst kind. */
export async function updateIncident(
  tx: Queryable,
  id: Uuid7,
  kind: 'down' | 'partial',
  verdict: Verdict,
): Promise<void> {
  await tx.query(
    `update incident
        set verdict = $3, kind = case when kind = 'down' then kind else $2 end
      where id = $1 and resolved_at is null`,
    [id, kind, verdict],
  );
}

/** Replaces the reason and its class. */
export async function updateReason(
  tx: Queryable,
  id: Uuid7,
  { reason, insight }: IncidentSummary,
  { keepsCause }: { readonly keepsCause: boolean },
): Promise<void> {
  await tx.query(
    `update incident
        set summary = jsonb_set(
              jsonb_set(summary || $2::jsonb, '{insight,failureClass}', $3::jsonb, false),
              '{explanation,cause}',
              coalesce(case when $4 then summary #> '{explanation,cause}' end, 'null'), false)
      where id = $1 and resolved_at is null`,
    [id, JSON.stringify({ reason }), JSON.stringify(insight?.failureClass ?? null), keepsCause],
  );
}

/** Adds to the regions that incidents have affected. One that recovers stays among them. */
export async function updateAffected(
  tx: Queryable,
  all: readonly ({ readonly id: Uuid7 } & Pick<IncidentSummary, 'regionsDown' | 'unobserved'>)[],
): Promise<void> {
  if (all.length === 0) return;
  const added = (field: string): string =>
    `'${field}', case when not (summary -> '${field}') @> down then (
       select jsonb_agg(distinct region order by region)
         from jsonb_array_elements_text((summary -> '${field}') || down) as region) end`;
  await tx.query(
    `update incident i set summary = summary || jsonb_strip_nulls(jsonb_build_object(
              ${added('regionsDown')}, ${added('regions')}, 'unobserved', given.unobserved))
       from unnest($1::uuid[], $2::text[]::jsonb[], $3::text[]::jsonb[]) as given (id, down, unobserved)
      where i.id = given.id`,
    [
      plainArray(all.map(({ id }) => id)),
      textArray(all.map(({ regionsDown }) => JSON.stringify(regionsDown))),
      textArray(all.map(({ unobserved = null }) => JSON.stringify(unobserved))),
    ],
  );
}

export async function updateExplanation(
  db: Queryable,
  id: Uuid7,
  explanation: Explanation,
): Promise<void> {
  await db.query(
    `update incident set summary = jsonb_set(summary, '{explanation}', $2) where id = $1`,
    [id, JSON.stringify(explanation)],
  );
}

export async function resolveIncidents(
  tx: Queryable,
  ends: readonly { readonly id: Uuid7; readonly verdict: Verdict; readonly atMs: number }[],
): Promise<void> {
  if (ends.length === 0) return;
  await tx.query(
    `update incident i set verdict = given.verdict, resolved_at = given.at
       from unnest($1::uuid[], $2::text[], $3::timestamptz[]) as given (id, verdict, at)
      where i.id = given.id and i.resolved_at is null`,
    [
      ends.map(({ id }) => id),
      ends.map(({ verdict }) => verdict),
      ends.map(({ atMs }) => new Date(atMs)),
    ],
  );
}

interface Row {
  id: Uuid7;
  monitor: string;
  kind: 'down' | 'partial';
  verdict: Verdict;
  summary: IncidentSummary;
  opened_at: Date;
  resolved_at: Date | null;
}

const COLUMNS = 'id, monitor, kind, verdict, summary, opened_at, resolved_at';

function toStored(row: Row): StoredIncident {
  return {
    id: row.id,
    monitor: row.monitor,
    kind: row.kind,
    verdict: row.verdict,
    summary: row.summary,
    openedAtMs: row.opened_at.getTime(),
    resolvedAtMs: row.resolved_at?.getTime() ?? null,
  };
}

export async function selectIncident(db: Queryable, id: Uuid7): Promise<StoredIncident | null> {
  return (await selectIncidents(db, [id]))[0] ?? null;
}

export async function selectIncidents(
  db: Queryable,
  ids: readonly Uuid7[],
): Promise<StoredIncident[]> {
  if (ids.length === 0) return [];
  const { rows } = await db.query<Row>(
    `select ${COLUMNS} from incident where id = any($1::uuid[])`,
    [ids],
  );
  return rows.map(toStored);
}

/** The lock is held until the transaction ends. */
export async function lockIncident(tx: Queryable, id: Uuid7): Promise<StoredIncident | null> {
  const { rows } = await tx.query<Row>(
    `select ${COLUMNS} from incident where id = $1 for no key update`,
    [id],
  );
  return rows[0] === undefined ? null : toStored(rows[0]);
}

/** The same for several. With `skipsLocked`, it leaves out those that another transaction has. */
export async function lockIncidents(
  tx: Queryable,
  ids: readonly Uuid7[],
  skipsLocked = false,
): Promise<StoredIncident[]> {
  const { rows } = await tx.query<Row>(
    `select ${COLUMNS} from incident where id = any($1::uuid[])
      order by id for no key update ${skipsLocked ? 'skip locked' : ''}`,
    [ids],
  );
  return rows.map(toStored);
}

export async function selectPausedIncidents(db: Queryable): Promise<Uuid7[]> {
  const { rows } = await db.query<{ id: Uuid7 }>(
    `select i.id from incident i
       join monitor m on m.id = i.monitor
       join monitor_revision r on r.monitor = m.id and r.revision = m.revision
      where i.resolved_at is null and not (r.definition ->> 'enabled')::boolean order by i.id`,
  );
  return rows.map(({ id }) => id);
}

/** The locks are held until the transaction ends. */
export async function lockOpenIncidents(
  tx: Queryable,
  monitors: readonly string[],
): Promise<StoredIncident[]> {
  if (monitors.length === 0) return [];
  const { rows } = await tx.query<Row>(
    `select ${COLUMNS} from incident where monitor = any($1::text[]) and resolved_at is null
      order by id for no key update`,
    [monitors],
  );
  return rows.map(toStored);
}

/** Returns the monitors whose open incident is the expected one, or none. It cannot be closed until the transaction ends. */
export function lockExpectedIncidents(
  tx: Queryable,
  expected: ReadonlyMap<string, Uuid7 | null>,
): Promise<Set<string>> {
  const values = { monitors: [...expected.keys()], incidents: [...expected.values()] };
  return filterByFunction(tx, 'lock_expected_incidents', values, values.monitors);
}

export interface IncidentFilter {
  readonly state: 'open' | 'resolved' | null;
  readonly monitor: string | null;
  /** Range of opening times: `from` is inclusive, `to` exclusive. */
  readonly from: Date | null;
  readonly to: Date | null;
  /** The monitor's current group. Deleted monitors never match. */
  readonly group: string | null;
  readonly labels: Readonly<Record<string, string>>;
  /** Case-insensitive substring of the monitor's id or name, the target or the reason. */
  readonly text: string | null;
  /** The monitors that the caller may see; null for all. */
  readonly among: readonly string[] | null;
  /** Of the matching members of an incident group, only the first: open before resolved, and then the lead. */
  readonly isGrouped?: boolean;
}

export interface IncidentPlace {
  /** The last id of the previous page; null for the first page. */
  readonly after: Uuid7 | null;
  readonly isOldestFirst: boolean;
}

const MATCHES = `
       ($1::text is null or (resolved_at is null) = ($1 = 'open'))
   and ($2::text is null or monitor = $2)
   and ($3::timestamptz is null or opened_at >= $3)
   and ($4::timestamptz is null or opened_at < $4)
   and ($5::text is null and $6::jsonb = '{}' or exists (
     select from monitor m
       join monitor_revision r on r.monitor = m.id and r.revision = m.revision
      where m.id = i.monitor and m.deleted_at is null
        and ($5::text is null or r.definition ->> 'group' = $5)
        and r.definition -> 'labels' @> $6::jsonb))
   and ($7::text is null or strpos(lower(concat_ws(' ', monitor, summary ->> 'monitorName',
         summary ->> 'target', summary ->> 'reason')), lower($7)) > 0)
   and ($8::text[] is null or monitor = any($8))`;

const FILTERED = `
  from incident i
 where ${MATCHES}
   and (not $9::boolean or not exists (select from incident_group_member where incident = i.id) or id in (
     select distinct on (group_id) incident
       from incident_group_member g join incident i on i.id = g.incident where ${MATCHES}
      order by group_id, resolved_at is not null, reason <> 'cause', reason <> 'composite', incident))`;

const filterValues = (filter: IncidentFilter): unknown[] => [
  filter.state,
  filter.monitor,
  filter.from,
  filter.to,
  filter.group,
  JSON.stringify(filter.labels),
  filter.text,
  filter.among,
  filter.isGrouped === true,
];

export async function countIncidents(db: Queryable, filter: IncidentFilter): Promise<number> {
  const { rows } = await db.query<{ n: number }>(
    `select count(*)::int as n ${FILTERED}`,
    filterValues(filter),
  );
  return rows[0]?.n ?? 0;
}

/** One page, in order of time. */
export async function selectIncidentPage(
  db: Queryable,
  filter: IncidentFilter,
  { after, isOldestFirst }: IncidentPlace,
  limit: number,
): Promise<StoredIncident[]> {
  const [direction, sign] = isOldestFirst ? ['asc', '>'] : ['desc', '<'];
  const { rows } = await db.query<Row>(
    `select ${COLUMNS} ${FILTERED} and ($10::uuid is null or id ${sign} $10)
      order by id ${direction} limit $11`,
    [...filterValues(filter), after, limit],
  );
  return rows.map(toStored);
}

export async function countOpenIncidents(
  db: Queryable,
  among: readonly string[] | null,
): Promise<number> {
  const { rows } = await db.query<{ n: number }>(
    `select count(*)::int as n from incident
      where resolved_at is null and ($1::text[] is null or monitor = any($1))`,
    [among],
  );
  return rows[0]?.n ?? 0;
}

export async function selectOpenIncidents(
  db: Queryable,
): Promise<Pick<StoredIncident, 'id' | 'monitor'>[]> {
  const { rows } = await db.query<Pick<Row, 'id' | 'monitor'>>(
    'select id, monitor from incident where resolved_at is null',
  );
  return rows;
}
