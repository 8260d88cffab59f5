/** The members of an incident's group that may explain it, and stored explanations. */
import type { Neighbour } from '@trustmonitor/alerting';
import type { Uuid7 } from '@trustmonitor/protocol';
import type { Queryable } from '../../platform/store/database.ts';
import type { Explanation } from '../../platform/store/incidents.ts';
import { epochMs } from '../../platform/store/sql-time.ts';

export interface GroupNeighbour extends Neighbour {
  readonly monitor: string;
}

/** In a total outage, the oldest are a sufficient sample. */
const MAX_ROWS = 200;

/** Its dependency, or those that the group has for the same address. */
export async function selectNeighbours(db: Queryable, incident: Uuid7): Promise<GroupNeighbour[]> {
  const { rows } = await db.query<GroupNeighbour>(
    `select i.monitor, s."monitorName" as name, s.reason, near.shares, near.place,
            coalesce((s.explanation ->> 'failedAtMs')::float8, ${epochMs('i.opened_at')}) as "failedAtMs"
       from (select other.incident, link.reason as shares, case when link.reason = 'address' then link.place end as place
               from incident_group_member own
               join incident_group_member other on other.group_id = own.group_id and other.incident <> own.incident
               join incident i on i.id = other.incident
               -- The cause has no reason of its own: each member says what it shares with it.
               join incident_group_member link
                 on link.incident = case when own.reason = 'cause' then other.incident else own.incident end
              where own.incident = $1
                and (own.reason = 'dependency' and own.place = i.monitor
                     or link.reason = 'address' and (other.reason = 'cause' or other.place = link.place))
              order by other.incident limit $2) as near
       join incident i on i.id = near.incident,
       -- Each operator on a summary would decompress it again.
       jsonb_to_record(i.summary) as s ("monitorName" text, reason text, explanation jsonb)
      order by i.id`,
    [incident, MAX_ROWS],
  );
  return rows;
}

/** By incident. Omits those without one. */
export async function selectExplanations(
  db: Queryable,
  incidents: readonly Uuid7[],
): Promise<Map<string, Explanation>> {
  if (incidents.length === 0) return new Map();
  const { rows } = await db.query<{ id: string; explanation: Explanation }>(
    `select id, summary -> 'explanation' as explanation from incident
      where id = any($1::uuid[]) and summary ? 'explanation'`,
    [incidents],
  );
  return new Map(rows.map(({ id, explanation }) => [id, explanation]));
}
