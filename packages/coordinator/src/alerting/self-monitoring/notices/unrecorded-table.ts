/** Outages that were notified before they could be recorded. */
import type { Queryable } from '../../../platform/store/database.ts';
import type { FiringNotice } from './notices.ts';

/**
 * Those of the `open` notices whose outage may last: only a later round in which the monitor is not
 * down ends one, and only without an open incident. A recovery must not mean that we can write again.
 */
export async function findLastingOutages(
  db: Queryable,
  open: readonly FiringNotice[],
): Promise<FiringNotice[]> {
  const outages = open.filter(({ topic }) => topic === 'outage.unrecorded');
  if (outages.length === 0) return [];
  const { rows } = await db.query<{ id: string }>(
    `select m.id from unnest($1::text[], $2::timestamptz[]) as outage (monitor, since)
       join monitor m on m.id = outage.monitor and m.deleted_at is null
       join monitor_revision r on r.monitor = m.id and r.revision = m.revision
       left join lateral (
         (select id, verdict, opened_at from round where monitor = m.id order by id desc limit 1)
         union all
         select steady_round, 'up', uuid7_time(steady_round) from monitor_state
          where monitor = m.id and steady_round is not null
         order by id desc limit 1) as last on true
      where (r.definition ->> 'enabled')::boolean
        and (last.opened_at is null or last.opened_at <= outage.since
             or last.verdict in ('down', 'unknown')
             or exists (select from incident where monitor = m.id and resolved_at is null))`,
    [outages.map(({ subject }) => subject), outages.map(({ sinceMs }) => new Date(sinceMs))],
  );
  const lasting = new Set(rows.map(({ id }) => id));
  return outages.filter(({ subject }) => lasting.has(subject));
}
