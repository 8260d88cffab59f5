/** Routes to read the status of SLOs, and to write those that span several monitors. */
import {
  OwnerName,
  PageOf,
  PageQuery,
  Slo,
  SloBudgetHistory,
  SloDetail,
  SloId,
  SloResource,
  Slug,
  Strict,
  SLO_KIND,
} from '@trustmonitor/protocol';
import Type from 'typebox';
import { budgetHistory } from '../../alerting/slo/budget-history.ts';
import { loadObjectives, type SloSelection } from '../../alerting/slo/objectives.ts';
import { budgetSpending } from '../../alerting/slo/spending.ts';
import { statusesOf } from '../../alerting/slo/status.ts';
import { selectSlo } from '../../alerting/slo/slos-table.ts';
import type { ApiContext, Router } from '../http/context.ts';
import { endpoints, type Endpoints } from '../http/endpoints.ts';
import { paginate } from '../http/pagination.ts';
import { requireUnowned, noSlo } from '../../alerting/slo/change.ts';
import { reachIn } from '../http/access/teams.ts';
import { listOwn, type Reach } from '../../platform/teams/index.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { readSuppressions } from '../../alerting/slo/suppressions.ts';
import { CHANGES_SLO } from '../http/gap-review.ts';
import { ResourceRoutes } from '../http/resources/routes.ts';
import { etagOfState } from '../http/preconditions.ts';
import { SLOS } from '../../alerting/slo/resource.ts';

const BY_ID = { key: 'id', pattern: /^[a-z0-9:-]{1,80}$/ } as const;

const Query = Strict({
  ...PageQuery.properties,
  monitor: Type.Optional(
    Type.String({ ...Slug, description: 'Only SLOs that cover this monitor.' }),
  ),
});

export function sloRoutes(app: Router, context: ApiContext): void {
  const api = endpoints(app, 'service levels');
  readRoutes(api, context);
  budgetRoute(api, context);
  new ResourceRoutes(api, context, {
    kind: SLO_KIND,
    storage: SLOS,
    show: ({ definition }) => definition,
    answer: Slo,
    complete: Slo,
    config: CHANGES_SLO,
    notes: { delete: 'To delete one that was applied, name its `owner`.' },
    deleteQuery: { owner: Type.Optional(OwnerName) },
    requireChangeable(stored, { method, query }) {
      if (method !== 'DELETE' || stored.owner !== (query as { owner?: string }).owner)
        requireUnowned(stored);
    },
    missing: noSlo,
    reviewDeletion: () => ['Its error budget is not tracked any more, and its alerts end.'],
    existsCode: 'conflict',
  }).addWrites();
}

async function loadWithin(db: Queryable, selection: SloSelection, reach: Reach) {
  const own = await listOwn(db, reach, 'slo');
  return (await loadObjectives(db, selection)).filter(({ id, selector, members }) =>
    selector === null
      ? members.every((monitor) => reach.has(monitor))
      : (own?.includes(id) ?? true),
  );
}

function readRoutes(api: Endpoints, { database, clock, settings }: ApiContext): void {
  api.get('/v1/slos', {
    config: { isLong: true },
    scope: 'monitors:read',
    teams: 'filtered',
    summary: 'List SLOs with their error budgets, by id',
    querystring: Query,
    response: { 200: PageOf(SloResource) },
    handler: async (request) => {
      const [{ query }, reach] = [request, reachIn(request)];
      const selection = query.monitor === undefined ? {} : { monitor: query.monitor };
      const page = await paginate(query, BY_ID, async (after) =>
        (await loadWithin(database, selection, reach)).filter(({ id }) => id > (after ?? '')),
      );
      const statuses = await statusesOf(database, page.data, clock());
      const byId = new Map(statuses.map((status) => [status.id, status]));
      return { ...page, data: page.data.flatMap(({ id }) => byId.get(id) ?? []) };
    },
  });

  api.get('/v1/slos/:id', {
    scope: 'monitors:read',
    teams: 'filtered',
    summary: 'Show an SLO and the incidents that used its budget',
    params: Strict({ id: SloId }),
    response: { 200: SloDetail },
    handler: async (request, reply) => {
      const { id } = request.params;
      // First, so that the ETag is never newer than the body.
      const stored = await selectSlo(database, id);
      const [objective] = await loadWithin(database, { id }, reachIn(request));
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
      if (stored !== null) reply.header('etag', etagOfState(stored.definition));
      return { ...status, ...(await readSuppressions(database, status)), spending };
    },
  });
}

function budgetRoute(api: Endpoints, { database, reader, clock }: ApiContext): void {
  api.get('/v1/slos/:id/budget', {
    config: { isLong: true },
    scope: 'monitors:read',
    teams: 'filtered',
    summary: 'Show how the error budget of an SLO was spent over its window',
    params: Strict({ id: SloId }),
    response: { 200: SloBudgetHistory },
    handler: async (request) => {
      const { id } = request.params;
      const [objective] = await loadWithin(database, { id }, reachIn(request));
      if (objective === undefined) throw noSlo(id);
      return budgetHistory(reader, objective, clock());
    },
  });
}
