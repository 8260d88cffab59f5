/** The outages of a composite's members during one of its own. */
import {
  MEMBERS_FINDING,
  isMemberOf,
  type IncidentDetail,
  type Combinable,
} from '@trustmonitor/protocol';
import { COMPOSITE_RULE } from '../../platform/store/check-columns.ts';
import type { Queryable } from '../../platform/store/database.ts';
import type { StoredIncident } from '../../platform/store/incidents.ts';
import { SELECTABLE, type TeamMonitor } from '../../platform/store/selectable-table.ts';
import type { Reach } from '../../platform/teams/index.ts';

/** Those that its votes name, and those of members that failed later. Nothing for another type of monitor. */
export async function loadMemberIncidents(
  db: Queryable,
  { id, summary }: StoredIncident,
  reach: Reach,
): Promise<Pick<IncidentDetail, 'memberIncidents'>> {
  const signed = (summary.explanation?.findings ?? [])
    .filter(({ code }) => code === MEMBERS_FINDING)
    .flatMap(({ values }) => values['incidents'] ?? []);
  if (signed.length === 0) return {};
  const all = await selectOverlapping(db, id, signed, summary.beganAtMs ?? 0);
  const composite = all.find(({ incident }) => incident === id);
  const memberIncidents = all
    .filter((one) => signed.includes(one.incident) || (composite && isMemberOf(composite, one)))
    .filter((one) => reach.has(one))
    .map((one) => ({ id: one.incident, monitor: one.id, monitorName: one.name }));
  return { memberIncidents };
}

/**
 * Itself included. Each has its monitor as it was then, so that a later edit changes nothing. Results from a gap may
 * show that one of `also` had ended before `beganAtMs`.
 */
async function selectOverlapping(
  db: Queryable,
  incident: string,
  also: readonly string[],
  beganAtMs: number,
) {
  const { rows } = await db.query<TeamMonitor & Pick<Combinable, 'rule'> & { incident: string }>(
    `select i.id as incident, ${SELECTABLE}, ${COMPOSITE_RULE} as rule
       from incident own
       join incident i on (i.id = any($2::uuid[]) and coalesce(i.resolved_at, 'infinity') >= $3)
                       or (i.opened_at <= coalesce(own.resolved_at, 'infinity')
                           and own.opened_at <= coalesce(i.resolved_at, 'infinity'))
       join monitor m on m.id = i.monitor
       join lateral (select definition from monitor_revision
                      where monitor = m.id and (revision = 1 or created_at <= greatest(i.opened_at, own.opened_at))
                      order by revision desc limit 1) as r on true
      where own.id = $1 order by i.opened_at`,
    [incident, also, new Date(beganAtMs)],
  );
  return rows;
}
