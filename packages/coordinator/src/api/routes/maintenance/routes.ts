/** Maintenance windows, which are announced in the transparency log. */
import {
  MaintenanceInput,
  MaintenanceResource,
  MaintenanceWindow,
  PageOf,
  PageQuery,
  Slug,
  Strict,
  writtenMaintenance,
} from '@trustmonitor/protocol';
import { showWindow } from '../../../history/maintenance/show.ts';
import {
  changeMaintenance,
  deleteMaintenance,
  endMaintenance,
  requireWindow,
  scheduleMaintenance,
} from './change.ts';
import { selectWindow, selectWindowPage } from '../../../history/maintenance/maintenance-table.ts';
import type { ApiContext, Router } from '../../http/context.ts';
import { endpoints, type Endpoints } from '../../http/endpoints.ts';
import { keeping, paginate, BY_SLUG } from '../../http/pagination.ts';
import { acceptEitherForm } from '../../http/written.ts';
import { requireSameId } from '../../../platform/runtime/input-errors.ts';
import { ofClaimed, reachIn } from '../../http/access/teams.ts';

const Path = Strict({ id: Slug });

const ofWindow = ofClaimed('window', 'maintenance');

export function maintenanceRoutes(app: Router, context: ApiContext): void {
  const api = endpoints(app, 'maintenance');
  readRoutes(api, context);
  writeRoutes(api, context);
}

async function shown({ database, clock }: ApiContext, id: string): Promise<MaintenanceResource> {
  return showWindow(database, await requireWindow(database, id), clock());
}

function readRoutes(api: Endpoints, context: ApiContext): void {
  const { database, clock } = context;

  api.get('/v1/maintenance', {
    scope: 'maintenance:read',
    teams: 'filtered',
    summary: 'List maintenance windows, by id',
    querystring: PageQuery,
    response: { 200: PageOf(MaintenanceResource) },
    handler: async (request) => {
      const reach = reachIn(request);
      const select = keeping(
        (after, limit) => selectWindowPage(database, after ?? '', limit),
        ({ definition }) => definition.id,
        (rows) => rows.filter(({ claim }) => reach.has(claim)),
      );
      const page = await paginate(request.query, BY_SLUG, async (after, limit) => {
        const rows = await select(after, limit);
        return rows.map((row) => ({ id: row.definition.id, row }));
      });
      const data: MaintenanceResource[] = [];
      for (const { row } of page.data) data.push(await showWindow(database, row, clock()));
      return { ...page, data };
    },
  });

  api.get('/v1/maintenance/:id', {
    scope: 'maintenance:read',
    teams: ofWindow,
    summary: 'Show a maintenance window and its announced occurrences',
    params: Path,
    response: { 200: MaintenanceResource },
    handler: ({ params: { id } }) => shown(context, id),
  });
}

function writeRoutes(api: Endpoints, context: ApiContext): void {
  const { database } = context;
  const load = async (id: string) => (await selectWindow(database, id))?.definition;

  api.post('/v1/maintenance', {
    scope: 'maintenance:write',
    teams: 'filtered',
    summary: 'Schedule a maintenance window; occurrences within a day are announced at once',
    body: MaintenanceInput,
    response: { 201: MaintenanceResource },
    handler: async (request, reply) => {
      const { body, actor } = request;
      const { id } = body;
      await scheduleMaintenance(context, body, actor, reachIn(request));
      reply.status(201).header('location', `/v1/maintenance/${id}`);
      return shown(context, id);
    },
  });

  api.put('/v1/maintenance/:id', {
    scope: 'maintenance:write',
    teams: ofWindow,
    summary: 'Change a maintenance window; an occurrence that has started stays as announced',
    params: Path,
    body: MaintenanceInput,
    response: { 200: MaintenanceResource },
    preValidation: acceptEitherForm(MaintenanceWindow, writtenMaintenance, load),
    handler: async (request) => {
      const [{ id }, { body, actor }] = [request.params, request];
      requireSameId(body.id, id);
      await changeMaintenance(context, body, actor, reachIn(request));
      return shown(context, id);
    },
  });

  api.post('/v1/maintenance/:id/end', {
    scope: 'maintenance:write',
    teams: ofWindow,
    summary: 'End the running occurrence of a window, or cancel a one-off window',
    params: Path,
    response: { 200: MaintenanceResource },
    handler: async ({ params: { id }, actor }) => {
      await endMaintenance(context, id, actor);
      return shown(context, id);
    },
  });

  api.delete('/v1/maintenance/:id', {
    scope: 'maintenance:write',
    teams: ofWindow,
    summary: 'Delete a window: ends its running occurrence and cancels announced ones',
    params: Path,
    handler: ({ params: { id }, actor }) => deleteMaintenance(context, id, actor),
  });
}
