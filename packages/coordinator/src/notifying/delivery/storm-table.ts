/** Finds the rest of a storm, which arrives in several messages because one has room for only so many. */
import { SEVERITIES } from '@trustmonitor/alerting';
import type { Queryable } from '../../platform/store/database.ts';
import { ALERT, ALERT_A } from '../../platform/store/alert-state.ts';

/** More alerts than a message of outages holds. */
const STORM_SIZE = 100;
const STORM_MS = 60_000;

/**
 * The keys of the open alerts that belong to one storm with those of `keys`: they are routed to
 * the same channel, come from the same source, opened within a minute, and are no worse. Empty if there
 * are too few for a storm. Incidents have none: only their group says which belong together.
 */
export async function selectStormKeys(
  db: Queryable,
  channel: string,
  keys: readonly string[],
): Promise<string[]> {
  const { rows } = await db.query<{ key: string; isTold: boolean }>(
    `with told as materialized (
       select ${ALERT.source} as source, ${ALERT.kind} as kind,
              min(${ALERT.openedAtMs}) - $4 as from_ms,
              max(${ALERT.openedAtMs}) + $4 as until_ms,
              min(array_position($3::text[], ${ALERT.severity})) as worst
         from alert where key = any($2::text[]) and ${ALERT.kind} <> 'incident' group by 1, 2)
     select a.key, a.key = any($2::text[]) as "isTold"
       from alert a join told
         on ${ALERT_A.source} is not distinct from told.source
        and ${ALERT_A.kind} = told.kind
        and ${ALERT_A.openedAtMs} between told.from_ms and told.until_ms
        and array_position($3::text[], ${ALERT_A.severity}) >= told.worst
      where a.ended_at is null
        and ${ALERT_A.isRoutedTo('$1::text')}`,
    [channel, keys, SEVERITIES, STORM_MS],
  );
  if (rows.length <= STORM_SIZE) return [];
  return rows.flatMap(({ key, isTold }) => (isTold ? [] : key));
}
