/** Lists and shows agents, and adds the other routes of the fleet. */
import { AgentResource, PageOf, Slug, Strict } from '@trustmonitor/protocol';
import { found } from '../../../platform/runtime/input-errors.ts';
import type { ApiContext, Router } from '../../http/context.ts';
import { endpoints } from '../../http/endpoints.ts';
import { ListQuery, pageOfList } from '../../http/pagination.ts';
import { agentUpgradeRoutes } from './agent-upgrade.ts';
import { drainRoutes } from './drains.ts';
import { regionLocationRoutes } from './region-location.ts';
import { regionRoutes } from './regions.ts';
import { listAgents } from './show.ts';

export function networkRoutes(app: Router, context: ApiContext): void {
  const api = endpoints(app, 'network');
  regionRoutes(app, context);
  regionLocationRoutes(app, context);
  drainRoutes(app, context);
  agentUpgradeRoutes(app, context);
  api.get('/v1/agents', {
    scope: 'agents:read',
    summary: 'List agents',
    querystring: ListQuery,
    response: { 200: PageOf(AgentResource) },
    handler: async ({ query }) => pageOfList(query, await listAgents(context)),
  });
  api.get('/v1/agents/:agent', {
    scope: 'agents:read',
    summary: 'Show an agent',
    params: Strict({ agent: Slug }),
    response: { 200: AgentResource },
    handler: async ({ params: { agent } }) => {
      const match = (await listAgents(context)).find(({ id }) => id === agent);
      return found(match, `agent ${agent}`);
    },
  });
}
