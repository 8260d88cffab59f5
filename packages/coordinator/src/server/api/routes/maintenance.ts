/** Maintenance windows, which are announced in the transparency log. */
import {
  MaintenanceInput,
  MaintenanceResource,
  MaintenanceWindow,
  PageOf,
  PageQuery,
  Slug,
  Strict,
  parserOf,
  writtenMaintenance,
} from '@trustmonitor/protocol';
import { showWindow } from '../../../maintenance/show.ts';
import {
  endWindow,
  exists,
  isPast,
  prepareWindow,
  removeWindow,
  writeWindow,
} from '../../../maintenance/windows.ts';
import { lockById } from '../../../store/advisory-locks.ts';
import type { Queryable } from '../../../store/database.ts';
import {
  selectWindow,
  selectWindowPage,
  type StoredWindow,
} from '../../../maintenance/maintenance-table.ts';
import type { ApiContext, Router } from '../context.ts';
import { NO_CONTENT, paginate, BY_SLUG } from '../page.ts';
import { changeSigned } from '../signed-change.ts';
import { writtenBody } from '../written.ts';
import { found, invalidInput, requireSameId } from '../../errors.ts';

const tags = ['maintenance'];
const READ = { scope: 'maintenance:read' as const };
const WRITE = { scope: 'maintenance:write' as const };
const Path = Strict({ id: Slug });
const FORMS = {
  complete: parserOf(MaintenanceWindow),
  fields: Object.keys(MaintenanceWindow.properties),
  written: writtenMaintenance,
};

export function maintenanceRoutes(app: Router, context: ApiContext): void {
  readRoutes(app, context);
  writeRoutes(app, context);
  endRoutes(app, context);
}

async function requireWindow(db: Queryable, id: string): Promise<StoredWindow> {
  return found(await selectWindow(db, id), `window ${id}`);
}

async function shown({ database, clock }: ApiContext, id: string): Promise<MaintenanceResource> {
  return showWindow(database, await requireWindow(database, id), clock());
}

function readRoutes(app: Router, context: ApiContext): void {
  const { database, clock } = context;

  app.get(
    '/v1/maintenance',
    {
      config: READ,
      schema: {
        summary: 'List maintenance windows, by id',
        tags,
        querystring: PageQuery,
        response: { 200: PageOf(MaintenanceResource) },
      },
    },
    async ({ query }) => {
      const page = await paginate(query, BY_SLUG, async (after, limit) => {
        const rows = await selectWindowPage(database, after ?? '', limit);
        return rows.map((row) => ({ id: row.definition.id, row }));
      });
      const data: MaintenanceResource[] = [];
      for (const { row } of page.data) data.push(await showWindow(database, row, clock()));
      return { ...page, data };
    },
  );

  app.get(
    '/v1/maintenance/:id',
    {
      config: READ,
      schema: {
        summary: 'Show a maintenance window and its announced occurrences',
        tags,
        params: Path,
        response: { 200: MaintenanceResource },
      },
    },
    ({ params: { id } }) => shown(context, id),
  );
}

function writeRoutes(app: Router, context: ApiContext): void {
  const { clock, database } = context;

  app.post(
    '/v1/maintenance',
    {
      config: WRITE,
      schema: {
        summary: 'Schedule a maintenance window; occurrences within a day are announced at once',
        tags,
        body: MaintenanceInput,
        response: { 201: MaintenanceResource },
      },
    },
    async ({ body, actor }, reply) => {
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
  );

  app.put(
    '/v1/maintenance/:id',
    {
      config: WRITE,
      preValidation: async (request) => {
        const stored = async () =>
          (await selectWindow(database, request.params.id))?.definition ?? null;
        request.body = await writtenBody(request.body, FORMS, stored);
      },
      schema: {
        summary: 'Change a maintenance window; an occurrence that has started stays as announced',
        tags,
        params: Path,
        body: MaintenanceInput,
        response: { 200: MaintenanceResource },
      },
    },
    async ({ params: { id }, body, actor }) => {
      requireSameId(body.id, id);
      const window = prepareUpcoming(body, clock());
      await changeSigned(context, actor, async (tx, change) => {
        await lockById(tx, 'window', id);
        const stored = await requireWindow(tx, id);
        await writeWindow(tx, window, stored, stored.owner, change);
      });
      return shown(context, id);
    },
  );
}

function endRoutes(app: Router, context: ApiContext): void {
  app.post(
    '/v1/maintenance/:id/end',
    {
      config: WRITE,
      schema: {
        summary: 'End the running occurrence of a window, or cancel a one-off window',
        tags,
        params: Path,
        response: { 200: MaintenanceResource },
      },
    },
    async ({ params: { id }, actor }) => {
      await changeSigned(context, actor, async (tx, change) => {
        await lockById(tx, 'window', id);
        await endWindow(tx, await requireWindow(tx, id), change);
      });
      return shown(context, id);
    },
  );

  app.delete(
    '/v1/maintenance/:id',
    {
      config: WRITE,
      schema: {
        summary: 'Delete a window: ends its running occurrence and cancels announced ones',
        tags,
        params: Path,
        response: { 204: NO_CONTENT },
      },
    },
    async ({ params: { id }, actor }, reply) => {
      await changeSigned(context, actor, async (tx, change) => {
        await lockById(tx, 'window', id);
        await removeWindow(tx, await requireWindow(tx, id), change);
      });
      return reply.status(204).send(null);
    },
  );
}

function prepareUpcoming(input: MaintenanceInput, nowMs: number): MaintenanceWindow {
  const window = prepareWindow(input, nowMs);
  if (!isPast(window, nowMs)) return window;
  const hint = 'Maintenance is excluded from uptime only if it is announced in advance.';
  throw invalidInput('/until', 'the window is over already', hint);
}
