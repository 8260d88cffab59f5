/** Says which status pages a monitors file leaves unreadable, or with more subscribers than their mail login can serve. */
import {
  CHANNEL_KIND,
  STATUS_PAGE_KIND,
  type Channel,
  type StatusPage,
} from '@trustmonitor/protocol';
import { selectMailChannels } from '../../platform/store/channels.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { describeUnreadable } from '../../publishing/status-pages/definitions/scheme.ts';
import { findShortfalls } from '../../publishing/status-pages/subscribers/shortfall.ts';
import { selectClaimedPages } from '../../publishing/status-pages/tables/status-pages-table.ts';
import type { Planned } from './foresee.ts';

export async function foreseePageFaults(db: Queryable, plan: Planned): Promise<string[]> {
  const { reach, may } = plan.run;
  const [pageIds, channelIds] = [plan.listIds(STATUS_PAGE_KIND), plan.listIds(CHANNEL_KIND)];
  if (!may(STATUS_PAGE_KIND.scopes.write) || pageIds.length + channelIds.length === 0) return [];
  const listed = plan.listItems(STATUS_PAGE_KIND) as StatusPage[];
  const others = (await selectClaimedPages(db)).flatMap(({ definition, claim }) => {
    const isConcerned = channelIds.includes(definition.updates?.channel ?? '');
    return isConcerned && reach.has(claim) && !pageIds.includes(definition.id) ? definition : [];
  });
  const stored = (await selectMailChannels(db)).map(({ definition }) => definition);
  const channels = [
    ...(plan.listItems(CHANNEL_KIND) as Channel[]),
    ...stored.filter(({ id }) => !channelIds.includes(id)),
  ];
  const shortfalls = await findShortfalls(db, [...listed, ...others], { channels });
  return [
    ...listed.flatMap((page) => describeUnreadable(page) ?? []),
    ...shortfalls.map(({ detail, advice }) => `${detail}. ${advice}.`),
  ];
}
