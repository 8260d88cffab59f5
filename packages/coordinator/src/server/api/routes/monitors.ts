/** Monitors: CRUD with revisions as ETags, and pausing. */
import {
  Monitor,
  MonitorInput,
  MonitorPatch,
  MonitorResource,
  PageOf,
  PageQuery,
  Slug,
  Strict,
  TotalQuery,
  TrustMonitorError,
  monitorInputParser,
  monitorParser,
  writtenMonitor,
  type Member,
} from '@trustmonitor/protocol';
import type { TypeBoxTypeProvider } from '@fastify/type-provider-typebox';
import type { FastifyBaseLogger, FastifyInstance, RawServerDefault } from 'fastify';
import type { IncomingMessage, ServerResponse } from 'node:http';
import type { Static, TSchema } from 'typebox';
import { requireDependencies } from '../../../alerts/dependencies.ts';
import { runningWindows } from '../../../maintenance/running.ts';
import type { PreparedMonitor } from '../../../monitors/monitor-secrets.ts';
import {
  prepareMonitor,
  removeMonitors,
  requireChannels,
  writeMonitor,
  type Writer,
} from '../../../monitors/monitors.ts';
import { shareLock } from '../../../store/advisory-locks.ts';
import { countMonitors, selectMonitorPlaces } from '../../../store/monitor-lists.ts';
import { selectChannels } from '../../../store/channels.ts';
import type { Queryable } from '../../../store/database.ts';
import {
  lockMonitor,
  selectMonitor,
  selectMonitors,
  type StoredMonitor,
} from '../../../store/monitors.ts';
import { mapInSlices } from '../../../runtime/map-in-slices.ts';
import type { ApiContext, Router } from '../context.ts';
import {
  MonitorOrder,
  MonitorSelection,
  cursorOf,
  filterOf,
  orderOf,
} from '../monitor-selection.ts';
import { NO_CONTENT, limitOf, pageOf } from '../page.ts';
import { PreconditionHeaders, requireCondition, requireUnchanged } from '../preconditions.ts';
import { validatorOf } from '../validate.ts';
import { anyPatch, merged, writtenBody } from '../written.ts';
import { etagOf, requireMonitor, sendMonitor, showMonitor } from './show-monitor.ts';
import { changeSigned } from '../signed-change.ts';

const tags = ['monitors'];
const READ = { scope: 'monitors:read' as const };
const WRITE = { scope: 'monitors:write' as const };
const Path = Strict({ id: Slug });
const FORMS = {
  complete: monitorParser,
  fields: Object.keys(Monitor.properties),
  written: writtenMonitor,
};

const ListQuery = Strict({
  ...PageQuery.properties,
  ...TotalQuery,
  ...MonitorSelection,
  sort: MonitorOrder,
});

export function monitorRoutes(app: Router, context: ApiContext): void {
  readRoutes(app, context);
  createRoute(app, context);
  replaceRoute(app, context);
  patchRoute(app, context);
  deleteRoute(app, context);
}

type App = FastifyInstance<
  RawServerDefault,
  IncomingMessage,
  ServerResponse,
  FastifyBaseLogger,
  TypeBoxTypeProvider
>;

function readRoutes(app: App, context: ApiContext): void {
  const { database } = context;

  app.get(
    '/v1/monitors',
    {
      config: READ,
      schema: {
        summary: 'Monitors, by id',
        tags,
        querystring: ListQuery,
        response: { 200: PageOf(MonitorResource) },
      },
    },
    async (request) => {
      const { query } = request;
      const limit = limitOf(query);
      const filter = filterOf(query);
      const order = orderOf(query.sort, query.cursor);
      const places = await selectMonitorPlaces(database, filter, order, limit + 1);
      const stored = await selectMonitors(
        database,
        places.map(({ id }) => id),
      );
      const byId = new Map(stored.map((monitor) => [monitor.definition.id, monitor]));
      const running = await runningWindows(database, context.clock());
      const page = pageOf(places, limit, cursorOf, ({ id }) => byId.get(id) ?? null);
      // One that was deleted between the two statements is not there any more.
      const data = page.data.filter((monitor) => monitor !== null);
      return {
        ...page,
        data: await mapInSlices(data, (monitor) => showMonitor(monitor, context, request, running)),
        ...(query.total === true ? { total: await countMonitors(database, filter) } : {}),
      };
    },
  );

  app.get(
    '/v1/monitors/:id',
    {
      config: READ,
      schema: { summary: 'A monitor', tags, params: Path, response: { 200: MonitorResource } },
    },
    async ({ params }, reply) =>
      sendMonitor(reply, await requireMonitor(database, params.id), context),
  );
}

function createRoute(app: App, context: ApiContext): void {
  const { database, secretBox, cycle, keyRings } = context;
  app.post(
    '/v1/monitors',
    {
      config: WRITE,
      schema: {
        summary: 'Create a monitor',
        tags,
        body: MonitorInput,
        response: { 201: MonitorResource },
      },
    },
    async ({ body, actor }, reply) => {
      const prepared = prepareMonitor(body, {}, keyRings.members);
      const { id } = prepared.definition;
      await changeSigned(context, actor, async (tx, { closings }) => {
        await shareLock(tx, 'telling');
        requireChannels(prepared, await selectChannels(tx));
        await requireDependencies(tx, { written: [prepared.definition], removed: [] });
        await lockMonitor(tx, id);
        if ((await selectMonitor(tx, id)) !== null) {
          throw new TrustMonitorError('monitor.exists', `there is a monitor ${id} already`, {
            where: '/id',
            hint: `Change it with PUT /v1/monitors/${id}, or choose another id.`,
          });
        }
        await writeMonitor(tx, prepared, secretBox, { actor, closings, expectedRevision: 0 });
      });
      cycle.monitorsChanged([id]);
      reply.status(201).header('location', `/v1/monitors/${id}`);
      return sendMonitor(reply, await requireMonitor(database, id), context);
    },
  );
}

function replaceRoute(app: App, context: ApiContext): void {
  const { database, secretBox, cycle, keyRings } = context;
  app.put(
    '/v1/monitors/:id',
    {
      config: WRITE,
      preValidation: async (request) => {
        const stored = async () =>
          (await selectMonitor(database, request.params.id))?.definition ?? null;
        request.body = await writtenBody(request.body, FORMS, stored);
      },
      schema: {
        summary: 'Create or replace a monitor; If-Match guards against lost updates',
        tags,
        params: Path,
        headers: PreconditionHeaders,
        body: MonitorInput,
        response: { 200: MonitorResource },
      },
    },
    async ({ params: { id }, body, actor, headers }, reply) => {
      const prepared = prepareMonitor({ ...body, id }, {}, keyRings.members);
      if (body.id !== undefined && body.id !== id) throw otherId(body.id, id);
      await changeSigned(context, actor, async (tx, { closings }) => {
        await shareLock(tx, 'telling');
        requireChannels(prepared, await selectChannels(tx));
        await requireDependencies(tx, { written: [prepared.definition], removed: [] });
        if (!prepared.definition.enabled) await closings.expect([id]);
        await lockMonitor(tx, id);
        const stored = await selectMonitor(tx, id);
        requireUnchanged(headers, stored && etagOf(stored), id);
        await writeMonitor(tx, prepared, secretBox, { actor, closings, expectedRevision: null });
      });
      cycle.monitorsChanged([id]);
      return sendMonitor(reply, await requireMonitor(database, id), context);
    },
  );
}

function patchRoute(app: App, context: ApiContext): void {
  const { database, secretBox, cycle, keyRings } = context;
  app.patch(
    '/v1/monitors/:id',
    {
      config: WRITE,
      // The patched result is validated instead, so that errors point into it.
      validatorCompiler: ({ schema, httpPart }) =>
        httpPart === 'body' ? anyPatch : validatorOf(schema as TSchema, httpPart),
      schema: {
        summary: 'Change fields of a monitor, or pause and resume it (JSON Merge Patch of `spec`)',
        description: 'Pausing closes its open incident.',
        tags,
        params: Path,
        headers: PreconditionHeaders,
        body: MonitorPatch,
        response: { 200: MonitorResource },
      },
    },
    async ({ params: { id }, body, actor, headers }, reply) => {
      requireCondition(headers);
      await changeSigned(context, actor, async (tx, { closings }) => {
        await shareLock(tx, 'telling');
        await closings.expect([id]);
        await lockMonitor(tx, id);
        const stored = await requireMonitor(tx, id);
        requireUnchanged(headers, etagOf(stored), id);
        const prepared = patched(stored, body, keyRings.members);
        requireChannels(prepared, await selectChannels(tx));
        await requireDependencies(tx, { written: [prepared.definition], removed: [] });
        await writeMonitor(tx, prepared, secretBox, { actor, closings, expectedRevision: null });
      });
      cycle.monitorsChanged([id]);
      return sendMonitor(reply, await requireMonitor(database, id), context);
    },
  );
}

/** Pausing or resuming changes nothing else, even if defaults have changed since. */
function patched(
  { definition }: StoredMonitor,
  { enabled, ...others }: Static<typeof MonitorPatch>,
  enrolled: readonly Member[],
): PreparedMonitor {
  const { id } = definition;
  if (typeof enabled === 'boolean' && Object.keys(others).length === 0) {
    return { definition: { ...definition, enabled }, secrets: {} };
  }
  const patch = { ...others, ...(enabled === undefined ? {} : { enabled }) };
  const input = monitorInputParser.parse(merged(writtenMonitor(definition), patch), 'the monitor');
  if (input.id !== undefined && input.id !== id) throw otherId(input.id, id);
  return prepareMonitor({ ...input, id }, {}, enrolled);
}

function deleteRoute(app: App, context: ApiContext): void {
  app.delete(
    '/v1/monitors/:id',
    {
      config: WRITE,
      schema: {
        summary: 'Delete a monitor and close its open incident; its history stays',
        tags,
        params: Path,
        headers: PreconditionHeaders,
        response: { 204: NO_CONTENT },
      },
    },
    async ({ params, actor, headers }, reply) => {
      await changeSigned(context, actor, (tx, by) => deleteMonitor(tx, params.id, headers, by));
      context.cycle.monitorsChanged([params.id]);
      return reply.status(204).send(null);
    },
  );
}

async function deleteMonitor(
  tx: Queryable,
  id: string,
  headers: PreconditionHeaders,
  by: Writer,
): Promise<void> {
  await requireDependencies(tx, { written: [], removed: [id] });
  await by.closings.expect([id]);
  // An incident that is being opened waits for this, and then does not open, or the other way round.
  await lockMonitor(tx, id);
  const stored = await requireMonitor(tx, id);
  requireUnchanged(headers, etagOf(stored), id);
  await removeMonitors(tx, [stored], by);
}

function otherId(inBody: string, inPath: string): TrustMonitorError {
  return new TrustMonitorError('input.invalid', `/id is ${inBody}, the path says ${inPath}`, {
    where: '/id',
    hint: 'An id cannot be changed: create a new monitor and delete the old one.',
  });
}
