/** Incidents and announcements that a person declares. */
import {
  DeclaredIncident,
  DeclaredIncidentChanges,
  DeclaredIncidentInput,
  PageOf,
  PageQuery,
  Slug,
  Strict,
  Uuid7,
} from '@trustmonitor/protocol';
import Type from 'typebox';
import type { ApiContext, Router } from '../../http/context.ts';
import { endpoints, type Endpoints } from '../../http/endpoints.ts';
import { BY_UUID, paginate } from '../../http/pagination.ts';
import {
  changeDeclared,
  declare,
  removeDeclared,
} from '../../../publishing/status-pages/updates/declare.ts';
import {
  selectDeclaredList,
  selectDeclared,
} from '../../../publishing/status-pages/tables/declared-table.ts';
import { readDeclared, showDeclared } from '../../../publishing/status-pages/updates/show.ts';
import { outOfReach, reachIn } from '../../http/access/teams.ts';
import { hasPage, pagesWithin } from '../../../publishing/status-pages/definitions/teams.ts';
import { ofDeclared } from './teams.ts';
import { describeAct } from '../../../platform/runtime/describe-act.ts';
import { found } from '../../../platform/runtime/input-errors.ts';

const Path = Strict({ id: Uuid7 });

export function declaredRoutes(app: Router, context: ApiContext): void {
  const { database, settings } = context;
  const api = endpoints(app, 'status pages');

  api.get('/v1/declared-incidents', {
    scope: 'incidents:read',
    teams: 'filtered',
    summary: 'List declared incidents and announcements, newest first',
    querystring: Strict({
      ...PageQuery.properties,
      page: Type.Optional(Slug),
      state: Type.Optional(DeclaredIncident.properties.state),
    }),
    response: { 200: PageOf(DeclaredIncident) },
    handler: async (request) => {
      const filter = { ...request.query, among: await pagesWithin(database, reachIn(request)) };
      return paginate(request.query, BY_UUID, async (before, limit) =>
        showDeclared(
          database,
          await selectDeclaredList(database, filter, before, limit),
          settings.publicUrl,
        ),
      );
    },
  });

  api.get('/v1/declared-incidents/:id', {
    scope: 'incidents:read',
    teams: ofDeclared,
    summary: 'Show a declared incident with its updates',
    params: Path,
    response: { 200: DeclaredIncident },
    handler: ({ params }) => readDeclared(database, params.id, settings.publicUrl),
  });

  writeRoutes(api, context);
}

function writeRoutes(api: Endpoints, context: ApiContext): void {
  const read = (id: Uuid7) => readDeclared(context.database, id, context.settings.publicUrl);

  api.post('/v1/declared-incidents', {
    scope: 'incidents:write',
    teams: 'filtered',
    summary: 'Declare an incident or an announcement on a status page; it never counts as downtime',
    body: DeclaredIncidentInput,
    response: { 201: DeclaredIncident },
    handler: async (request, reply) => {
      const { body, actor } = request;
      if (!(await hasPage(context.database, reachIn(request), body.page))) {
        throw outOfReach('status page', body.page);
      }
      return reply
        .status(201)
        .send(await read(await declare(context, body, actor, reachIn(request))));
    },
  });

  api.patch('/v1/declared-incidents/:id', {
    scope: 'incidents:write',
    teams: ofDeclared,
    summary: 'Change the title, impact, components or measured incidents of a declared incident',
    params: Path,
    body: DeclaredIncidentChanges,
    response: { 200: DeclaredIncident },
    handler: async (request) => {
      const { params, body, actor } = request;
      await changeDeclared(context, params.id, body, actor, reachIn(request));
      return read(params.id);
    },
  });

  api.delete('/v1/declared-incidents/:id', {
    scope: 'incidents:write',
    teams: ofDeclared,
    summary: 'Delete an incident that was declared by mistake',
    params: Path,
    review: async ({ params: { id } }) => {
      const { page, title } = found(await selectDeclared(context.database, id), `incident ${id}`);
      return describeAct('Delete', 'incident', `“${title}”`, [
        `It leaves the status page ${page}. Messages that were sent cannot be recalled.`,
      ]);
    },
    handler: ({ params, actor }) => removeDeclared(context, params.id, actor),
  });
}
