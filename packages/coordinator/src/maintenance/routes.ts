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
import { showWindow } from './show.ts';
import { endWindow, exists, isPast, prepareWindow, removeWindow, writeWindow } from './windows.ts';
import { lockById } from '../store/advisory-locks.ts';
import type { Queryable } from '../store/database.ts';
import { selectWindow, selectWindowPage, type StoredWindow } from './maintenance-table.ts';
import type { ApiContext, Router } from '../server/api/context.ts';
import { endpoints, type Endpoints } from '../server/api/endpoints.ts';
import { paginate, BY_SLUG } from '../server/api/page.ts';
import { changeSigned, type SignedChange } from '../server/api/signed-change.ts';
import { acceptEitherForm } from '../server/api/written.ts';
import { found, invalidInput, requireSameId } from '../server/errors.ts';
import type { Actor } from '../store/audit.ts';

const Path = Strict({ id: Slug });

export function maintenanceRoutes(app: Router, context: ApiContext): void {
  const api = endpoints(app, 'maintenance');
  readRoutes(api, context);
  writeRoutes(api, context);
}

async function requireWindow(db: Queryable, id: string): Promise<StoredWindow> {
  return found(await selectWindow(db, id), `window ${id}`);
}

async function shown({ database, clock }: ApiContext, id: string): Promise<MaintenanceResource> {
  return showWindow(database, await requireWindow(database, id), clock());
}

function readRoutes(api: Endpoints, context: ApiContext): void {
  const { database, clock } = context;

  api.get('/v1/maintenance', {
    scope: 'maintenance:read',
    summary: 'List maintenance windows, by id',
    querystring: PageQuery,
    response: { 200: PageOf(MaintenanceResource) },
    handler: async ({ query }) => {
      const page = await paginate(query, BY_SLUG, async (after, limit) => {
        const rows = await selectWindowPage(database, after ?? '', limit);
        return rows.map((row) => ({ id: row.definition.id, row }));
      });
      const data: MaintenanceResource[] = [];
      for (const { row } of page.data) data.push(await showWindow(database, row, clock()));
      return { ...page, data };
    },
  });

  api.get('/v1/maintenance/:id', {
    scope: 'maintenance:read',
    summary: 'Show a maintenance window and its announced occurrences',
    params: Path,
    response: { 200: MaintenanceResource },
    handler: ({ params: { id } }) => shown(context, id),
  });
}

type WindowChange = (tx: Queryable, stored: StoredWindow, change: SignedChange) => Promise<unknown>;

function writeRoutes(api: Endpoints, context: ApiContext): void {
  const { clock, database } = context;
  const load = async (id: string) => (await selectWindow(database, id))?.definition;
  const changeWindow = (id: string, actor: Actor, work: WindowChange) =>
    changeSigned(context, actor, async (tx, change) => {
      await lockById(tx, 'window', id);
      await work(tx, await requireWindow(tx, id), change);
    });

  api.post('/v1/maintenance', {
    scope: 'maintenance:write',
    summary: 'Schedule a maintenance window; occurrences within a day are announced at once',
    body: MaintenanceInput,
    response: { 201: MaintenanceResource },
    handler: async ({ body, actor }, reply) => {
      const window = prepareUpcoming(body, clock());
      const { id } = window;
      await changeSigned(context, actor, async (tx, change) => {
        await lockById(tx, 'window', id);
        const stored = await selectWindow(tx, id);
        if (stored !== null) throw exists(id, '/id', stored.owner);
        await writeWindow(tx, window, null, null, change);
      });
      reply.status(201).header('location', `/v1/maintenance/${id}`);
      return shown(context, id);
    },
  });

  api.put('/v1/maintenance/:id', {
    scope: 'maintenance:write',
    summary: 'Change a maintenance window; an occurrence that has started stays as announced',
    params: Path,
    body: MaintenanceInput,
    response: { 200: MaintenanceResource },
    preValidation: acceptEitherForm(MaintenanceWindow, writtenMaintenance, load),
    handler: async ({ params: { id }, body, actor }) => {
      requireSameId(body.id, id);
      const window = prepareUpcoming(body, clock());
      await changeWindow(id, actor, (tx, stored, change) =>
        writeWindow(tx, window, stored, stored.owner, change),
      );
      return shown(context, id);
    },
  });

  api.post('/v1/maintenance/:id/end', {
    scope: 'maintenance:write',
    summary: 'End the running occurrence of a window, or cancel a one-off window',
    params: Path,
    response: { 200: MaintenanceResource },
    handler: async ({ params: { id }, actor }) => {
      await changeWindow(id, actor, endWindow);
      return shown(context, id);
    },
  });

  api.delete('/v1/maintenance/:id', {
    scope: 'maintenance:write',
    summary: 'Delete a window: ends its running occurrence and cancels announced ones',
    params: Path,
    handler: ({ params: { id }, actor }) => changeWindow(id, actor, removeWindow),
  });
}

function prepareUpcoming(input: MaintenanceInput, nowMs: number): MaintenanceWindow {
  const window = prepareWindow(input, nowMs);
  if (!isPast(window, nowMs)) return window;
  const hint = 'Maintenance is excluded from uptime only if it is announced in advance.';
  throw invalidInput('/until', 'the window is over already', hint);
}
