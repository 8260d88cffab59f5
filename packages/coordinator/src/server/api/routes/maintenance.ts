/** Windows of maintenance: written, announced in the log, ended. */
import {
  MaintenanceInput,
  MaintenanceResource,
  MaintenanceWindow,
  PageOf,
  PageQuery,
  Slug,
  Strict,
  TrustMonitorError,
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
import { NO_CONTENT, SLUG_CURSOR, limitOf, readCursor } from '../page.ts';
import { changeSigned } from '../signed-change.ts';
import { writtenBody } from '../written.ts';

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
  const stored = await selectWindow(db, id);
  if (stored === null) throw new TrustMonitorError('not_found', `there is no window ${id}`);
  return stored;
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
        summary: 'Windows of maintenance, by id',
        tags,
        querystring: PageQuery,
        response: { 200: PageOf(MaintenanceResource) },
      },
    },
    async ({ query }) => {
      const limit = limitOf(query);
      const after = readCursor(query.cursor, SLUG_CURSOR) ?? '';
      const rows = await selectWindowPage(database, after, limit + 1);
      const data: MaintenanceResource[] = [];
      for (const row of rows.slice(0, limit)) data.push(await showWindow(database, row, clock()));
      const last = data.at(-1)?.id ?? '';
      const hasMore = rows.length > limit;
      return { data, nextCursor: hasMore ? Buffer.from(last).toString('base64url') : null };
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
      const window = prepareWindow(body, clock());
      const { id } = window;
      if (isPast(window, clock())) throw past();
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
      if (body.id !== id) {
        throw new TrustMonitorError('input.invalid', `/id is ${body.id}, the path says ${id}`, {
          where: '/id',
        });
      }
      const window = prepareWindow(body, clock());
      if (isPast(window, clock())) throw past();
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

function past(): TrustMonitorError {
  return new TrustMonitorError('input.invalid', 'the window is over already', {
    where: '/until',
    hint: 'What was not announced before it began cannot be taken out of a figure afterwards.',
  });
}
