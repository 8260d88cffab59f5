/** The gaps in who is notified, and the selectors that have stopped matching. */
import { GapResource, PageOf } from '@trustmonitor/protocol';
import { GapList } from '../../../notifying/coverage/gap-list.ts';
import { reachIn } from '../../http/access/teams.ts';
import type { ApiContext, Router } from '../../http/context.ts';
import { endpoints } from '../../http/endpoints.ts';
import { EmptySelectors } from '../../../manage/references/empty-selectors.ts';
import { reachOf } from '../../../platform/teams/index.ts';
import { callerIn } from '../../http/access/auth.ts';

export function gapRoutes(app: Router, { database, clock }: ApiContext): void {
  const gaps = new GapList(database);
  const selectors = new EmptySelectors(database);
  endpoints(app, 'routing').get('/v1/gaps', {
    scope: 'channels:read',
    teams: 'filtered',
    summary: 'List the ways in which an outage would not reach a person within two weeks',
    description: 'Also the selectors that have stopped matching.',
    response: { 200: PageOf(GapResource) },
    handler: async (request) => {
      const reach = reachIn(request);
      const data = await gaps.list({ reach, seesNames: !reach.isLimited }, clock());
      const empty = await selectors.list((scope) => reachOf(callerIn(request), scope), clock());
      return { data: [...data, ...empty], nextCursor: null };
    },
  });
}
