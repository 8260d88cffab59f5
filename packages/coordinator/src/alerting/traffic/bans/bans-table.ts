/** Bans of clients of monitored services, as agents report them. */
import {
  MAX_REPORTED_BANS,
  type TrafficBan,
  type TrafficBanResource,
  type TrafficReport,
  type Uuid7,
} from '@trustmonitor/protocol';
import type { Queryable } from '../../../platform/store/database.ts';
import { hasRows } from '../../../platform/store/has-rows.ts';

const IS_OPEN = 'lifted_at is null and (until is null or until > $now)';
const COLUMNS = `id, agent, service, client, reason, offence, dry_run as "dryRun", error, until,
  started_at as "startedAt", lifted_at as "liftedAt", lifted_by as "liftedBy",
  case when lifted_at is not null then 'lifted'
       when until <= $now then 'expired'
       when lifted_by is not null then 'lifting'
       when dry_run then 'dry-run'
       when error is not null then 'failed'
       else 'active' end as state`;

type Row = Omit<TrafficBanResource, 'startedAt' | 'until' | 'liftedAt'> & {
  startedAt: Date;
  until: Date | null;
  liftedAt: Date | null;
};

const resourceOf = (row: Row): TrafficBanResource => ({
  ...row,
  startedAt: row.startedAt.toISOString(),
  until: row.until?.toISOString() ?? null,
  liftedAt: row.liftedAt?.toISOString() ?? null,
});

/** Returns the ids that are new. An agent changes only its own bans. */
export async function upsertBans(
  tx: Queryable,
  { id, agent }: Pick<TrafficReport, 'id' | 'agent'>,
  bans: readonly TrafficBan[],
): Promise<Set<Uuid7>> {
  const { rows } = await tx.query<{ id: Uuid7; is_new: boolean }>(
    `insert into traffic_ban as b (id, agent, report, service, client, reason, offence, dry_run,
                                   started_at, until, error)
     select distinct on (id) id, $1, $2, service, client, reason, offence, "dryRun", "startedAt",
            until, error
       from jsonb_to_recordset($3) as r (id uuid, service text, client text, reason text,
            offence integer, "dryRun" boolean, "startedAt" timestamptz, until timestamptz, error text)
      order by id
     on conflict (id) do update
        set report = excluded.report, error = excluded.error,
            notified_at = case when (b.error is null) = (excluded.error is null) then b.notified_at end
      where b.agent = excluded.agent and b.report < excluded.report
     returning id, xmax = 0 as is_new`,
    [agent, id, JSON.stringify(bans)],
  );
  return new Set(rows.filter((row) => row.is_new).map((row) => row.id));
}

/** Returns the newly confirmed ids. */
export async function confirmLifts(
  tx: Queryable,
  agent: string,
  ids: readonly Uuid7[],
): Promise<Uuid7[]> {
  const { rows } = await tx.query<{ id: Uuid7 }>(
    `update traffic_ban set lifted_at = $now, lifted_by = coalesce(lifted_by, 'agent:' || agent)
      where agent = $1 and id = any ($2) and lifted_at is null returning id`,
    [agent, ids],
  );
  return rows.map(({ id }) => id);
}

/** False if the ban has ended, or a lift was already requested. */
export async function requestLift(tx: Queryable, id: Uuid7, by: string): Promise<boolean> {
  const { rowCount } = await tx.query(
    `update traffic_ban set lifted_by = $2 where id = $1 and lifted_by is null and ${IS_OPEN}`,
    [id, by],
  );
  return rowCount === 1;
}

export async function selectRequestedLifts(db: Queryable, agent: string): Promise<Uuid7[]> {
  const { rows } = await db.query<{ id: Uuid7 }>(
    `select id from traffic_ban where agent = $1 and lifted_by is not null and ${IS_OPEN} limit $2`,
    [agent, MAX_REPORTED_BANS],
  );
  return rows.map(({ id }) => id);
}

export async function selectTrafficBan(
  db: Queryable,
  id: Uuid7,
): Promise<TrafficBanResource | null> {
  const { rows } = await db.query<Row>(`select ${COLUMNS} from traffic_ban where id = $1`, [id]);
  return rows.map(resourceOf)[0] ?? null;
}

export interface BanFilter {
  readonly service: string | null;
  readonly state: 'open' | 'ended' | null;
  readonly before: Uuid7 | null;
}

/** Newest first. */
export async function selectTrafficBanPage(
  db: Queryable,
  { service, state, before }: BanFilter,
  limit: number,
): Promise<TrafficBanResource[]> {
  const { rows } = await db.query<Row>(
    `select ${COLUMNS} from traffic_ban
      where ($1::text is null or service = $1) and ($3::uuid is null or id < $3)
        and ($2::text is null or ($2 = 'open') = (${IS_OPEN}))
      order by id desc limit $4`,
    [service, state, before, limit],
  );
  return rows.map(resourceOf);
}

/** Marks new bans as notified, and returns their services. */
export async function markNotified(tx: Queryable, at: Date): Promise<Set<string>> {
  const { rows } = await tx.query<{ service: string }>(
    'update traffic_ban set notified_at = $1 where notified_at is null returning service',
    [at],
  );
  return new Set(rows.map(({ service }) => service));
}

/** Newest first. */
export async function selectNotifiedBans(
  db: Queryable,
  since: Date,
): Promise<TrafficBanResource[]> {
  const { rows } = await db.query<Row>(
    `select ${COLUMNS} from traffic_ban where notified_at > $1 order by notified_at desc, id desc`,
    [since],
  );
  return rows.map(resourceOf);
}

export async function pruneTrafficBans(db: Queryable, days: number): Promise<void> {
  await db.query(
    'delete from traffic_ban where least(until, lifted_at) < $settled - make_interval(days => $1)',
    [days],
  );
}

/** Where agents joined from, and where operators signed in or changed something after the entry `since`. */
export async function selectOwnAddresses(
  db: Queryable,
  since: Uuid7,
  limit: number,
): Promise<string[]> {
  const { rows } = await db.query<{ address: string }>(
    `select address from (
       select address, at from audit
        where subject in (select agent from agent_status) and action = 'agent.enrolled'
       union all
       select address, at from audit
        where uid >= $1 and action ~ '^(session[.]begun$|(monitor|incident|silence|traffic_ban)[.])') as own
      where address is not null group by address order by max(at) desc limit $2`,
    [since, limit],
  );
  return rows.map(({ address }) => address);
}

export function hasBansToNotify(db: Queryable): Promise<boolean> {
  return hasRows(
    db,
    `select from traffic_ban where notified_at is null
     union all select from alert where ended_at is null and key like 'anomaly/ban/%'`,
    [],
    { isCacheable: true },
  );
}
