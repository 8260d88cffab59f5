/** Monitors without a verdict, across all coordinators. */
import { isTurnedAway, type Monitor } from '@trustmonitor/protocol';
import type { Queryable } from '../../../platform/store/database.ts';
import { epochMs } from '../../../platform/store/sql-time.ts';
import { LACKS_VERDICT } from '../../coverage/coverage-table.ts';
import type { Announcements, UnknownMonitor } from './unknown-monitors.ts';
import { OUR_FAULT, explainUnknown, type UnknownReason } from './unknown-reason.ts';
import { selectLastRounds, selectResults } from '../../../platform/store/rounds/index.ts';
import { hasRows } from '../../../platform/store/has-rows.ts';
import { NAMES_PRIVATE_REGION } from '../../../platform/store/private-regions.ts';

/** How many monitors' last rounds are read at a time. */
const SAMPLE_SIZE = 200;
const READ_EVERY_MS = 20_000;

export interface UnknownDetail {
  readonly monitors: readonly string[];
  readonly silentRegions: readonly string[];
  /** For each of `monitors` whose target some agents may not probe, their regions. */
  readonly forbidden?: readonly (readonly string[])[];
  /** Whether the targets of all turn the checks away. */
  readonly isTurnedAway?: boolean;
}

/** Leaves out deleted and paused monitors. */
const UNKNOWN = `
  from monitor_state s
  join monitor m on m.id = s.monitor and m.deleted_at is null
  join monitor_revision r on r.monitor = m.id and r.revision = m.revision
 where s.verdict = 'unknown' and (r.definition ->> 'enabled')::boolean`;

/** Without those that their target turns away, for which the monitoring works, and those of private regions. */
export async function countUndecided(db: Queryable): Promise<number> {
  const { rows } = await db.query<{ count: number }>(
    `select count(*)::int as count ${UNKNOWN} and s.state -> 'unknown' -> 'alerted' = 'true'::jsonb
        and not ${NAMES_PRIVATE_REGION}`,
  );
  return rows[0]?.count ?? 0;
}

/** The first of them, and regions whose vote was missing in their latest rounds, or whose guard refused. */
export async function selectUnknownDetail(
  db: Queryable,
  ids: readonly string[],
): Promise<UnknownDetail> {
  const monitors = ids.slice(0, SAMPLE_SIZE);
  const { rounds, results } = await selectLastVotes(db, monitors);
  const refusals = results.filter(({ failure }) => isTurnedAway(failure?.class));
  // After a refusal, the other regions may not have been asked.
  const asked = rounds.filter(({ id }) => refusals.every(({ round }) => round !== id));
  const silent = asked.flatMap(({ members, votes }) =>
    members.flatMap(({ region }) => (votes.some((vote) => vote.region === region) ? [] : region)),
  );
  const blocked = results.filter(({ failure }) => failure?.class === 'blocked_target');
  return {
    monitors,
    silentRegions: [...new Set(silent)].toSorted(),
    ...(refusals.length > 0 && asked.length === 0 && { isTurnedAway: true }),
    forbidden: rounds
      .map(({ id }) => blocked.flatMap(({ round, region }) => (round === id ? region : [])))
      .filter((regions) => regions.length > 0),
  };
}

/** The monitors' last rounds, and the results that voted in them. */
async function selectLastVotes(db: Queryable, monitors: readonly string[]) {
  const rounds = monitors.length === 0 ? [] : await selectLastRounds(db, monitors);
  const voted = rounds.flatMap(({ id, votes }) => (votes.length > 0 ? id : []));
  const stored = voted.length === 0 ? [] : await selectResults(db, voted);
  return { rounds, results: stored.flatMap(({ counted, result }) => (counted ? result : [])) };
}

export async function hasUnknown(db: Queryable): Promise<boolean> {
  // Planning the joins takes longer than this.
  const mayHave = await hasRows(
    db,
    "select from monitor_state where verdict = 'unknown' order by monitor limit 1",
  );
  if (!mayHave) return false;
  const { rows } = await db.query(`select 1 ${UNKNOWN} order by s.monitor limit 1`);
  return rows.length > 0;
}

export function hasListedUnknown(db: Queryable): Promise<boolean> {
  return hasRows(db, 'select from unknown_monitor', [], { isCacheable: true });
}

/** Lists the monitors that are unknown now, forgets the others, and reads the reasons that are due. */
export async function refreshUnknown(db: Queryable, nowMs: number): Promise<void> {
  await db.query(
    `with present as (select s.monitor ${UNKNOWN}),
          gone as (delete from unknown_monitor where monitor not in (select monitor from present))
     insert into unknown_monitor (monitor, seen_at)
     select monitor, $1 from present order by monitor on conflict do nothing`,
    [new Date(nowMs)],
  );
  const { rows } = await db.query<{ monitor: string }>(
    `select u.monitor from unknown_monitor u, current_state(u.monitor) as s
      where u.read_at is null or (u.read_at < s.last_round_at and u.read_at <= $1)
      order by u.read_at nulls first, u.monitor limit $2`,
    [new Date(nowMs - READ_EVERY_MS), SAMPLE_SIZE],
  );
  if (rows.length === 0) return;
  const ids = rows.map(({ monitor }) => monitor);
  const { rounds, results } = await selectLastVotes(db, ids);
  const reasons = ids.map((id) => {
    const round = rounds.find(({ monitor }) => monitor === id) ?? { members: [], votes: [] };
    return explainUnknown(
      round,
      results.filter(({ monitor }) => monitor === id),
    );
  });
  await updateReasons(db, ids, reasons, nowMs);
}

/** One that the notice covered, and whose agents now give a reason of their own, is new again. */
async function updateReasons(
  db: Queryable,
  ids: readonly string[],
  reasons: readonly UnknownReason[],
  nowMs: number,
): Promise<void> {
  await db.query(
    `update unknown_monitor u
        set cause = given.cause, reason = given.reason, read_at = $4,
            announced = case when u.announced = 'together' and given.cause not in ($5, coalesce(u.cause, ''))
                             then null else u.announced end
       from unnest($1::text[], $2::text[], $3::text[]) as given (monitor, cause, reason)
      where u.monitor = given.monitor`,
    [
      ids,
      reasons.map(({ cause }) => cause),
      reasons.map(({ reason }) => reason),
      new Date(nowMs),
      OUR_FAULT,
    ],
  );
}

export async function selectUnknownMonitors(db: Queryable): Promise<UnknownMonitor[]> {
  const { rows } = await db.query<UnknownMonitor>(
    `select u.monitor as id, u.cause, u.reason, u.announced, ${epochMs('u.seen_at')} as "seenAtMs",
            known."intervalMs", known."lastRoundAtMs", known."isTurnedAway", known."atSite",
            -- Each round that is turned away begins a new episode.
            least(known."sinceMs", ${epochMs('u.seen_at')}) as "sinceMs",
            -- An edit forgets the confirmed state, and retention the timeline.
            u.announced is null and (known.is_confirmed or exists (
              select from timeline t
               where t.monitor = u.monitor and t.state in ('up', 'degraded', 'partial', 'down'))) as "hadVerdict"
       from unknown_monitor u
       join (select s.monitor, (r.definition ->> 'intervalMs')::float8 as "intervalMs",
                    (s.state -> 'unknown' ->> 'since')::float8 as "sinceMs",
                    (select ${epochMs('last_round_at')} from current_state(s.monitor)) as "lastRoundAtMs",
                    s.state -> 'unknown' ->> 'turnedAway' is not distinct from 'true' as "isTurnedAway",
                    case when ${NAMES_PRIVATE_REGION} then jsonb_build_object(
                      'regions', coalesce(r.regions, r.definition -> 'regions'),
                      'quorum', r.definition -> 'policy' -> 'quorum') end as "atSite",
                    s.state ->> 'standing' is not null as is_confirmed
               ${UNKNOWN} and ${LACKS_VERDICT}) as known on known.monitor = u.monitor
      order by u.monitor`,
  );
  return rows;
}

/** Whether more than this many monitors are watched. */
export async function hasMoreWatched(db: Queryable, count: number): Promise<boolean> {
  const { rows } = await db.query(
    `select from monitor m join monitor_revision r on r.monitor = m.id and r.revision = m.revision
      where m.deleted_at is null and (r.definition ->> 'enabled')::boolean offset $1 limit 1`,
    [count],
  );
  return rows.length > 0;
}

export async function markAnnounced(
  tx: Queryable,
  { named, quietly, together }: Announcements,
): Promise<void> {
  if (named.length + quietly.length + together.length === 0) return;
  await tx.query(
    `update unknown_monitor
        set announced = case when monitor = any($1::text[]) then 'named'
                             when monitor = any($2::text[]) then 'quietly' else 'together' end
      where monitor = any($1::text[] || $2::text[] || $3::text[])`,
    [named, quietly, together],
  );
}

export interface Unreported {
  readonly definition: Monitor;
  readonly isDeleted: boolean;
  readonly isQuiet: boolean;
  /** Null if its warning is to be resolved. */
  readonly reason: string | null;
}

/** The monitors whose warning is missing, outdated or over. An unconfirmed failure has named its monitor already. */
export async function selectUnreported(db: Queryable, limit: number): Promise<Unreported[]> {
  const { rows } = await db.query<Unreported>(
    `select r.definition, m.deleted_at is not null as "isDeleted", named.reason,
            named.announced is not distinct from 'quietly' as "isQuiet"
       from (select monitor, reason, announced from unknown_monitor
              where announced in ('named', 'quietly')) as named
       full join (select subject as monitor, reason from warning
                   where kind = 'unknown' and resolved_at is null) as warned using (monitor)
       join monitor m on m.id = coalesce(named.monitor, warned.monitor)
       join monitor_revision r on r.monitor = m.id and r.revision = m.revision
      where named.reason is distinct from warned.reason
        and (warned.monitor is not null or not exists (
              select from warning where kind = 'unconfirmed' and subject = m.id and resolved_at is null))
      order by warned.monitor is not null, m.id limit $1`,
    [limit],
    { isCacheable: true },
  );
  return rows;
}
