/** `GET .../changes`, for every resource of a monitors file. */
import {
  ChangeResource,
  MAINTENANCE_KIND,
  MONITOR_KIND,
  NAMED_SLA_KIND,
  PageOf,
  PageQuery,
  RESOURCE_KINDS,
  SLO_KIND,
  Slug,
  Strict,
  type ResourceKind,
} from '@trustmonitor/protocol';
import { ofMonitor, reachIn, type TeamRule } from '../http/access/teams.ts';
import type { ApiContext, Router } from '../http/context.ts';
import { endpoints } from '../http/endpoints.ts';
import { BY_UUID, paginate } from '../http/pagination.ts';
import { selectChanges } from '../../manage/versions/changes.ts';
import { addObstacles } from '../../manage/versions/obstacles.ts';
import { describeSingleRun } from '../http/resources/run.ts';
import { callerIn } from '../http/access/auth.ts';
import { reachOf } from '../../platform/teams/index.ts';

const TEAM_RULES = new Map<ResourceKind, TeamRule>([
  [MONITOR_KIND, ofMonitor],
  [SLO_KIND, 'filtered'],
  [NAMED_SLA_KIND, 'filtered'],
  [MAINTENANCE_KIND, 'filtered'],
]);

export function changeRoutes(app: Router, context: ApiContext): void {
  const { database } = context;
  for (const kind of RESOURCE_KINDS) {
    const isSingle = kind.isSingle === true;
    const teams = TEAM_RULES.get(kind);
    endpoints(app, 'changes').get(`${kind.path}${isSingle ? '' : '/:id'}/changes`, {
      scope: kind.scopes.read,
      ...(teams !== undefined && { teams }),
      summary: `List who changed what in ${isSingle ? 'the' : 'one of the'} ${kind.plural}, newest first`,
      ...(!isSingle && { params: Strict({ id: Slug }) }),
      querystring: PageQuery,
      response: { 200: PageOf(ChangeResource) },
      handler: async (request) => {
        const { id = kind.name } = request.params as { id?: string };
        const writable = reachOf(callerIn(request), kind.scopes.write);
        // A role in a team changes only the kinds that a team can have.
        const mayWrite = writable !== null && (teams !== undefined || !writable.isLimited);
        const reader = { reach: reachIn(request), mayWrite };
        const page = await paginate(request.query, BY_UUID, (before, limit) =>
          selectChanges(database, { kind, id }, { before, limit }, reader),
        );
        const run = { ...describeSingleRun(request, context), reach: writable ?? reader.reach };
        return { ...page, data: await addObstacles(database, { kind, id }, page.data, run) };
      },
    });
  }
}
