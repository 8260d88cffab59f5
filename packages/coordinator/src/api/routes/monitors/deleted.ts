/** Lists deleted monitors, and restores them. */
import {
  DeletedMonitorDetail,
  DeletedMonitorResource,
  PageOf,
  PageQuery,
  RESTORABLE_DAYS,
  RestoreInput,
  RestoreResult,
  Slug,
  Strict,
  TotalQuery,
  checkKindOf,
  targetOf,
  writtenMonitor,
} from '@trustmonitor/protocol';
import {
  PLACE_PATTERN,
  countDeleted,
  selectDeletedPlaces,
} from '../../../manage/monitors/deleted/deleted-table.ts';
import { planRestore, type Return } from '../../../manage/monitors/deleted/plan-restore.ts';
import { restoreMonitors } from '../../../manage/monitors/deleted/restore.ts';
import { found } from '../../../platform/runtime/input-errors.ts';
import { ofMonitor, reachIn } from '../../http/access/teams.ts';
import type { ApiContext, Router } from '../../http/context.ts';
import { endpoints } from '../../http/endpoints.ts';
import { MonitorSelection } from '../../http/monitor-selection.ts';
import { paginate } from '../../http/pagination.ts';
import { describeRun } from '../../http/resources/run.ts';

const BY_PLACE = { key: 'place', pattern: PLACE_PATTERN } as const;

export function deletedMonitorRoutes(app: Router, context: ApiContext): void {
  const [api, { database }] = [endpoints(app, 'monitors'), context];

  api.get('/v1/deleted-monitors', {
    scope: 'monitors:read',
    teams: 'filtered',
    summary: `List the monitors that were deleted in the last ${RESTORABLE_DAYS} days, latest first`,
    querystring: Strict({ ...PageQuery.properties, ...TotalQuery, q: MonitorSelection.q }),
    response: { 200: PageOf(DeletedMonitorResource) },
    handler: async (request) => {
      const { query } = request;
      const filter = { text: query.q ?? null, among: await reachIn(request).ids(database) };
      const page = await paginate(query, BY_PLACE, (after, limit) =>
        selectDeletedPlaces(database, filter, after, limit),
      );
      const ids = page.data.map(({ id }) => id);
      const plan = await planRestore(database, ids, describeRun(request, context));
      return {
        ...page,
        // A monitor may have been restored between the statements.
        data: ids.flatMap((id) => plan.get(id) ?? []).map(showDeleted),
        ...(query.total === true && { total: await countDeleted(database, filter) }),
      };
    },
  });

  api.get('/v1/deleted-monitors/:id', {
    config: { absentStatus: 404 },
    scope: 'monitors:read',
    teams: ofMonitor,
    summary: 'Show a deleted monitor, and what restoring it would do',
    params: Strict({ id: Slug }),
    response: { 200: DeletedMonitorDetail },
    handler: async (request) => {
      const { id } = request.params;
      const plan = await planRestore(database, [id], describeRun(request, context));
      const one = found(plan.get(id) ?? null, `deleted monitor ${id}`);
      const others = [...plan].filter(([other, { obstacle }]) => other !== id && obstacle === null);
      const along = others.map(
        ([, { definition }]) => `${definition.name} is restored with it, because it needs that.`,
      );
      return {
        ...showDeleted(one),
        spec: { ...writtenMonitor(one.deleted.definition) },
        notes: one.obstacle === null ? [...along, ...one.notes] : [],
      };
    },
  });

  api.post('/v1/deleted-monitors/restore', {
    config: { changes: ({ body }) => ({ monitors: (body as RestoreInput).ids, settings: false }) },
    scope: 'monitors:write',
    teams: 'filtered',
    operationId: 'restoreMonitors',
    summary: 'Restore deleted monitors, with their secrets',
    description: 'One that is refused does not hold back the others: read `change` of each.',
    body: RestoreInput,
    response: { 200: RestoreResult },
    handler: (request) =>
      restoreMonitors(context, request.body.ids, describeRun(request, context), {
        actor: request.actor,
        confirm: (tx) => request.permission?.confirm(tx),
      }),
  });
}

function showDeleted({ deleted, obstacle }: Return): DeletedMonitorResource {
  const { id, name, check } = deleted.definition;
  return {
    id,
    name,
    group: deleted.group,
    type: checkKindOf(check).type,
    target: targetOf(check),
    teams: deleted.teams,
    deletedAt: deleted.deletedAt.toISOString(),
    restorableUntil: deleted.restorableUntil.toISOString(),
    obstacle,
  };
}
