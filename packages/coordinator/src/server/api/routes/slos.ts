/** Routes to read the status of SLOs, and to write those that span several monitors. */
import {
  PageOf,
  PageQuery,
  Slo,
  SloDetail,
  SloId,
  SloInput,
  SloResource,
  Slug,
  Strict,
  TrustMonitorError,
  completeSlo,
  parserOf,
  writtenSlo,
} from '@trustmonitor/protocol';
import Type from 'typebox';
import { loadObjectives } from '../../../slo/objectives.ts';
import { budgetSpending } from '../../../slo/spending.ts';
import { statusesOf } from '../../../slo/status.ts';
import { removeSlo, requireSloChannels, writeSlo } from '../../../slo/write.ts';
import { shareLock } from '../../../store/advisory-locks.ts';
import { selectChannels } from '../../../store/channels.ts';
import type { Queryable } from '../../../store/database.ts';
import { lockSlos, selectSlo, type StoredSlo } from '../../../slo/slos-table.ts';
import type { ApiContext, Router } from '../context.ts';
import { NO_CONTENT, limitOf, pageOf, readCursor } from '../page.ts';
import { writtenBody } from '../written.ts';

const tags = ['service levels'];
const READ = { scope: 'monitors:read' as const };
const WRITE = { scope: 'monitors:write' as const };
const FORMS = {
  complete: parserOf(Slo),
  fields: Object.keys(Slo.properties),
  written: writtenSlo,
};
const CURSOR = /^[a-z0-9:-]{1,80}$/;

const Query = Strict({
  ...PageQuery.properties,
  monitor: Type.Optional(
    Type.String({ ...Slug, description: 'Only SLOs that cover this monitor.' }),
  ),
});

export function sloRoutes(app: Router, context: ApiContext): void {
  readRoutes(app, context);
  createRoute(app, context);
  replaceRoute(app, context);
  deleteRoute(app, context);
}

function readRoutes(app: Router, { database, clock, settings }: ApiContext): void {
  app.get(
    '/v1/slos',
    {
      config: READ,
      schema: {
        summary: 'Service level objectives with their error budgets, by id',
        tags,
        querystring: Query,
        response: { 200: PageOf(SloResource) },
      },
    },
    async ({ query }) => {
      const limit = limitOf(query);
      const after = readCursor(query.cursor, CURSOR) ?? '';
      const selection = query.monitor === undefined ? {} : { monitor: query.monitor };
      const found = await loadObjectives(database, selection);
      const rows = found.filter(({ id }) => id > after).slice(0, limit + 1);
      const statuses = await statusesOf(database, rows.slice(0, limit), clock());
      const shown = new Map(statuses.map((status) => [status.id, status]));
      const page = pageOf(
        rows,
        limit,
        ({ id }) => id,
        ({ id }) => id,
      );
      return { ...page, data: page.data.flatMap((id) => shown.get(id) ?? []) };
    },
  );

  app.get(
    '/v1/slos/:id',
    {
      config: READ,
      schema: {
        summary: 'An objective, and which incidents spent its budget',
        tags,
        params: Strict({ id: SloId }),
        response: { 200: SloDetail },
      },
    },
    async ({ params: { id } }) => {
      const [objective] = await loadObjectives(database, { id });
      const nowMs = clock();
      const [status] = await statusesOf(
        database,
        objective === undefined ? [] : [objective],
        nowMs,
      );
      const availability = status?.indicators[0];
      if (objective === undefined || status === undefined || availability === undefined) {
        throw noSlo(id);
      }
      const spending = await budgetSpending(database, objective, {
        ...{ nowMs, retention: settings.retention, totalMs: availability.budget.totalMs },
        fromMs: Date.parse(availability.from),
      });
      return { ...status, spending };
    },
  );
}

function createRoute(app: Router, { database }: ApiContext): void {
  app.post(
    '/v1/slos',
    {
      config: WRITE,
      schema: {
        summary: 'Create an objective about several monitors',
        tags,
        body: SloInput,
        response: { 201: Slo },
      },
    },
    async ({ body, actor }, reply) => {
      const definition = completeSlo(body);
      const { id } = definition;
      await database.transaction(async (tx) => {
        await shareLock(tx, 'telling');
        await lockSlos(tx);
        if ((await selectSlo(tx, id)) !== null) {
          throw new TrustMonitorError('conflict', `there is an objective ${id} already`, {
            where: '/id',
            hint: 'Replace it with PUT, or choose another id.',
          });
        }
        requireSloChannels(definition, await selectChannels(tx));
        await writeSlo(tx, { definition, owner: null }, null, actor);
      });
      return reply.status(201).header('location', `/v1/slos/${id}`).send(definition);
    },
  );
}

function replaceRoute(app: Router, { database }: ApiContext): void {
  app.put(
    '/v1/slos/:id',
    {
      config: WRITE,
      preValidation: async (request) => {
        const stored = async () =>
          (await selectSlo(database, request.params.id))?.definition ?? null;
        request.body = await writtenBody(request.body, FORMS, stored);
      },
      schema: {
        summary: 'Create or replace an objective about several monitors',
        tags,
        params: Strict({ id: Slug }),
        body: SloInput,
        response: { 200: Slo },
      },
    },
    async ({ params: { id }, body, actor }) => {
      const definition = completeSlo({ id, ...body });
      if (definition.id !== id) {
        throw new TrustMonitorError(
          'input.invalid',
          `/id is ${definition.id}, the path says ${id}`,
          {
            where: '/id',
          },
        );
      }
      await database.transaction(async (tx) => {
        await shareLock(tx, 'telling');
        await lockSlos(tx);
        const stored = await selectSlo(tx, id);
        requireMadeHere(stored);
        requireSloChannels(definition, await selectChannels(tx));
        await writeSlo(tx, { definition, owner: null }, stored, actor);
      });
      return definition;
    },
  );
}

function deleteRoute(app: Router, { database }: ApiContext): void {
  app.delete(
    '/v1/slos/:id',
    {
      config: WRITE,
      schema: {
        summary: 'Delete an objective about several monitors',
        tags,
        params: Strict({ id: Slug }),
        response: { 204: NO_CONTENT },
      },
    },
    async ({ params: { id }, actor }, reply) => {
      await database.transaction(async (tx) => {
        await lockSlos(tx);
        const stored = await requireSlo(tx, id);
        requireMadeHere(stored);
        await removeSlo(tx, stored, actor);
      });
      return reply.status(204).send(null);
    },
  );
}

async function requireSlo(db: Queryable, id: string): Promise<StoredSlo> {
  const stored = await selectSlo(db, id);
  if (stored === null) throw noSlo(id);
  return stored;
}

/** The next apply would undo a change to an SLO from a file. */
function requireMadeHere(stored: StoredSlo | null): void {
  if (stored === null || stored.owner === null) return;
  const { definition, owner } = stored;
  throw new TrustMonitorError('conflict', `${definition.id} was applied by "${owner}"`, {
    hint: 'Change or remove it in the file that defines it, and apply that file.',
  });
}

function noSlo(id: string): TrustMonitorError {
  return new TrustMonitorError('not_found', `there is no objective ${id}`, {
    hint: "A monitor's own objective is monitor:ID; it is written with the monitor.",
  });
}
