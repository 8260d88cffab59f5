/** Warnings, and the monitors that see them. */
import type { Severity } from '@trustmonitor/alerting';
import {
  markUnsafe,
  type InboundDetails,
  type Monitor,
  type Uuid7,
  type WarningResource,
} from '@trustmonitor/protocol';
import { writeAckQuery } from '../../platform/store/acknowledgement.ts';
import type { Queryable } from '../../platform/store/database.ts';
import type { Onset } from './kind.ts';
import { ALERT_A } from '../../platform/store/alert-state.ts';

export interface StoredWarning {
  readonly id: Uuid7;
  readonly kind: string;
  readonly subject: string;
  readonly isShared: boolean;
  /** Those of its first monitor. Only monitors with the same teams join it. */
  readonly teams: readonly string[];
  readonly alertKey: string;
  readonly severity: Severity;
  readonly stage: number;
  readonly summary: string;
  readonly reason: string;
  readonly advice: string | null;
  readonly regions: readonly string[];
  /** Stored only in its alert. */
  readonly onset?: Onset;
  readonly openedAt: Date;
  readonly resolvedAt: Date | null;
  readonly resolution: string | null;
  readonly acknowledged: WarningResource['acknowledged'];
  /** For the alert of a source, which no monitor sees. */
  readonly inbound: StoredInbound | null;
  /** For a burn rate alert: its SLO, and the monitors of that. */
  readonly slo?: string | null;
  readonly sloMonitors?: readonly string[] | null;
}

interface StoredInbound extends InboundDetails {
  /** By the sender's clock. */
  readonly startsAtMs: number | null;
  /** When it was last sent. */
  readonly firedAtMs: number;
  /** It pages whatever its severity. */
  readonly isUrgent?: true;
  /** It is about the source itself. */
  readonly isMeta?: true;
}

export type InboundWarning = StoredWarning & { readonly inbound: StoredInbound };

export const isFromSource = <T extends StoredWarning>(warning: T): warning is T & InboundWarning =>
  warning.inbound !== null;

const COLUMNS = `
  w.id, w.kind, w.subject, w.is_shared as "isShared", w.alert_key as "alertKey", w.severity, w.stage,
  w.summary, w.reason, w.advice, w.regions, w.opened_at as "openedAt", w.resolved_at as "resolvedAt",
  w.resolution, w.inbound, w.teams, w.slo, w.slo_monitors as "sloMonitors",
  case when w.acknowledged is null then null -- Spares a storm the look-up.
       when w.resolved_at is null
       then (select (message -> 'acknowledged') - 'name' from (${writeAckQuery({ key: 'w.alert_key' })}) held)
       when coalesce((w.acknowledged ->> 'until')::timestamptz, 'infinity') > w.resolved_at
       then w.acknowledged end as acknowledged`;

export async function upsertWarnings(tx: Queryable, warnings: readonly StoredWarning[]) {
  if (warnings.length === 0) return;
  await tx.query(
    `insert into warning (id, kind, subject, is_shared, alert_key, severity, opened_at, stage, summary,
                          reason, advice, regions, resolved_at, resolution, acknowledged, teams, inbound,
                          slo, slo_monitors)
     select * from jsonb_to_recordset($1::jsonb) as given (
              id uuid, kind text, subject text, "isShared" boolean, "alertKey" text, severity text,
              "openedAt" timestamptz, stage integer, summary text, reason text, advice text, regions text[],
              "resolvedAt" timestamptz, resolution text, acknowledged jsonb, teams text[], inbound jsonb,
              slo text, "sloMonitors" text[])
     on conflict (id) do update
       set severity = excluded.severity, stage = excluded.stage, summary = excluded.summary,
           reason = excluded.reason, advice = excluded.advice, regions = excluded.regions,
           resolved_at = excluded.resolved_at, resolution = excluded.resolution,
           acknowledged = excluded.acknowledged, teams = excluded.teams, inbound = excluded.inbound,
           slo_monitors = excluded.slo_monitors`,
    [
      JSON.stringify(warnings, (_, one: unknown) =>
        typeof one === 'string' ? markUnsafe(one) : one,
      ),
    ],
  );
}

/** By subject. The limit keeps the planner on the index while a storm outdates its statistics. */
export async function selectOpenInbound(db: Queryable, subjects: readonly string[]) {
  const { rows } = await db.query<InboundWarning>(
    `select ${COLUMNS} from unnest($1::text[]) as given (subject),
            lateral (select * from warning
                      where kind = 'inbound' and subject = given.subject and resolved_at is null
                      order by teams limit 1) w`,
    [subjects],
  );
  return new Map(rows.map((row) => [row.subject, row]));
}

/** A source's open alerts that were last sent before that time. */
export async function selectInboundOf(db: Queryable, source: string, beforeMs = Infinity) {
  const { rows } = await db.query<InboundWarning>(
    `select ${COLUMNS} from warning w
      where inbound is not null and resolved_at is null and inbound ->> 'source' = $1
        and (inbound ->> 'firedAtMs')::float8 < $2`,
    [source, beforeMs],
  );
  return rows;
}

/** By alert key. */
export async function selectOpenBurns(db: Queryable): Promise<Map<string, StoredWarning>> {
  const { rows } = await db.query<StoredWarning>(
    `select ${COLUMNS} from warning w where kind = 'burn' and resolved_at is null`,
  );
  return new Map(rows.map((row) => [row.alertKey, row]));
}

export async function updateWarningAcks(
  tx: Queryable,
  all: readonly { readonly id: Uuid7; readonly ack: StoredWarning['acknowledged'] }[],
): Promise<void> {
  await tx.query(
    `update warning w set acknowledged = given.ack - 'name'
       from unnest($1::uuid[], $2::jsonb[]) as given (id, ack) where w.id = given.id`,
    [all.map(({ id }) => id), all.map(({ ack }) => ack && JSON.stringify(ack))],
  );
}

/** Take these before the lock `warnings`, so that monitors' warnings never wait for a storm. */
export async function lockSourcesOf(tx: Queryable, ids: readonly Uuid7[]): Promise<void> {
  await tx.query(
    `select from source
      where id in (select inbound ->> 'source' from warning where id = any($1::uuid[]))
      order by id for update`,
    [ids],
  );
}

/** The one that the monitor sees already, or else that of its teams. */
export async function selectOpenWarning(
  tx: Queryable,
  { kind, subject, teams }: Pick<StoredWarning, 'kind' | 'subject' | 'teams'>,
  monitor: string,
): Promise<StoredWarning | null> {
  const { rows } = await tx.query<StoredWarning>(
    `select ${COLUMNS} from warning w
       left join warning_monitor s on s.warning = w.id and s.monitor = $4 and s.is_seen
      where kind = $1 and subject = $2 and resolved_at is null and (w.teams = $3 or s.is_seen)
      order by s.is_seen nulls last limit 1`,
    [kind, subject, teams, monitor],
  );
  return rows[0] ?? null;
}

/** The open warnings that these monitors see, once for each monitor. */
export async function selectSeenWarnings(
  db: Queryable,
  monitors: readonly string[],
): Promise<(StoredWarning & { readonly monitor: string })[]> {
  const { rows } = await db.query<StoredWarning & { monitor: string }>(
    `select ${COLUMNS}, s.monitor from warning_monitor s join warning w on w.id = s.warning
      where s.monitor = any($1::text[]) and s.is_seen`,
    [monitors],
  );
  return rows;
}

export async function upsertSighting(
  tx: Queryable,
  warning: Uuid7,
  monitor: string,
  isSeen: boolean,
): Promise<void> {
  await tx.query(
    `insert into warning_monitor (warning, monitor, is_seen) values ($1, $2, $3)
     on conflict (warning, monitor) do update set is_seen = $3, revision = 0`,
    [warning, monitor, isSeen],
  );
}

export async function hasWarning(tx: Queryable, id: Uuid7): Promise<boolean> {
  const { rowCount } = await tx.query('select from warning where id = $1', [id]);
  return rowCount === 1;
}

export async function isStillSeen(tx: Queryable, warning: Uuid7): Promise<boolean> {
  const { rowCount } = await tx.query(
    'select from warning_monitor where warning = $1 and is_seen limit 1',
    [warning],
  );
  return rowCount === 1;
}

export interface UnreviewedSighting {
  readonly warning: Uuid7;
  readonly kind: string;
  readonly definition: Monitor;
  readonly revision: number;
  readonly isDeleted: boolean;
}

/** Sightings that are new, or whose monitors have changed since they were reviewed. */
export async function selectUnreviewed(
  db: Queryable,
  limit: number,
): Promise<UnreviewedSighting[]> {
  const { rows } = await db.query<UnreviewedSighting>(
    `select s.warning, w.kind, r.definition, now.revision, m.deleted_at is not null as "isDeleted"
       from warning_monitor s
       join warning w on w.id = s.warning
       join monitor m on m.id = s.monitor
       join monitor_revision r on r.monitor = m.id and r.revision = m.revision,
            lateral (select case when m.deleted_at is null then m.revision else -1 end) now (revision)
      where s.is_seen and s.revision <> now.revision
      limit $1`,
    [limit],
    { isCacheable: true },
  );
  return rows;
}

export async function markReviewed(
  tx: Queryable,
  { warning, definition, revision }: UnreviewedSighting,
): Promise<void> {
  await tx.query('update warning_monitor set revision = $3 where warning = $1 and monitor = $2', [
    warning,
    definition.id,
    revision,
  ]);
}

export type ListedWarning = StoredWarning &
  Pick<WarningResource, 'monitors' | 'monitorCount'> & {
    /** Whether monitors outside `among` have had it too. */
    readonly concernsOthers: boolean;
  };

export interface WarningFilter {
  /** The monitors that the caller may see. Default: all. */
  readonly among?: readonly string[] | null;
  /** With `among`: the teams whose sources' alerts the caller may see. */
  readonly teams?: readonly { readonly id: string }[] | null;
  readonly id?: Uuid7 | readonly Uuid7[];
  readonly source?: string;
  readonly slo?: string;
  readonly state?: WarningResource['state'];
  readonly severity?: readonly WarningResource['severity'][];
  readonly kind?: string;
  readonly monitor?: string;
  /** The last id of the previous page. */
  readonly before?: string | null;
}

/** An outage burns the budgets of all its monitors, and those alerts are held. They would bury it in a list. */
const IS_LISTED = `(w.slo is null or w.resolved_at is not null or exists (
  select from alert a where a.key = w.alert_key and a.ended_at is null
     and (${ALERT_A.hasFiringReceiver} or ${ALERT_A.hasNoReceiver})))`;

/** Newest first. */
export async function selectWarningPage(
  db: Queryable,
  { id, state, kind, monitor, before, among, teams, source, severity, slo }: WarningFilter,
  limit: number,
): Promise<ListedWarning[]> {
  const { rows } = await db.query<ListedWarning>(
    `select ${COLUMNS}, coalesce(seen.ids[1:100], '{}') as monitors,
            coalesce(cardinality(seen.ids), 0) as "monitorCount",
            $7::text[] is not null and exists (select from warning_monitor
                     where warning = w.id and monitor <> all($7)) as "concernsOthers"
       from warning w,
            lateral (select coalesce(array_agg(monitor order by monitor),
                              case when $7::text[] is null or w.slo_monitors <@ $7 then w.slo_monitors end) as ids
                       from warning_monitor
                      where warning = w.id and (is_seen or w.resolved_at is not null)
                        and ($7::text[] is null or monitor = any($7))) seen
      where ($1::uuid[] is null or w.id = any($1))
        and ($7::text[] is null or (seen.ids is not null and ($4::text is null or $4 = any($7)))
             or (w.inbound is not null and w.teams && $8::text[]))
        and ($1::uuid[] is not null or ${IS_LISTED})
        and ($11::text is null or w.slo = $11)
        and ($9::text is null or w.inbound ->> 'source' = $9)
        and ($2::text is null or (w.resolved_at is null) = ($2 = 'open'))
        and ($10::text[] is null or w.severity = any($10))
        and ($3::text is null or w.kind = $3)
        and ($4::text is null or $4 = any(w.slo_monitors)
                              or w.id in (select warning from warning_monitor
                                           where monitor = $4 and (is_seen or w.resolved_at is not null)))
        and ($5::uuid is null or w.id < $5)
      order by w.id desc limit $6`,
    [
      id && [id].flat(),
      state,
      kind,
      monitor,
      before,
      limit,
      among,
      teams?.map((team) => team.id),
      source,
      severity,
      slo,
    ],
  );
  return rows;
}

export interface WarningsSince {
  readonly total: number;
  /** Those that are still open come first. */
  readonly some: readonly {
    readonly id: Uuid7;
    readonly summary: string;
    readonly isOpen: boolean;
  }[];
}

/** The warnings that were open at any time since `from`, without burn rate alerts. */
export async function selectWarningsSince(
  db: Queryable,
  from: Date,
  limit: number,
): Promise<WarningsSince> {
  const { rows } = await db.query<WarningsSince['some'][number] & { total: number }>(
    `select id, summary, resolved_at is null as "isOpen", (count(*) over ())::int as total
       from warning where slo is null and (resolved_at is null or resolved_at > $1)
      order by 3 desc, id desc limit $2`,
    [from, limit],
  );
  return { total: rows[0]?.total ?? 0, some: rows };
}

/** Deletes warnings that were resolved more than `days` ago, and what was kept of deleted monitors. */
export async function pruneWarnings(db: Queryable, days: number): Promise<void> {
  await db.query(
    `with forgotten as (delete from warning_memory k using monitor m
                         where m.id = k.monitor and m.deleted_at is not null)
     delete from warning where resolved_at < $settled - make_interval(days => $1)`,
    [days],
  );
}
