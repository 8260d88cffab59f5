/** Gauges of the stored state, identical on every coordinator. */
import { IS_UNDELIVERED } from '../../recipients/channels/outbox-errors.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { polled } from '../../platform/store/has-rows.ts';

export interface StoredGauges {
  readonly openIncidents: number;
  /** Open warnings by kind. */
  readonly warnings: Readonly<Record<string, number>>;
  /** Pending messages, and the age of the oldest. */
  readonly outboxWaiting: number;
  readonly outboxOldestSeconds: number;
  /** Open notices by topic. */
  readonly notices: Readonly<Record<string, number>>;
  /** Leaves of the log. */
  readonly logSize: number;
  /** The newest checkpoint with enough cosignatures; null before the first. */
  readonly checkpoint: { readonly size: number; readonly ageSeconds: number } | null;
}

export async function selectGauges(db: Queryable): Promise<StoredGauges> {
  const { rows } = await db.query<StoredGauges>(
    `select (select count(*) from incident where resolved_at is null)::float8 as "openIncidents",
            (select coalesce(jsonb_object_agg(kind, count), '{}') from (
               select kind, count(*) from warning where resolved_at is null group by kind) w) as warnings,
            waiting.count::float8 as "outboxWaiting",
            coalesce(extract(epoch from $now - waiting.oldest), 0)::float8 as "outboxOldestSeconds",
            (select coalesce(jsonb_object_agg(topic, count), '{}') from (
               select topic, count(*) from notice where ended_at is null group by topic) n) as notices,
            coalesce((select size from log_state), 0)::float8 as "logSize",
            (select json_build_object('size', size, 'ageSeconds', extract(epoch from $now - created_at))
               from checkpoint where cosigned is not null order by size desc limit 1) as checkpoint
       from (select count(*), min(created_at) as oldest from outbox
              where ${IS_UNDELIVERED}) waiting`,
  );
  return rows[0] as StoredGauges;
}

/** The id that follows the first `limit` watched monitors; none if there are no more. */
export async function selectFirstOmitted(db: Queryable, limit: number): Promise<string[]> {
  const { rows } = await polled(db).query<{ id: string }>(
    `select m.id from (select id, revision from monitor where deleted_at is null order by id collate "C" offset 0) as m
      where (select (definition ->> 'enabled')::boolean from monitor_revision
              where monitor = m.id and revision = m.revision) is not false
      order by m.id collate "C" offset $1 limit 1`,
    [limit],
    { isCacheable: true },
  );
  return rows.map(({ id }) => id);
}
