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
import type { Static, TSchema } from 'typebox';
import { requireDependencies } from '../../../alerts/dependencies.ts';
import { runningWindows } from '../../../maintenance/running.ts';
import type { PreparedMonitor } from '../../../monitors/monitor-secrets.ts';
import {
  prepareMonitor,
  removeMonitors,
  requireChannels,
  writeMonitor,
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
import { requireSameId } from '../../errors.ts';

const tags = ['monitors'];
const READ = { scope: 'monitors:read' as const };
const WRITE = { scope: 'monitors:write' as const };
const Path = Strict({ id: Slug });
const FIXED_ID = 'An id cannot be changed: create a new monitor and delete the old one.';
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
  writeRoutes(app, context);
  patchRoute(app, context);
  deleteRoute(app, context);
}

function readRoutes(app: Router, context: ApiContext): void {
  const { database } = context;

  app.get(
    '/v1/monitors',
    {
      config: READ,
      schema: {
        summary: 'List monitors, by id',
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
      const page = pageOf(places, limit, cursorOf);
      const ids = page.data.map(({ id }) => id);
      const stored = await selectMonitors(database, ids);
      const byId = new Map(stored.map((monitor) => [monitor.definition.id, monitor]));
      const running = await runningWindows(database, context.clock());
      // A monitor may have been deleted between the two statements.
      const data = ids.flatMap((id) => byId.get(id) ?? []);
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
      schema: { summary: 'Show a monitor', tags, params: Path, response: { 200: MonitorResource } },
    },
    async ({ params }, reply) =>
      sendMonitor(reply, await requireMonitor(database, params.id), context),
  );
}

/** Checks that the monitor's channels and dependencies exist. */
async function requireReferences(tx: Queryable, prepared: PreparedMonitor): Promise<void> {
  requireChannels(prepared, await selectChannels(tx));
  await requireDependencies(tx, { written: [prepared.definition], removed: [] });
}

function writeRoutes(app: Router, context: ApiContext): void {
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
        await requireReferences(tx, prepared);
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
      requireSameId(body.id, id, FIXED_ID);
      await changeSigned(context, actor, async (tx, { closings }) => {
        await shareLock(tx, 'telling');
        await requireReferences(tx, prepared);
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

function patchRoute(app: Router, context: ApiContext): void {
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
        await requireReferences(tx, prepared);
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
  requireSameId(input.id, id, FIXED_ID);
  return prepareMonitor({ ...input, id }, {}, enrolled);
}

function deleteRoute(app: Router, context: ApiContext): void {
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
    async ({ params: { id }, actor, headers }, reply) => {
      await changeSigned(context, actor, async (tx, change) => {
        await requireDependencies(tx, { written: [], removed: [id] });
        await change.closings.expect([id]);
        // Serialises the deletion with the opening of an incident.
        await lockMonitor(tx, id);
        const stored = await requireMonitor(tx, id);
        requireUnchanged(headers, etagOf(stored), id);
        await removeMonitors(tx, [stored], change);
      });
      context.cycle.monitorsChanged([id]);
      return reply.status(204).send(null);
    },
  );
}
