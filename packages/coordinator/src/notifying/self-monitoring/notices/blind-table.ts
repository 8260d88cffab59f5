/** The monitors whose outages would go unnoticed. */
import type { Selectable } from '@trustmonitor/protocol';
import type { Queryable } from '../../../platform/store/database.ts';
import { SELECTABLE } from '../../../platform/store/selectable-table.ts';
import { LAST_ROUNDS } from '../../../platform/store/signs-of-life.ts';
import { epochMs } from '../../../platform/store/sql-time.ts';
import { OUR_FAULT } from './unknown-reason.ts';

/** The warning of a new monitor whose agents are silent pages nobody, so a notice must still do that. */
const AWAITS_NOTICE = `(u.announced is null or (u.announced = 'quietly' and u.cause is not distinct from '${OUR_FAULT}'))`;

export interface BlindMonitor extends Selectable {
  /** When its first missing verdict was due. */
  readonly dueAtMs: number;
  readonly intervalMs: number;
  /** Its rounds run, and no notice of unknown monitors counts it. Only a lost site can stand for it. */
  readonly isApart: boolean;
  readonly regions: readonly string[];
  readonly quorum: string;
}

/** Those without a round or a verdict since `dueBeforeMs`, unless they page by a warning of their own. */
export async function selectBlind(db: Queryable, dueBeforeMs: number): Promise<BlindMonitor[]> {
  const { rows } = await db.query<BlindMonitor>(
    `with watched as materialized (
       select ${SELECTABLE}, (r.definition ->> 'intervalMs')::float8 as "intervalMs",
              coalesce(r.regions, r.definition -> 'regions', '[]') as regions,
              r.definition -> 'policy' ->> 'quorum' as quorum,
              greatest(${epochMs('greatest(s.last_round_at, r.created_at)')}, (s.state ->> 'pausedUntil')::float8)
                + (r.definition ->> 'intervalMs')::float8 as round_due,
              case when ${AWAITS_NOTICE} or u.announced = 'together' or u.cause = 'members_unknown' then
                least((s.state -> 'unknown' ->> 'since')::float8, ${epochMs('u.seen_at')}) end as verdict_due,
              u.announced, ${AWAITS_NOTICE} as awaits_notice
         from monitor m full join ${LAST_ROUNDS} as s on s.monitor = m.id
         left join monitor_revision r on r.monitor = m.id and r.revision = m.revision
         left join unknown_monitor u on u.monitor = m.id
        where m.deleted_at is null and (r.definition ->> 'enabled')::boolean is not false)
     select id, name, "group", labels, teams, "intervalMs", regions, quorum,
            least(round_due, verdict_due) as "dueAtMs", round_due > $1 and awaits_notice as "isApart"
       from watched
      where least(round_due, verdict_due) <= $1 and announced is distinct from 'named' order by id`,
    [dueBeforeMs],
  );
  return rows;
}
