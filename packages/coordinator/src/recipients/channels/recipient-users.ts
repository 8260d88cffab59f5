/** What names a channel or a rotation, and so keeps it from being deleted. */
import { ROUTING_KIND, channelsOf } from '@trustmonitor/protocol';
import { selectChannelUsers } from '../../platform/store/channels.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { selectRouting } from '../../messages/routing-table.ts';

/** Also paused monitors and rules that match nothing today, which no forecast would find. The routing comes first. */
export async function listUsers(db: Queryable, ...names: readonly string[]) {
  const routed = channelsOf((await selectRouting(db)) ?? {});
  const users: { kind: string; id: string }[] = routed.some(({ channel }) =>
    names.includes(channel),
  )
    ? [{ kind: ROUTING_KIND.name, id: ROUTING_KIND.name }]
    : [];
  for (const name of names) users.push(...(await selectChannelUsers(db, name)));
  return users;
}
