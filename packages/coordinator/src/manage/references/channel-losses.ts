/** What stops when a channel is deleted. `notifying/coverage/` finds the alerts that would reach nobody. */
import type { Channel } from '@trustmonitor/protocol';
import type { Consequences } from '../../platform/runtime/describe-act.ts';
import { listSome } from '../../platform/runtime/text.ts';
import { selectEmailChannels } from '../../platform/store/channels.ts';
import type { Queryable } from '../../platform/store/database.ts';
import type { Reach } from '../../platform/teams/index.ts';
import { selectClaimedPages } from '../../publishing/status-pages/tables/status-pages-table.ts';

/** `reach`: where the caller may read status pages. */
export async function describeChannelDeletion(
  db: Queryable,
  { id, type }: Pick<Channel, 'id' | 'type'>,
  reach: Reach | null,
): Promise<Consequences> {
  const isLastMail =
    type === 'email' && (await selectEmailChannels(db)).every((one) => one.definition.id === id);
  const titles = (await selectClaimedPages(db))
    .filter(({ definition, claim }) => definition.updates?.channel === id && reach?.has(claim))
    .map(({ definition }) => definition.title);
  return [
    'It gets no new alerts.',
    isLastMail && 'It is the last email channel, so invitations are not mailed.',
    titles.length > 0 && `The subscribers of ${listSome(titles)} get no more mail.`,
  ];
}
