/** The alert routing tree. */
import {
  EscalationResource,
  PageOf,
  Routing,
  RoutingInput,
  RoutingPreview,
  RoutingPreviewInput,
  RoutingResource,
  TrustMonitorError,
  writtenRouting,
} from '@trustmonitor/protocol';
import type { FastifyReply, FastifyRequest } from 'fastify';
import { calleesIn } from '../../../alerting/on-call/callees.ts';
import { digestOfState } from '../../../platform/runtime/state-digest.ts';
import { selectRouting } from '../../../alerting/messages/alerts-table.ts';
import type { ApiContext, Router } from '../../http/context.ts';
import { endpoints } from '../../http/endpoints.ts';
import { PreconditionHeaders, requireUnchanged, etagOfDigest } from '../../http/preconditions.ts';
import { releaseOf } from '../../http/released/clients.ts';
import { acceptEitherForm } from '../../http/written.ts';
import { reachIn } from '../../http/access/teams.ts';
import { listEscalations } from '../../../alerting/routing/escalations.ts';
import { previewRouting } from '../../../alerting/preview/preview-routing.ts';
import { replaceRouting } from '../../../alerting/routing/replace-routing.ts';

export function routingRoutes(app: Router, { database, clock }: ApiContext): void {
  const api = endpoints(app, 'routing');
  api.get('/v1/routing', {
    scope: 'channels:read',
    summary: 'Show alert routing; empty: every channel gets every alert',
    response: { 200: RoutingResource },
    handler: async (request, reply) => {
      const routing: Routing = (await selectRouting(database)) ?? {};
      requireReadable(request, routing);
      return sendRouting(reply, routing);
    },
  });

  api.put('/v1/routing', {
    scope: 'channels:write',
    summary: 'Replace alert routing',
    headers: PreconditionHeaders,
    body: RoutingInput,
    response: { 200: RoutingResource },
    preValidation: acceptEitherForm(Routing, writtenRouting, () => selectRouting(database)),
    handler: async ({ body, actor, headers }, reply) => {
      const routing = await replaceRouting(database, body, actor, (stored) =>
        requireUnchanged(headers, etagOf(stored), 'the routing'),
      );
      return sendRouting(reply, routing);
    },
  });

  api.post('/v1/routing/preview', {
    scope: 'channels:read',
    teams: 'filtered',
    summary: 'Show who would be notified of an alert now, by the stored rules or by others',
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

/** Leaving the names out would export a file that, once applied, no longer notifies those people. */
function requireReadable(request: FastifyRequest, routing: Routing): void {
  const release = releaseOf(request);
  const [named] = calleesIn(routing);
  if (release === null || named === undefined) return;
  const message = `the routing names ${named.name}, which trustmonitor ${release} cannot read`;
  throw new TrustMonitorError('input.invalid', message, {
    hint: 'Upgrade the command line, or export without --notifications.',
  });
}

function sendRouting(reply: FastifyReply, routing: Routing): RoutingResource {
  reply.header('etag', etagOf(routing));
  return { ...routing, spec: writtenRouting(routing) };
}

const etagOf = (routing: Routing): string => etagOfDigest(digestOfState(routing));
