/** Monitors: CRUD with revisions as ETags, and pausing. */
import {
  Monitor,
  MonitorInput,
  allowsStatus,
  type MonitorPatch,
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
  MONITOR_KIND,
} from '@trustmonitor/protocol';
import type { FastifyRequest } from 'fastify';
import Type, { type Static } from 'typebox';
import { readMaintenanceState } from '../../../history/uptime/maintenance-state.ts';
import { openSecrets, type PreparedMonitor } from '../../../manage/monitors/monitor-secrets.ts';
import { keepJudgements } from '../../../manage/monitors/kept-judgements.ts';
import { prepareMonitor, writeMonitor } from '../../../manage/monitors/monitors.ts';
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
import { patchInput } from '../../http/written.ts';
import { showMonitor } from './show-monitor.ts';
import { requireSameId } from '../../../platform/runtime/input-errors.ts';
import { outOfReach, reachIn } from '../../http/access/teams.ts';
import { CHANGES_MONITOR, addToReview } from '../../http/gap-review.ts';
import { ResourceRoutes } from '../../http/resources/routes.ts';
import { MONITORS } from '../../../manage/monitors/resource.ts';
import { withNamesakeIds } from '../../../manage/monitors/namesake-ids.ts';
import { isAdminIn } from '../../http/access/auth.ts';
import { describeDeletion } from '../../../manage/monitors/review-deletion.ts';

const ListQuery = Strict({
  ...PageQuery.properties,
  ...TotalQuery,
  ...MonitorSelection,
  sort: MonitorOrder,
});

export function monitorRoutes(app: Router, context: ApiContext): void {
  const api = endpoints(app, 'monitors');
  listRoute(api, context);
  const { keyRings, loop, clock } = context;
  new ResourceRoutes(api, context, {
    kind: { ...MONITOR_KIND, input: MonitorInput },
    storage: {
      ...MONITORS,
      // An unchanged monitor keeps its revision.
      async write(tx, all, { box, reach }, by) {
        for (const { item } of all) await writeMonitor(tx, item, box, { ...by, reach });
      },
    } satisfies typeof MONITORS,
    show: async (stored, request, database) =>
      showMonitor(
        stored,
        { ...context, database },
        request,
        await readMaintenanceState(database, clock()),
      ),
    etagOf: ({ revision }) => `"${revision}"`,
    complete: Type.Omit(Monitor, ['client'], { additionalProperties: false }),
    config: CHANGES_MONITOR,
    notes: {
      write: 'Pausing it with `enabled: false` closes its open incident.',
      delete: 'This closes its open incident. Its history stays.',
    },
    prepare: (input, _id, stored) =>
      prepareMonitor(keepJudgements(input, stored?.definition), {}, keyRings.members),
    patch: (stored, patch) => patched(stored, patch, keyRings.members),
    createQuery: {
      secretsOf: Type.Optional(
        Type.With(Slug, {
          description: 'For a clone: the monitor whose stored secrets it refers to.',
        }),
      ),
    },
    async identify(input, request) {
      const { body, notes } = await withNamesakeIds(
        context.database,
        { monitors: [input] },
        reachIn(request),
      );
      addToReview(request, notes);
      return body.monitors[0] ?? input;
    },
    completeNew: (item, request) => copySecrets(item, request, context),
    existsCode: 'monitor.exists',
    reviewDeletion: ({ definition }) => describeDeletion(context.database, [definition.id]),
    onChanged: (id) => loop.monitorsChanged([id]),
  })
    .addGet()
    .addWrites();
}

/** A clone keeps the secrets that an edit of the original would keep. */
async function copySecrets(
  clone: PreparedMonitor,
  request: FastifyRequest,
  { database, secretBox: box }: ApiContext,
): Promise<PreparedMonitor> {
  const { secretsOf } = request.query as { readonly secretsOf?: string };
  if (secretsOf === undefined) return clone;
  const original = await selectMonitor(database, secretsOf);
  if (original === null || !reachIn(request).has(original)) throw outOfReach('monitor', secretsOf);
  return { ...clone, secrets: openSecrets(clone, original, { box, isAdmin: isAdminIn(request) }) };
}

function listRoute(api: Endpoints, context: ApiContext): void {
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
  const input = monitorInputParser.parse(patchInput(spec, patch), 'the monitor');
  requireSameId(input.id, id);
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
