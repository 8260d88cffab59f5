/** The newest messages about outages, as the router got them. */
import { SIGNED_TYPE } from '../../platform/store/check-columns.ts';
import type { Queryable } from '../../platform/store/database.ts';
import type { IncidentMessage } from '../../messages/kinds/incident.ts';

interface RecentOutage {
  readonly message: IncidentMessage;
  /** What the router adds to the message's monitor. */
  readonly place: Pick<IncidentMessage['monitor'], 'group' | 'labels' | 'type'>;
}

/** Openings and resolutions, newest first. `among`: the monitors that may be named, or null for all. */
export async function selectRecentOutages(
  db: Queryable,
  among: readonly string[] | null,
): Promise<RecentOutage[]> {
  const { rows } = await db.query<RecentOutage>(
    `select message, jsonb_strip_nulls(jsonb_build_object(
              'group', facts -> 'monitor' -> 'group', 'labels', facts -> 'monitor' -> 'labels',
              'type', (select ${SIGNED_TYPE}
                         from monitor m join monitor_revision r on r.monitor = m.id and r.revision = m.revision
                        where m.id = message -> 'monitor' ->> 'id'))) as place
       from (select id, facts, message from alert_event order by id desc limit 2000) as recent
      where message ->> 'type' in ('incident.opened', 'incident.resolved')
        and ($1::text[] is null or message -> 'monitor' ->> 'id' = any($1::text[]))
      order by id desc limit 100`,
    [among],
  );
  return rows;
}
