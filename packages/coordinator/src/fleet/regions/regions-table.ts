/** What a change of a region reads and deletes. */
import { IS_PROBED } from '../../platform/store/check-columns.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { TEAMS } from '../../platform/store/selectable-table.ts';
import type { AlikeMonitors } from './effects.ts';

/** All monitors that agents check, including paused ones. */
export async function selectAlikeMonitors(db: Queryable): Promise<AlikeMonitors[]> {
  const { rows } = await db.query<AlikeMonitors>(
    `select coalesce(r.regions, r.definition -> 'regions') as regions, r.definition -> 'policy' ->> 'quorum' as quorum,
            coalesce(s.state -> 'outside' -> 'regions', '[]') as outside, ${TEAMS},
            (r.definition ->> 'enabled')::boolean as enabled, array_agg(m.id) as ids
       from monitor m
       join monitor_revision r on r.monitor = m.id and r.revision = m.revision
       left join monitor_state s on s.monitor = m.id
      where m.deleted_at is null and ${IS_PROBED}
      group by 1, 2, 3, 4, 5 order by min(m.id)`,
  );
  return rows;
}

/** So that it raises no more notices, and a later region of its name inherits nothing. */
export async function forgetRegion(tx: Queryable, region: string): Promise<void> {
  await tx.query(
    `with drains as (delete from drain where kind = 'region' and name = $1),
          quarantines as (delete from quarantine where region = $1),
          tokens as (delete from join_token where region = $1),
          locations as (delete from region_location where region = $1),
          names as (delete from region_name where region = $1)
     delete from agent_status where region = $1`,
    [region],
  );
}
