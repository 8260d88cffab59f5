/** Monitors: CRUD with revisions as ETags, and pausing. */
import {
  Monitor,
  MonitorInput,
  allowsStatus,
  MonitorPatch,
  MonitorResource,
  PageOf,
  PageQuery,
  Slug,
  Strict,
  TotalQuery,
  monitorInputParser,
  withFirstNames,
  writtenMonitor,
  type Member,
} from '@trustmonitor/protocol';
import type { FastifyRequest } from 'fastify';
import type { Static, TSchema } from 'typebox';
import { readMaintenanceState } from '../../../history/uptime/maintenance-state.ts';
import {
  createMonitor,
  deleteMonitor,
  editMonitor,
  replaceMonitor,
  requireMonitor,
  type Editor,
  type Precondition,
} from '../../../manage/monitors/change.ts';
import type { PreparedMonitor } from '../../../manage/monitors/monitor-secrets.ts';
import { keepJudgements } from '../../../manage/monitors/kept-judgements.ts';
import { prepareMonitor } from '../../../manage/monitors/monitors.ts';
import { countMonitors, selectMonitorPlaces } from '../../../platform/store/monitor-lists.ts';
import {
  selectMonitor,
  selectMonitors,
  type StoredMonitor,
} from '../../../platform/store/monitors.ts';
import { mapInSlices } from '../../../platform/runtime/yield.ts';
import type { ApiContext, Router } from '../../http/context.ts';
import { endpoints, type Endpoints } from '../../http/endpoints.ts';
import {
  MonitorOrder,
  MonitorSelection,
  cursorOf,
  filterOf,
  orderOf,
} from '../../http/monitor-selection.ts';
import { limitOf, pageOf } from '../../http/pagination.ts';
import {
  PreconditionHeaders,
  requireCondition,
  requireUnchanged,
} from '../../http/preconditions.ts';
import { validatorOf } from '../../http/validate.ts';
import { anyPatch, merged, acceptEitherForm } from '../../http/written.ts';
import { etagOf, sendMonitor, showMonitor } from './show-monitor.ts';
import { requireSameId } from '../../../platform/runtime/input-errors.ts';
import { idIn, ofMonitor, reachIn, type TeamGuard } from '../../http/access/teams.ts';
import { takenId } from '../../../platform/teams/index.ts';
import { CHANGES_MONITOR } from '../../http/gap-review.ts';

const Path = Strict({ id: Slug });
const FIXED_ID = 'An id cannot be changed: create a new monitor and delete the old one.';

const ListQuery = Strict({
  ...PageQuery.properties,
  ...TotalQuery,
  ...MonitorSelection,
  sort: MonitorOrder,
});

export function monitorRoutes(app: Router, context: ApiContext): void {
  const api = endpoints(app, 'monitors');
  readRoutes(api, context);
  writeRoutes(api, context);
  changeRoutes(api, context);
}

function readRoutes(api: Endpoints, context: ApiContext): void {
  const { database } = context;

  api.get('/v1/monitors', {
    scope: 'monitors:read',
    teams: 'filtered',
    summary: 'List monitors, by id',
    querystring: ListQuery,
    response: { 200: PageOf(MonitorResource) },
    handler: async (request) => {
      const { query } = request;
      const limit = limitOf(query);
      const filter = filterOf(query, await reachIn(request).ids(database));
      const order = orderOf(query.sort, query.cursor);
      const places = await selectMonitorPlaces(database, filter, order, limit + 1);
      const page = pageOf(places, limit, cursorOf);
      const ids = page.data.map(({ id }) => id);
      const stored = await selectMonitors(database, ids);
      const byId = new Map(stored.map((monitor) => [monitor.definition.id, monitor]));
      const maintenance = await readMaintenanceState(database, context.clock());
      // A monitor may have been deleted between the two statements.
      const data = ids.flatMap((id) => byId.get(id) ?? []);
      return {
        ...page,
        data: await mapInSlices(data, (monitor) =>
          showMonitor(monitor, context, request, maintenance),
        ),
        ...(query.total === true ? { total: await countMonitors(database, filter) } : {}),
      };
    },
  });

  api.get('/v1/monitors/:id', {
    scope: 'monitors:read',
    teams: ofMonitor,
    summary: 'Show a monitor',
    params: Path,
    response: { 200: MonitorResource },
    handler: async ({ params }, reply) =>
      sendMonitor(reply, await requireMonitor(database, params.id), context),
  });
}

const asHeadersSay =
  (headers: PreconditionHeaders, id: string): Precondition =>
  (stored) =>
    requireUnchanged(headers, stored && etagOf(stored), id);

const editorOf = (request: Pick<FastifyRequest, 'actor' | 'token'>): Editor => ({
  actor: request.actor,
  reach: reachIn(request),
});

const ofOwnOrNewMonitor: TeamGuard = async (request, reach, db) => {
  const stored = await selectMonitor(db, idIn(request));
  if (stored !== null && !reach.has(stored)) throw takenId(idIn(request));
};

function writeRoutes(api: Endpoints, context: ApiContext): void {
  const { database, keyRings } = context;
  const load = async (id: string) => (await selectMonitor(database, id))?.definition;

  api.post('/v1/monitors', {
    config: CHANGES_MONITOR,
    scope: 'monitors:write',
    teams: 'filtered',
    summary: 'Create a monitor',
    body: MonitorInput,
    response: { 201: MonitorResource },
    handler: async (request, reply) => {
      const { body } = request;
      const prepared = prepareMonitor(body, {}, keyRings.members);
      const { id } = prepared.definition;
      await createMonitor(context, prepared, editorOf(request));
      reply.status(201).header('location', `/v1/monitors/${id}`);
      return sendMonitor(reply, await requireMonitor(database, id), context);
    },
  });

  api.put('/v1/monitors/:id', {
    config: CHANGES_MONITOR,
    scope: 'monitors:write',
    teams: ofOwnOrNewMonitor,
    summary: 'Create or replace a monitor; If-Match guards against lost updates',
    params: Path,
    headers: PreconditionHeaders,
    body: MonitorInput,
    response: { 200: MonitorResource },
    preValidation: acceptEitherForm(Monitor, writtenMonitor, load),
    handler: async (request, reply) => {
      const [{ id }, { body, headers }] = [request.params, request];
      const input = keepJudgements({ ...body, id }, await load(id));
      const prepared = prepareMonitor(input, {}, keyRings.members);
      requireSameId(body.id, id, FIXED_ID);
      await replaceMonitor(context, prepared, editorOf(request), asHeadersSay(headers, id));
      return sendMonitor(reply, await requireMonitor(database, id), context);
    },
  });
}

function changeRoutes(api: Endpoints, context: ApiContext): void {
  const { database, keyRings } = context;
  api.patch('/v1/monitors/:id', {
    config: CHANGES_MONITOR,
    scope: 'monitors:write',
    teams: ofMonitor,
    summary: 'Change fields of a monitor, or pause and resume it (JSON Merge Patch of `spec`)',
    description: 'Pausing closes its open incident.',
    params: Path,
    headers: PreconditionHeaders,
    body: MonitorPatch,
    response: { 200: MonitorResource },
    // The patched result is validated instead, so that errors point into it.
    validatorCompiler: ({ schema, httpPart }) =>
      httpPart === 'body' ? anyPatch : validatorOf(schema as TSchema, httpPart),
    handler: async (request, reply) => {
      const [{ id }, { body, headers }] = [request.params, request];
      requireCondition(headers);
      await editMonitor(context, id, editorOf(request), (stored) => {
        requireUnchanged(headers, etagOf(stored), id);
        return patched(stored, body, keyRings.members);
      });
      return sendMonitor(reply, await requireMonitor(database, id), context);
    },
  });

  api.delete('/v1/monitors/:id', {
    scope: 'monitors:write',
    teams: ofMonitor,
    summary: 'Delete a monitor and close its open incident; its history stays',
    params: Path,
    headers: PreconditionHeaders,
    handler: (request) => {
      const { id } = request.params;
      return deleteMonitor(context, id, editorOf(request), asHeadersSay(request.headers, id));
    },
  });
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
  const patch = withFirstNames({ ...others, ...(enabled === undefined ? {} : { enabled }) });
  const spec = writtenMonitor(withoutFormerStatus(definition, patch.expected_status));
  const input = monitorInputParser.parse(merged(spec, patch), 'the monitor');
  requireSameId(input.id, id, FIXED_ID);
  return prepareMonitor({ ...input, id }, {}, enrolled);
}

/** `expected_status` is stored as an assertion, so a new one replaces that and any that rule it out. */
function withoutFormerStatus(monitor: Monitor, status: unknown): Monitor {
  if (typeof status !== 'number') return monitor;
  const assertions = monitor.check.assertions.filter(
    (one) => !(one.subject === 'status' && one.op === '==') && allowsStatus(one, status),
  );
  return { ...monitor, check: { ...monitor.check, assertions } };
}
