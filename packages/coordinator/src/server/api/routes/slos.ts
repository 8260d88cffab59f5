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
import { lockSlos, selectSlo, type StoredSlo } from '../../../slo/slos-table.ts';
import type { ApiContext, Router } from '../context.ts';
import { NO_CONTENT, paginate } from '../page.ts';
import { writtenBody } from '../written.ts';
import { notFound, requireSameId } from '../../errors.ts';

const tags = ['service levels'];
const READ = { scope: 'monitors:read' as const };
const WRITE = { scope: 'monitors:write' as const };
const FORMS = {
  complete: parserOf(Slo),
  fields: Object.keys(Slo.properties),
  written: writtenSlo,
};
const BY_ID = { key: 'id', pattern: /^[a-z0-9:-]{1,80}$/ } as const;

const Query = Strict({
  ...PageQuery.properties,
  monitor: Type.Optional(
    Type.String({ ...Slug, description: 'Only SLOs that cover this monitor.' }),
  ),
});

export function sloRoutes(app: Router, context: ApiContext): void {
  readRoutes(app, context);
  writeRoutes(app, context);
  deleteRoute(app, context);
}

function readRoutes(app: Router, { database, clock, settings }: ApiContext): void {
  app.get(
    '/v1/slos',
    {
      config: READ,
      schema: {
        summary: 'List SLOs with their error budgets, by id',
        tags,
        querystring: Query,
        response: { 200: PageOf(SloResource) },
      },
    },
    async ({ query }) => {
      const selection = query.monitor === undefined ? {} : { monitor: query.monitor };
      const page = await paginate(query, BY_ID, async (after) =>
        (await loadObjectives(database, selection)).filter(({ id }) => id > (after ?? '')),
      );
      const statuses = await statusesOf(database, page.data, clock());
      const byId = new Map(statuses.map((status) => [status.id, status]));
      return { ...page, data: page.data.flatMap(({ id }) => byId.get(id) ?? []) };
    },
  );

  app.get(
    '/v1/slos/:id',
    {
      config: READ,
      schema: {
        summary: 'Show an SLO and the incidents that used its budget',
        tags,
        params: Strict({ id: SloId }),
        response: { 200: SloDetail },
      },
    },
    async ({ params: { id } }) => {
      const [objective] = await loadObjectives(database, { id });
      if (objective === undefined) throw noSlo(id);
      const nowMs = clock();
      const [status] = await statusesOf(database, [objective], nowMs);
      const availability = status?.indicators[0];
      if (status === undefined || availability === undefined) throw noSlo(id);
      const spending = await budgetSpending(database, objective, {
        nowMs,
        retention: settings.retention,
        totalMs: availability.budget.totalMs,
        fromMs: Date.parse(availability.from),
      });
      return { ...status, spending };
    },
  );
}

function writeRoutes(app: Router, { database }: ApiContext): void {
  app.post(
    '/v1/slos',
    {
      config: WRITE,
      schema: {
        summary: 'Create an SLO for several monitors',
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
        summary: 'Create or replace an SLO for several monitors',
        tags,
        params: Strict({ id: Slug }),
        body: SloInput,
        response: { 200: Slo },
      },
    },
    async ({ params: { id }, body, actor }) => {
      const definition = completeSlo({ id, ...body });
      requireSameId(definition.id, id);
      await database.transaction(async (tx) => {
        await shareLock(tx, 'telling');
        await lockSlos(tx);
        const stored = await selectSlo(tx, id);
        requireUnowned(stored);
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
        summary: 'Delete an SLO for several monitors',
        tags,
        params: Strict({ id: Slug }),
        response: { 204: NO_CONTENT },
      },
    },
    async ({ params: { id }, actor }, reply) => {
      await database.transaction(async (tx) => {
        await lockSlos(tx);
        const stored = await selectSlo(tx, id);
        if (stored === null) throw noSlo(id);
        requireUnowned(stored);
        await removeSlo(tx, stored, actor);
      });
      return reply.status(204).send(null);
    },
  );
}

/** The next apply would undo a change to an SLO from a file. */
function requireUnowned(stored: StoredSlo | null): void {
  if (stored === null || stored.owner === null) return;
  const { definition, owner } = stored;
  throw new TrustMonitorError('conflict', `${definition.id} was applied by "${owner}"`, {
    hint: 'Change or remove it in the file that defines it, and apply that file.',
  });
}

function noSlo(id: string): TrustMonitorError {
  const hint = "A monitor's own objective is monitor:ID; it is written with the monitor.";
  return notFound(`objective ${id}`, hint);
}
