/** Filtering, sorting and paging of monitor lists, without loading whole monitors. */
import { countOf } from '@trustmonitor/alerting';
import { MINUTE_MS, type OwnerName, type Verdict } from '@trustmonitor/protocol';
import { partsOf } from '../runtime/parts.ts';
import { textArray } from './arrays.ts';
import type { Queryable } from './database.ts';
import type { Regional } from '@trustmonitor/quorum';
import { SHOWN_VERDICT, UNKNOWN_REASON } from './monitors.ts';
import { longestOf, readStored, selectNewestMinutes, type RegionRow } from './rollups/index.ts';
import { SELECTABLE, type TeamMonitor } from './selectable-table.ts';
import { ADDRESS, CHECK_TYPE } from './check-columns.ts';

/** The state shown in lists. Paused and pending monitors have no current verdict. */
export type ListedState = Verdict | 'pending' | 'paused';

export interface MonitorFilter {
  readonly group: string | null;
  /** A monitor must have all these labels and values. */
  readonly labels: Readonly<Record<string, string>>;
  readonly verdict: Verdict | null;
  readonly states: readonly ListedState[] | null;
  readonly enabled: boolean | null;
  readonly owner: OwnerName | null;
  /** Case-insensitive substring of the id, name, group or target. */
  readonly text: string | null;
  readonly type?: string | undefined;
  readonly client?: string | undefined;
  /** The ids that the caller may see; null for all. */
  readonly among: readonly string[] | null;
}

/** Sort keys. Ascending order puts the worst state first. */
const KEYS = {
  id: 'm.id',
  name: `lower(r.definition ->> 'name')`,
  state: `case when (r.definition ->> 'enabled')::boolean is false then '7'
               else coalesce(array_position(
                 array['down', 'partial', 'degraded', 'unknown', 'up'], ${SHOWN_VERDICT})::text, '6') end`,
  createdAt: `to_char(m.created_at at time zone 'UTC', 'YYYYMMDDHH24MISSUS')`,
  updatedAt: `to_char(m.updated_at at time zone 'UTC', 'YYYYMMDDHH24MISSUS')`,
} as const;

export const SORT_KEYS = Object.keys(KEYS) as readonly (keyof typeof KEYS)[];

export interface Order {
  readonly by: keyof typeof KEYS;
  readonly isDescending: boolean;
  /** The last monitor of the previous page; null for the first page. */
  readonly after: ListCursor | null;
}

export interface ListCursor {
  readonly key: string;
  readonly id: string;
}

const STATE = `case when (r.definition ->> 'enabled')::boolean is false then 'paused'
                    else coalesce(${SHOWN_VERDICT}, 'pending') end`;

const PORT = `(r.definition #>> '{check,port}')::int`;

/** SQL on `monitor m` and `monitor_revision r`. */
export const SEARCHED_TEXT = `lower(concat_ws(' ', m.id, r.definition ->> 'name',
  r.definition ->> 'group', ${CHECK_TYPE}, concat_ws(':', ${ADDRESS}, ${PORT})))`;

const FROM = `
  from monitor m
  join monitor_revision r on r.monitor = m.id and r.revision = m.revision
  left join monitor_state s on s.monitor = m.id
 where m.deleted_at is null
   and ($1::text is null or r.definition ->> 'group' = $1)
   and r.definition -> 'labels' @> $2::jsonb
   and ($3::text is null or s.verdict = $3)
   and ($4::text[] is null or ${STATE} = any($4))
   and ($5::boolean is null or (r.definition ->> 'enabled')::boolean = $5)
   and ($6::text is null or m.owner = $6)
   and ($7::text is null or strpos(${SEARCHED_TEXT}, lower($7)) > 0)
   and ($8::text[] is null or m.id = any($8))
   and ($9::text is null or $9 = ${CHECK_TYPE})
   and ($10::text is null or m.client = $10)`;

const valuesOf = (filter: MonitorFilter): unknown[] => [
  filter.group,
  JSON.stringify(filter.labels),
  filter.verdict,
  filter.states,
  filter.enabled,
  filter.owner,
  filter.text,
  filter.among,
  filter.type,
  filter.client,
];

/** One page: each monitor's id, and the key that it is sorted by. */
export async function selectMonitorPlaces(
  db: Queryable,
  filter: MonitorFilter,
  { by, isDescending, after }: Order,
  limit: number,
): Promise<ListCursor[]> {
  const key = `(${KEYS[by]}) collate "C"`;
  const [direction, sign] = isDescending ? ['desc', '<'] : ['asc', '>'];
  const { rows } = await db.query<ListCursor>(
    `select ${key} as key, m.id ${FROM}
       and ($11::text is null or (${key}, m.id collate "C") ${sign} ($11, $12))
     order by ${key} ${direction}, m.id collate "C" ${direction} limit $13`,
    [...valuesOf(filter), after?.key ?? null, after?.id ?? null, limit],
  );
  return rows;
}

export async function countMonitors(db: Queryable, filter: MonitorFilter): Promise<number> {
  const { rows } = await db.query<{ n: number }>(
    `select count(*)::int as n ${FROM}`,
    valuesOf(filter),
  );
  return rows[0]?.n ?? 0;
}

export async function selectMatchingIds(db: Queryable, filter: MonitorFilter): Promise<string[]> {
  const { rows } = await db.query<{ id: string }>(`select m.id ${FROM}`, valuesOf(filter));
  return rows.map(({ id }) => id);
}

/** SQL on `monitor m`. Its teams can change without a revision. */
const STAMP = 'concat(m.revision, m.teams)';

/** For each monitor, a text that differs after each change. It reads no definition. */
export async function selectStamps(db: Queryable): Promise<Map<string, string>> {
  const { rows } = await db.query<{ id: string; stamp: string }>(
    `select m.id, ${STAMP} as stamp from monitor m where m.deleted_at is null`,
  );
  return new Map(rows.map(({ id, stamp }) => [id, stamp]));
}

/** What these monitors are searched and sorted by. */
export async function selectListed(db: Queryable, ids: readonly string[]) {
  type Row = TeamMonitor & Pick<MonitorRow, 'type' | 'address' | 'port'>;
  const { rows } = await db.query<Row & { stamp: string; isPaused: boolean }>(
    `select ${SELECTABLE}, ${CHECK_TYPE} as type, ${ADDRESS} as address, ${PORT} as port, ${STAMP} as stamp,
            (r.definition ->> 'enabled')::boolean is false as "isPaused"
       from monitor m,
            lateral (select definition from monitor_revision where monitor = m.id and revision = m.revision offset 0) as r
      where m.id = any($1::text[]) and m.deleted_at is null`,
    [textArray(ids)],
  );
  return rows;
}

/** It reads no definition, so a paused monitor has its last state. */
export async function selectStatesNotUp(db: Queryable): Promise<Map<string, ListedState>> {
  const { rows } = await db.query<{ id: string; state: ListedState }>(
    `select m.id, coalesce(${SHOWN_VERDICT}, 'pending') as state
       from monitor m left join monitor_state s on s.monitor = m.id
      where m.deleted_at is null and ${SHOWN_VERDICT} is distinct from 'up'`,
  );
  return new Map(rows.map(({ id, state }) => [id, state]));
}

export async function selectFlapping(db: Queryable): Promise<Set<string>> {
  const { rows } = await db.query<{ monitor: string }>(
    'select monitor from alert_monitor where flapping_since is not null',
  );
  return new Set(rows.map(({ monitor }) => monitor));
}

export interface MonitorRow {
  readonly id: string;
  readonly name: string;
  readonly type: string;
  /** Its URL or host. */
  readonly address: string | null;
  readonly port: number | null;
  readonly client: string | null;
  readonly group: string | null;
  readonly labels: Readonly<Record<string, string>>;
  readonly teams: readonly string[];
  readonly state: ListedState;
  readonly unknownReason: string | null;
  /** Only while it is partial. */
  readonly regional: Regional | null;
  readonly intervalMs: number;
  readonly createdAt: Date;
  readonly lastRoundAt: Date | null;
  readonly flappingSince: Date | null;
  readonly owner: OwnerName | null;
  /** Mean latency in the latest minute with a response; null if none is stored. */
  readonly latencyUs: number | null;
}

/** A summary of every matching monitor, ordered by id. */
export async function selectMonitorRows(
  db: Queryable,
  filter: MonitorFilter,
): Promise<MonitorRow[]> {
  const { rows } = await db.query<Omit<MonitorRow, 'latencyUs'>>(
    `select ${SELECTABLE}, ${CHECK_TYPE} as type, ${STATE} as state, ${UNKNOWN_REASON} as "unknownReason",
            case when s.verdict = 'partial' then s.state -> 'regional' end as regional,
            ${ADDRESS} as address, ${PORT} as port,
            (r.definition ->> 'intervalMs')::int as "intervalMs", m.created_at as "createdAt",
            (select last_round_at from current_state(m.id) as latest) as "lastRoundAt", m.owner,
            (select f.flapping_since from alert_monitor f where f.monitor = m.id) as "flappingSince"
       ${FROM} order by m.id`,
    valuesOf(filter),
  );
  const latencies = await selectLatencies(
    db,
    rows.map(({ id }) => id),
  );
  return rows.map((row) => ({ ...row, latencyUs: latencies.get(row.id) ?? null }));
}

/** An older answer than this, counted from the last round, is not shown. */
const LATENCY_REACH_MS = 10 * MINUTE_MS;

/** The `latencyUs` of these monitors. Nearly all have an answer in their newest minute, and only the rest are searched. */
export async function selectLatencies(
  db: Queryable,
  ids: readonly string[],
): Promise<Map<string, number | null>> {
  const latencies = new Map<string, number | null>();
  const note = (monitor: string, regions: readonly RegionRow[]): void => {
    const answered = regions.filter(({ counts }) => counts.length > 0);
    const lastMs = Math.max(...answered.map(({ atMs }) => atMs));
    const last = answered.filter(({ atMs }) => atMs === lastMs);
    const answers = last.reduce((sum, row) => sum + countOf(row), 0);
    const totalUs = last.reduce((sum, row) => sum + longestOf(row).totalUs, 0);
    // Heartbeats and composites probe nothing, so their results take no time.
    if (answers > 0) latencies.set(monitor, totalUs === 0 ? null : totalUs / answers);
  };
  for (const some of partsOf(ids))
    for (const { monitor, regions } of await selectNewestMinutes(db, some)) note(monitor, regions);
  const rest = ids.filter((id) => !latencies.has(id));
  const stretches = (await selectLastRounds(db, rest)).map(({ monitor, at }) => ({
    monitor,
    level: 'minute' as const,
    fromMs: at.getTime() - LATENCY_REACH_MS,
    toMs: at.getTime() + LATENCY_REACH_MS,
  }));
  for await (const { monitor, regions } of readStored(db, stretches, 'regions'))
    note(monitor, regions);
  return latencies;
}

async function selectLastRounds(db: Queryable, ids: readonly string[]) {
  if (ids.length === 0) return [];
  const { rows } = await db.query<{ monitor: string; at: Date }>(
    `select monitor, last_round_at as at from unnest($1::text[]) as id, current_state(id) as latest
      where last_round_at is not null`,
    [textArray(ids)],
  );
  return rows;
}
