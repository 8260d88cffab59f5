/** Status updates of measured and declared incidents. */
import {
  PostmortemDraft,
  StatusUpdate,
  StatusUpdateCorrection,
  StatusUpdateInput,
  StatusUpdateList,
  StatusUpdatePreview,
  StatusUpdatePreviewInput,
  Strict,
  Uuid7,
} from '@trustmonitor/protocol';
import type { FastifyRequest } from 'fastify';
import Type from 'typebox';
import { selectMembers } from '../../../publishing/status-pages/tables/groups-table.ts';
import { outOfReach, reachIn } from '../../http/access/teams.ts';
import type { Queryable } from '../../../platform/store/database.ts';
import { selectIncident } from '../../../platform/store/incidents.ts';
import type { ApiContext, Router } from '../../http/context.ts';
import { endpoints, type Endpoints } from '../../http/endpoints.ts';
import { renderMarkdown } from '../../../publishing/status-pages/render/markdown.ts';
import {
  correctUpdate,
  postUpdate,
  withdrawUpdate,
} from '../../../publishing/status-pages/updates/post.ts';
import { draftPostmortem } from '../../../publishing/status-pages/postmortem.ts';
import {
  selectUpdate,
  selectUpdates,
} from '../../../publishing/status-pages/tables/updates-table.ts';
import { hasPage } from '../../../publishing/status-pages/definitions/teams.ts';
import { selectDeclared } from '../../../publishing/status-pages/tables/declared-table.ts';
import { describeAct } from '../../../platform/runtime/describe-act.ts';

const OfIncident = Strict({ incident: Uuid7 });
const ListQuery = Strict({
  ...OfIncident.properties,
  group: Type.Optional(
    Type.Boolean({ description: 'Also those of the other incidents in its group.' }),
  ),
});

export function updateRoutes(app: Router, context: ApiContext): void {
  const { database, clock } = context;
  const api = endpoints(app, 'status pages');

  api.get('/v1/status-updates', {
    scope: 'incidents:read',
    teams: 'filtered',
    summary: 'List the status updates of a measured or declared incident, oldest first',
    querystring: ListQuery,
    response: { 200: StatusUpdateList },
    handler: async (request) => {
      const { incident, group } = request.query;
      await requireReach(request, database, incident);
      const members = group === true ? await selectMembers(database, [incident]) : [];
      const own = await reachIn(request).among(
        database,
        members.map(({ monitor }) => monitor),
      );
      const others = members.filter(({ monitor }) => own.has(monitor)).map(({ id }) => id);
      return { updates: await selectUpdates(database, [incident, ...others]) };
    },
  });

  api.get('/v1/status-updates/postmortem-draft', {
    scope: 'incidents:read',
    teams: 'filtered',
    summary: 'Draft a post-mortem from the public timeline of an incident',
    querystring: OfIncident,
    response: { 200: PostmortemDraft },
    handler: async (request) => {
      await requireReach(request, database, request.query.incident);
      return {
        text: await draftPostmortem(database, request.query.incident, reachIn(request), clock()),
      };
    },
  });

  api.post('/v1/status-updates/preview', {
    scope: 'incidents:read',
    teams: 'shared',
    summary: 'Render the Markdown of a status update, without posting it',
    body: StatusUpdatePreviewInput,
    response: { 200: StatusUpdatePreview },
    handler: ({ body }) => ({ html: renderMarkdown(body.text).text }),
  });

  writeRoutes(api, context);
}

function writeRoutes(api: Endpoints, context: ApiContext): void {
  const { database } = context;
  const requireUpdate = async (request: Pick<FastifyRequest, 'token'>, id: Uuid7): Promise<void> =>
    requireReach(request, database, (await selectUpdate(database, id))?.incident ?? id, id);

  api.post('/v1/status-updates', {
    scope: 'incidents:write',
    teams: 'filtered',
    summary: 'Post a status update or a post-mortem, which status pages show without its author',
    body: StatusUpdateInput,
    response: { 201: StatusUpdate },
    handler: async (request, reply) => {
      await requireReach(request, database, request.body.incident);
      return reply.status(201).send(await postUpdate(context, request.body, request.actor));
    },
  });

  api.patch('/v1/status-updates/:id', {
    scope: 'incidents:write',
    teams: 'filtered',
    summary: 'Correct a status update; pages show the edit, and subscribers are not notified again',
    params: Strict({ id: Uuid7 }),
    body: StatusUpdateCorrection,
    response: { 200: StatusUpdate },
    handler: async (request) => {
      const { params, body, actor } = request;
      await requireUpdate(request, params.id);
      return correctUpdate(context, params.id, body, actor);
    },
  });

  api.delete('/v1/status-updates/:id', {
    scope: 'incidents:write',
    teams: 'filtered',
    summary:
      'Withdraw a status update from pages and feeds; messages that were sent cannot be recalled',
    params: Strict({ id: Uuid7 }),
    review: () =>
      describeAct('Withdraw', 'update', null, [
        'It leaves status pages and feeds. Messages that were sent cannot be recalled.',
      ]),
    handler: async (request) => {
      await requireUpdate(request, request.params.id);
      await withdrawUpdate(context, request.params.id, request.actor);
    },
  });
}

/** A measured incident goes with its monitor, and a declared one with its page. `asked` is the id that the caller gave. */
export async function requireReach(
  request: Pick<FastifyRequest, 'token'>,
  db: Queryable,
  incident: Uuid7,
  asked = incident,
): Promise<void> {
  const reach = reachIn(request);
  if (!reach.isLimited) return;
  const monitor = (await selectIncident(db, incident))?.monitor;
  if (monitor !== undefined && (await reach.among(db, [monitor])).has(monitor)) return;
  if (await hasPage(db, reach, (await selectDeclared(db, incident))?.page)) return;
  throw outOfReach('incident or update', asked);
}
