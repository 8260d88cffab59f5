/** Finds the incidents that a page stands for besides those that it names. */
import type { Queryable } from '../../platform/store/database.ts';

/** The latest events of the other open members of these alerts' groups that are routed to the channel. */
export async function selectPeerEvents(
  db: Queryable,
  channel: string,
  keys: readonly string[],
): Promise<number[]> {
  const { rows } = await db.query<{ event: string }>(
    `select a.state ->> 'newest' as event
       from incident_group_member g join alert a on a.key = g.incident::text
      where g.group_id in (select (state #>> '{member,group}')::uuid from alert where key = any($2::text[]))
        and a.key <> all($2::text[]) and a.state -> 'over' = 'null'
        and a.state -> 'tracks' @> jsonb_build_array(jsonb_build_object('channel', $1::text))`,
    [channel, keys],
  );
  return rows.map(({ event }) => Number(event));
}
