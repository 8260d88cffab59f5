/** Routes to read the status of SLOs, and to write those that span several monitors. */
import {
  OwnerName,
  PageOf,
  PageQuery,
  Slo,
  SloBudgetHistory,
  SloDetail,
  SloId,
  SloInput,
  SloResource,
  Slug,
  Strict,
  TrustMonitorError,
  completeSlo,
  requireSloRegions,
  writtenSlo,
} from '@trustmonitor/protocol';
import Type from 'typebox';
import { budgetHistory } from '../../alerting/slo/budget-history.ts';
import { loadObjectives, type SloSelection } from '../../alerting/slo/objectives.ts';
import { budgetSpending } from '../../alerting/slo/spending.ts';
import { QUICK } from '../../history/timeline/timelines.ts';
import { statusesOf } from '../../alerting/slo/status.ts';
import { selectSlo } from '../../alerting/slo/slos-table.ts';
import type { ApiContext, Router } from '../http/context.ts';
import { endpoints, type Endpoints } from '../http/endpoints.ts';
import { paginate } from '../http/pagination.ts';
import { acceptEitherForm } from '../http/written.ts';
import { requireSameId } from '../../platform/runtime/input-errors.ts';
import { saveSlo, deleteSlo, requireUnowned, noSlo } from '../../alerting/slo/change.ts';
import { idIn, ofClaimed, reachIn, type TeamGuard } from '../http/access/teams.ts';
import { takenId, listOwn, type Reach } from '../../platform/teams/index.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { readSuppressions } from '../../alerting/slo/suppressions.ts';
import { CHANGES_SETTINGS } from '../http/gap-review.ts';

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
  writeRoutes(api, context);
}

async function loadWithin(db: Queryable, selection: SloSelection, reach: Reach) {
  const own = await listOwn(db, reach, 'slo');
  return (await loadObjectives(db, selection)).filter(({ id, selector, members }) =>
    selector === null
      ? members.every((monitor) => reach.has(monitor))
      : (own?.includes(id) ?? true),
  );
}

const ofOwnOrNewSlo: TeamGuard = async (request, reach, db) => {
  const stored = await selectSlo(db, idIn(request));
  if (stored === null || reach.has(stored.claim)) return;
  throw takenId(idIn(request));
};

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
      const statuses = await statusesOf(database, page.data, clock(), QUICK);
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
    handler: async (request) => {
      const { id } = request.params;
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

function writeRoutes(api: Endpoints, { database, keyRings }: ApiContext): void {
  const load = async (id: string) => (await selectSlo(database, id))?.definition;

  api.post('/v1/slos', {
    config: CHANGES_SETTINGS,
    scope: 'monitors:write',
    teams: 'filtered',
    summary: 'Create an SLO for several monitors',
    body: SloInput,
    response: { 201: Slo },
    handler: async (request, reply) => {
      const { body, actor } = request;
      const definition = completeSlo(body);
      requireSloRegions(definition.level, keyRings.members);
      const { id } = definition;
      await saveSlo(database, definition, { actor, reach: reachIn(request) }, (stored) => {
        if (stored === null) return;
        throw new TrustMonitorError('conflict', `there is an objective ${id} already`, {
          where: '/id',
          hint: 'Replace it with PUT, or choose another id.',
        });
      });
      return reply.status(201).header('location', `/v1/slos/${id}`).send(definition);
    },
  });

  api.put('/v1/slos/:id', {
    config: CHANGES_SETTINGS,
    scope: 'monitors:write',
    teams: ofOwnOrNewSlo,
    summary: 'Create or replace an SLO for several monitors',
    params: Strict({ id: Slug }),
    body: SloInput,
    response: { 200: Slo },
    preValidation: acceptEitherForm(Slo, writtenSlo, load),
    handler: async (request) => {
      const [{ id }, { body, actor }] = [request.params, request];
      const definition = completeSlo({ id, ...body });
      requireSloRegions(definition.level, keyRings.members);
      requireSameId(definition.id, id);
      await saveSlo(database, definition, { actor, reach: reachIn(request) }, requireUnowned);
      return definition;
    },
  });

  api.delete('/v1/slos/:id', {
    scope: 'monitors:write',
    teams: ofClaimed('objective', 'slo'),
    summary: 'Delete an SLO for several monitors',
    params: Strict({ id: Slug }),
    description: 'To delete one that was applied, name its `owner`.',
    querystring: Type.Object({ owner: Type.Optional(OwnerName) }),
    handler: ({ params: { id }, query, actor }) => deleteSlo(database, id, actor, query.owner),
  });
}
