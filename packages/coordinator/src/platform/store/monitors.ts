/** Monitors with their latest revision and engine state. */
import type { Monitor, OwnerName, Uuid7, Verdict, Combinable } from '@trustmonitor/protocol';
import type { MonitorState } from '@trustmonitor/quorum';
import { lock, lockById, shareLock } from './advisory-locks.ts';
import { OPEN_ANOMALIES, type ShownAnomaly } from './anomalies.ts';
import { ENGINE_STATE } from './monitor-states.ts';
import type { Queryable } from './database.ts';
import { readDefinition, type DefinitionRow } from './revisions.ts';
import { epochMs } from './sql-time.ts';
import { recordDeletions, type Deletion } from './tenures/index.ts';
import { hasTrait, mayDependOn, mayInclude } from './traits.ts';
import { SELECTABLE, TEAMS, type TeamMonitor } from './selectable-table.ts';
import { COMPOSITE_RULE } from './check-columns.ts';

export interface StoredMonitor {
  readonly definition: Monitor;
  readonly revision: number;
  readonly shard: number;
  /** SHA-256 of the canonical check definition, in hex. */
  readonly checkDigest: string;
  /** Encrypted values of the secrets that the definition refers to, by name. */
  readonly sealedSecrets: Readonly<Record<string, string>>;
  /** Null before the first round of the first revision has closed. */
  readonly state: MonitorState | null;
  readonly verdict: Verdict | null;
  readonly unknownReason: string | null;
  /** A heartbeat whose first success is not yet due. */
  readonly isWaiting: boolean;
  readonly openIncident: Uuid7 | null;
  /** Its state was deleted with an incident, so its next check is not its first. */
  readonly wasReset?: boolean;
  /** Null unless the monitor is flapping. */
  readonly flappingSince: Date | null;
  readonly lastRoundAt: Date | null;
  readonly createdAt: Date;
  readonly updatedAt: Date;
  readonly openAnomalies: readonly ShownAnomaly[];
  /** The owner that applied it as code, or null. */
  readonly owner: OwnerName | null;
  readonly teams: readonly string[];
  /** The definition lacks it, so that an edit of its group can change it. */
  readonly client: string | null;
}

interface Row extends DefinitionRow {
  revision: number;
  shard: number;
  check_digest: string;
  sealed_secrets: Record<string, string>;
  state: MonitorState | null;
  verdict: Verdict | null;
  unknown_reason: string | null;
  is_waiting: boolean;
  was_reset: boolean;
  open_incident: Uuid7 | null;
  flapping_since: Date | null;
  last_round_at: Date | null;
  created_at: Date;
  updated_at: Date;
  open_anomalies: ShownAnomaly[];
  owner: OwnerName | null;
  teams: string[];
  client: string | null;
}

/** SQL on `monitor_state s`: a heartbeat is up until its first deadline, which says nothing about its job. */
const IS_WAITING = `(s.verdict = 'up' and exists (
  select from heartbeat h where h.monitor = s.monitor and h.last_ok_at is null))`;

/** SQL on `monitor_state s`: the verdict to display; null while there is none, or a heartbeat waits. */
export const SHOWN_VERDICT = `(case when ${IS_WAITING} then null else s.verdict end)`;

/** SQL on `monitor_state s`: why it has no verdict; null if it has one, or for a few seconds after it lost it. */
export const UNKNOWN_REASON = `(case when s.verdict = 'unknown' then
  (select u.reason from unknown_monitor u where u.monitor = s.monitor) end)`;

const SELECT = `
  select r.definition, r.regions, r.revision, m.shard, encode(r.check_digest, 'hex') as check_digest,
         r.judgements, r.sealed_secrets, ${ENGINE_STATE} as state, s.verdict, s.last_round_at, i.id as open_incident,
         f.flapping_since, m.created_at, m.updated_at, m.owner, m.client, ${TEAMS},
         ${IS_WAITING} is true as is_waiting, ${UNKNOWN_REASON} as unknown_reason,
         case when s.state is null then exists (select from incident where monitor = m.id) end is true as was_reset,
         ${OPEN_ANOMALIES}
    from monitor m
    join monitor_revision r on r.monitor = m.id and r.revision = m.revision
    left join lateral current_state(m.id) as s on true
    left join incident i on i.monitor = m.id and i.resolved_at is null
    left join alert_monitor f on f.monitor = m.id
   where m.deleted_at is null`;

function toStored(row: Row): StoredMonitor {
  return {
    definition: readDefinition(row),
    revision: row.revision,
    shard: row.shard,
    checkDigest: row.check_digest,
    sealedSecrets: row.sealed_secrets,
    state: row.state,
    verdict: row.verdict,
    unknownReason: row.unknown_reason,
    isWaiting: row.is_waiting,
    wasReset: row.was_reset,
    openIncident: row.open_incident,
    flappingSince: row.flapping_since,
    lastRoundAt: row.last_round_at,
    createdAt: row.created_at,
    updatedAt: row.updated_at,
    openAnomalies: row.open_anomalies,
    owner: row.owner,
    teams: row.teams,
    client: row.client,
  };
}

/** The monitor as selectors see it. */
export const withTeams = ({ definition, teams, client }: StoredMonitor): Monitor & TeamMonitor => ({
  ...definition,
  teams,
  client,
});

export async function selectShardMonitors(db: Queryable, shard: number): Promise<StoredMonitor[]> {
  const { rows } = await db.query<Row>(`${SELECT} and m.shard = $1 order by m.id`, [shard]);
  return rows.map(toStored);
}

export interface ChangedMonitor {
  readonly id: string;
  readonly revision: number;
  readonly isDeleted: boolean;
}

/**
 * Monitors of these shards that were created, changed or deleted since `sinceMs`, and the current
 * time. Both times use the database's clock. It reads no definition: after a large apply, each poll finds all monitors.
 */
export async function selectChangedMonitors(
  db: Queryable,
  shards: readonly number[],
  sinceMs: number,
): Promise<{ changed: ChangedMonitor[]; nowMs: number }> {
  const { rows } = await db.query<{ changed: [string, number, boolean][] | null; now: string }>(
    `select json_agg(json_build_array(id, revision, deleted_at is not null)) as changed,
            extract(epoch from $now) * 1000 as now
       from monitor where shard = any($1::smallint[]) and updated_at >= $2`,
    [shards, new Date(sinceMs)],
  );
  const changed = (rows[0]?.changed ?? []).map(([id, revision, isDeleted]) => ({
    id,
    revision,
    isDeleted,
  }));
  return { changed, nowMs: Number(rows[0]?.now ?? sinceMs) };
}

/** Those of these monitors that are paused. */
export async function selectPausedIds(db: Queryable, ids: readonly string[]): Promise<Set<string>> {
  if (ids.length === 0) return new Set();
  const { rows } = await db.query<{ id: string }>(
    `select m.id from monitor m join monitor_revision r on r.monitor = m.id and r.revision = m.revision
      where m.id = any($1::text[]) and not (r.definition ->> 'enabled')::boolean`,
    [ids],
  );
  return new Set(rows.map(({ id }) => id));
}

/** When the first monitor was created, including deleted ones; null if none ever was. */
export async function selectFirstMonitorAt(db: Queryable): Promise<Date | null> {
  const { rows } = await db.query<{ at: Date | null }>('select min(created_at) as at from monitor');
  return rows[0]?.at ?? null;
}

export async function selectMonitor(db: Queryable, id: string): Promise<StoredMonitor | null> {
  const { rows } = await db.query<Row>(`${SELECT} and m.id = $1`, [id], { isPrepared: true });
  return rows[0] === undefined ? null : toStored(rows[0]);
}

/** The given monitors that exist, ordered by id. */
export async function selectMonitors(
  db: Queryable,
  ids: readonly string[],
): Promise<StoredMonitor[]> {
  // A list is planned for its length, which takes far longer than reading one monitor.
  const [first] = ids;
  if (first === undefined) return [];
  if (ids.length === 1) return [await selectMonitor(db, first)].filter((one) => one !== null);
  const { rows } = await db.query<Row>(`${SELECT} and m.id = any($1::text[]) order by m.id`, [ids]);
  return rows.map(toStored);
}

export type Dependent = TeamMonitor &
  Pick<Combinable, 'rule'> &
  Pick<Monitor, 'dependsOn'> & { readonly vendor?: string | null };

const DEPENDENTS = `
  select ${SELECTABLE}, ${COMPOSITE_RULE} as rule,
         coalesce(r.definition -> 'dependsOn', '[]') as "dependsOn", r.definition ->> 'vendor' as vendor
    from monitor m
    join monitor_revision r on r.monitor = m.id and r.revision = m.revision
   where m.deleted_at is null`;

/** Every monitor, with what it depends on. */
export async function selectDependents(db: Queryable): Promise<Dependent[]> {
  const { rows } = await db.query<Dependent>(DEPENDENTS);
  return rows;
}

/** At least those that have one of `traits` or name one of the ids `needed`, and all that these depend on by id. */
export async function selectDependentsAround(
  db: Queryable,
  traits: readonly string[],
  needed: readonly string[],
): Promise<Dependent[]> {
  const { rows } = await db.query<Dependent>(
    `with recursive around as (
       select id, "dependsOn" from (${DEPENDENTS} and (${hasTrait('$1')} or cardinality($2::text[]) > 0 and (
         r.definition ->> 'vendor' = any($2) or ${mayInclude('$2')} or ${mayDependOn('$2')}))) as first
       union
       select needed.id, needed."dependsOn" from around, jsonb_array_elements_text(around."dependsOn") as named (id),
              lateral (${DEPENDENTS} and m.id = named.id limit 1) as needed)
     ${DEPENDENTS} and m.id = any(array(select id from around)) order by m.id`,
    [traits, needed],
  );
  return rows;
}

/** The `vendor` of those monitors that name one. */
export async function selectVendorIds(
  db: Queryable,
  ids: readonly string[],
): Promise<Map<string, string>> {
  const { rows } = await db.query<{ id: string; vendor: string }>(
    `select m.id, r.definition ->> 'vendor' as vendor
       from monitor m
       join monitor_revision r on r.monitor = m.id and r.revision = m.revision
      where m.id = any($1::text[]) and r.definition ->> 'vendor' is not null`,
    [ids],
  );
  return new Map(rows.map(({ id, vendor }) => [id, vendor]));
}

export interface VerdictCount {
  readonly verdict: Verdict | null;
  readonly enabled: boolean;
  readonly count: number;
  /** How many of these have an ongoing anomaly. */
  readonly anomalous: number;
}

/** The verdict is `null` for monitors without a closed round. */
export async function countByVerdict(
  db: Queryable,
  among: readonly string[] | null,
): Promise<VerdictCount[]> {
  const { rows } = await db.query<VerdictCount>(
    `select ${SHOWN_VERDICT} as verdict, (r.definition->>'enabled')::boolean as enabled, count(*)::int as count,
            count(*) filter (where exists (
              select from monitor_anomaly a where a.monitor = m.id))::int as anomalous
       from monitor m
       join monitor_revision r on r.monitor = m.id and r.revision = m.revision
       left join monitor_state s on s.monitor = m.id
      where m.deleted_at is null and ($1::text[] is null or m.id = any($1)) group by 1, 2`,
    [among],
  );
  return rows;
}

/**
 * Returns the latest revision number, even of a deleted monitor, so numbers are never reused.
 *
 * Blocks other writers of this id until the transaction ends, even if the monitor does not exist
 * yet. Decisions are not blocked.
 */
async function lockMonitor(tx: Queryable, id: string): Promise<LockedMonitor | null> {
  await shareLock(tx, 'monitors');
  await lockById(tx, 'monitor', id);
  const { rows } = await tx.query<LockedMonitor>(
    `select revision, deleted_at is not null as deleted
       from monitor where id = $1 for no key update`,
    [id],
  );
  return rows[0] ?? null;
}

/** PostgreSQL has room for only a few thousand locks across all transactions. */
const MOST_LOCKS = 500;

export interface LockedMonitor {
  readonly revision: number;
  readonly deleted: boolean;
}

/** Like `lockMonitor`, in a consistent order. Above `MOST_LOCKS` it locks all monitors. */
export async function lockMonitors(
  tx: Queryable,
  ids: readonly string[],
): Promise<Map<string, LockedMonitor>> {
  const locked = new Map<string, LockedMonitor>();
  if (ids.length <= MOST_LOCKS) {
    for (const id of ids.toSorted()) {
      const one = await lockMonitor(tx, id);
      if (one !== null) locked.set(id, one);
    }
    return locked;
  }
  await lock(tx, 'monitors');
  const { rows } = await tx.query<LockedMonitor & { id: string }>(
    `select id, revision, deleted_at is not null as deleted
       from monitor where id = any($1::text[]) order by id for no key update`,
    [ids],
  );
  for (const { id, ...one } of rows) locked.set(id, one);
  return locked;
}

/** The shard of each given monitor that is active. */
export async function selectScheduledShards(
  tx: Queryable,
  ids: readonly string[],
): Promise<Map<string, number>> {
  if (ids.length === 0) return new Map();
  const { rows } = await tx.query<{ id: string; shard: number }>(
    `select m.id, m.shard from monitor m
       join monitor_revision r on r.monitor = m.id and r.revision = m.revision
      where m.id = any($1::text[]) and m.deleted_at is null and (r.definition ->> 'enabled')::boolean`,
    [ids],
  );
  return new Map(rows.map(({ id, shard }) => [id, shard]));
}

/** Soft-deletes monitors and clears their owner. History and incidents are kept. */
export async function markMonitorsDeleted(tx: Queryable, ids: readonly string[]): Promise<void> {
  const { rows } = await tx.query<Deletion>(
    `update monitor set deleted_at = $now, updated_at = $now, former_owner = owner, owner = null
      where id = any($1::text[]) and deleted_at is null returning id, revision, ${epochMs('deleted_at')} as "atMs"`,
    [ids],
  );
  await recordDeletions(tx, rows);
}
