/** A composite's members, and their states. */
import {
  CompositeMembers,
  Slug,
  Strict,
  countThreshold,
  tallyMembers,
} from '@trustmonitor/protocol';
import { requireMonitor } from '../../../manage/monitors/change.ts';
import { CompositeReader } from '../../../platform/store/composites.ts';
import { ofMonitor, reachIn } from '../../http/access/teams.ts';
import type { ApiContext, Router } from '../../http/context.ts';
import { endpoints } from '../../http/endpoints.ts';

export function memberRoutes(app: Router, { database, clock }: ApiContext): void {
  const reader = new CompositeReader();
  endpoints(app, 'monitors').get('/v1/monitors/:id/members', {
    scope: 'monitors:read',
    teams: ofMonitor,
    summary: 'List the members of a composite monitor, with their states',
    params: Strict({ id: Slug }),
    response: { 200: CompositeMembers },
    handler: async (request) => {
      await requireMonitor(database, request.params.id);
      const [composite] = await reader.read(database, [request.params.id], clock());
      if (composite === undefined)
        return { summary: 'it is not a composite monitor', threshold: 0, data: [] };
      const { rule, members } = composite;
      const reach = reachIn(request);
      return {
        summary: tallyMembers(rule, members).summary,
        threshold: countThreshold(rule, members.length),
        data: members
          .filter((member) => reach.has(member))
          .map(({ id, name, state, openIncident }) => ({ id, name, state, openIncident })),
      };
    },
  });
}
