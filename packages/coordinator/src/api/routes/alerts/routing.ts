/** The alert routing tree. */
import {
  EscalationResource,
  PageOf,
  Routing,
  RoutingPreview,
  RoutingPreviewInput,
  writtenRouting,
  ROUTING_KIND,
} from '@trustmonitor/protocol';
import type { ApiContext, Router } from '../../http/context.ts';
import { endpoints } from '../../http/endpoints.ts';
import { reachIn } from '../../http/access/teams.ts';
import { listEscalations } from '../../../notifying/routing/escalations.ts';
import { previewRouting } from '../../../notifying/preview/preview-routing.ts';
import { ResourceRoutes } from '../../http/resources/routes.ts';
import { ROUTING } from '../../../notifying/routing/routing.ts';

export function routingRoutes(app: Router, context: ApiContext): void {
  const { database, clock } = context;
  const api = endpoints(app, 'routing');
  new ResourceRoutes(api, context, {
    kind: ROUTING_KIND,
    storage: ROUTING,
    show: ({ definition }) => ({ ...definition, spec: writtenRouting(definition) }),
    complete: Routing,
    notes: { write: 'With an empty routing, every channel gets every alert.' },
  })
    .addGet()
    .addWrites();

  api.post('/v1/routing/preview', {
    scope: 'channels:read',
    teams: 'filtered',
    summary:
      'Show who would be notified of an alert now or at another time, by the stored rules or by others',
    body: RoutingPreviewInput,
    response: { 200: RoutingPreview },
    handler: (request) => previewRouting(database, request.body, reachIn(request), clock()),
  });

  api.get('/v1/escalations', {
    scope: 'channels:read',
    teams: 'filtered',
    summary: 'List the named escalations among the routing rules, which a monitor can choose',
    response: { 200: PageOf(EscalationResource) },
    handler: async (request) => ({
      data: await listEscalations(database, reachIn(request)),
      nextCursor: null,
    }),
  });
}
