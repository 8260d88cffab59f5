/** What pages and reports read of incident groups. An incident that is alone is a group under its own id. */
import type { Uuid7 } from '@trustmonitor/protocol';
import type { Queryable } from '../../../platform/store/database.ts';
import { epochMs } from '../../../platform/store/sql-time.ts';

/** SQL: the key of an incident's group. A group may have the id of an incident that has left it, so they differ in form. */
export const groupKey = (incident: string): string =>
  `coalesce((select 'group ' || own.group_id from incident_group_member own where own.incident = ${incident}), ${incident}::text)`;

/** SQL: an array of these incidents, and of all that share a group with one. */
export const withMembers = (incidents: string): string =>
  `(${incidents} || array(select incident from incident_group_member where group_id in (
      select group_id from incident_group_member where incident = any(${incidents}))))`;

export interface GroupPlace {
  readonly id: Uuid7;
  readonly group: string;
  readonly monitor: string;
  /** The monitor for whose outage it is in the group. */
  readonly dependency: string | null;
  readonly fromMs: number;
  /** Null while it is open. */
  readonly toMs: number | null;
}

/** These incidents, and the other members of their groups that have a status update. */
export async function selectWithUpdated(
  db: Queryable,
  ids: readonly Uuid7[],
): Promise<GroupPlace[]> {
  const { rows } = await db.query<GroupPlace>(
    `select i.id, i.monitor, ${groupKey('i.id')} as "group",
            ${epochMs('i.opened_at')} as "fromMs", ${epochMs('i.resolved_at')} as "toMs",
            case when m.reason = 'dependency' then m.place end as dependency
       from incident i left join incident_group_member m on m.incident = i.id
      where i.id = any($1::uuid[] || array(
              select n.incident from incident_note n where n.is_public and n.incident = any(${withMembers('$1::uuid[]')})))`,
    [ids],
  );
  return rows;
}

/** The members of these incidents' groups, themselves included. */
export async function selectMembers(
  db: Queryable,
  ids: readonly Uuid7[],
): Promise<Pick<GroupPlace, 'id' | 'monitor'>[]> {
  const { rows } = await db.query<Pick<GroupPlace, 'id' | 'monitor'>>(
    `select id, monitor from incident where id = any(${withMembers('$1::uuid[]')})`,
    [ids],
  );
  return rows;
}
