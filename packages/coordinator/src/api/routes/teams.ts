/** Teams, and moves between them. Only an admin of everything changes a team, since its selector takes monitors in. */
import {
  PageOf,
  TeamResource,
  MoveInput,
  MoveResult,
  RESOURCE_KINDS,
  MONITOR_KIND,
  type Team,
  PageQuery,
  TEAM_KIND,
} from '@trustmonitor/protocol';
import { selectSelectable } from '../../platform/store/selectable-table.ts';
import { reachIn, idIn, outOfReach, type TeamGuard } from '../http/access/teams.ts';
import type { ApiContext, Router } from '../http/context.ts';
import { endpoints } from '../http/endpoints.ts';
import { selectTeams } from '../../platform/teams/teams-table.ts';
import { Reach, listOwn } from '../../platform/teams/index.ts';
import { moveToTeams } from '../../platform/teams/move.ts';
import { reachFor } from '../http/access/auth.ts';
import { CHANGES_TEAMS } from '../http/gap-review.ts';
import { ResourceRoutes } from '../http/resources/routes.ts';
import Type from 'typebox';
import { TEAMS } from '../../platform/resources/teams.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { BY_SLUG, pageOf, readCursor } from '../http/pagination.ts';
import { afterCommit } from '../../platform/store/held-commit.ts';

async function showTeams(db: Queryable, teams: readonly Team[]): Promise<TeamResource[]> {
  const all = await selectSelectable(db);
  const shown: TeamResource[] = [];
  for (const team of teams) {
    shown.push({
      ...team,
      monitors: all.filter((one) => one.teams.includes(team.id)).length,
      slos: (await listOwn(db, new Reach([team]), 'slo')) ?? [],
      statusPages: (await listOwn(db, new Reach([team]), 'status_page')) ?? [],
    });
  }
  return shown;
}

const ofTeam: TeamGuard = (request, reach) =>
  reach.teams?.some(({ id }) => id === idIn(request)) === true
    ? Promise.resolve()
    : Promise.reject(outOfReach('team', idIn(request)));

export function teamRoutes(app: Router, context: ApiContext): void {
  const { database, directory } = context;
  const api = endpoints(app, 'users');

  api.get('/v1/teams', {
    scope: 'users:read',
    teams: 'filtered',
    summary: 'List teams, by id; without `limit`, all of them',
    querystring: Type.Object(PageQuery.properties),
    response: { 200: PageOf(TeamResource) },
    handler: async (request) => {
      const teams = reachIn(request).teams ?? (await selectTeams(database));
      const after = readCursor(request.query.cursor, BY_SLUG.pattern) ?? '';
      const rest = teams.filter(({ id }) => id > after).toSorted((a, b) => (a.id < b.id ? -1 : 1));
      const page = pageOf(rest, request.query.limit ?? Infinity, ({ id }) => id);
      return { ...page, data: await showTeams(database, page.data) };
    },
  });

  new ResourceRoutes(api, context, {
    kind: TEAM_KIND,
    storage: TEAMS,
    show: async ({ definition }, _request, db) => (await showTeams(db, [definition]))[0],
    config: CHANGES_TEAMS,
    reviewDeletion: () => ['Its monitors stay.'],
    notes: { delete: 'It must have no members. Its monitors stay.' },
  })
    .addGet({ teams: ofTeam })
    .addWrites();

  api.post('/v1/moves', {
    config: CHANGES_TEAMS,
    scope: 'monitors:read',
    teams: 'filtered',
    operationId: 'moveToTeams',
    summary: 'Move monitors, SLOs, SLAs, maintenance windows or status pages to other teams',
    description: 'Atomic. Needs the scope that changes them, in the old and the new teams.',
    body: MoveInput,
    response: { 200: MoveResult },
    handler: async (request) => {
      const { body, actor } = request;
      const { scopes } = RESOURCE_KINDS.find(({ name }) => name === body.kind) ?? MONITOR_KIND;
      const [seen, writable] = [reachIn(request), reachFor(request, scopes.write)];
      const reach = seen.covers(writable) ? writable : new Reach([]);
      const result = await moveToTeams(database, body, { actor, reach });
      await afterCommit(() => (directory.generation += 1));
      await directory.refresh();
      return result;
    },
  });
}
