/** Teams, and moves between them. Only an admin of everything changes a team, since its selector takes monitors in. */
import {
  PageOf,
  Slug,
  Strict,
  TeamInput,
  TeamResource,
  MoveInput,
  MoveResult,
  RESOURCE_KINDS,
  MONITOR_KIND,
  type Team,
} from '@trustmonitor/protocol';
import { selectSelectable } from '../../platform/store/selectable-table.ts';
import { reachIn } from '../http/access/teams.ts';
import type { ApiContext, Router } from '../http/context.ts';
import { endpoints } from '../http/endpoints.ts';
import { removeTeam, saveTeam } from '../../platform/teams/change.ts';
import { selectTeams } from '../../platform/teams/teams-table.ts';
import { Reach, listOwn } from '../../platform/teams/index.ts';
import { moveToTeams } from '../../platform/teams/move.ts';
import { reachFor } from '../http/access/auth.ts';
import { CHANGES_TEAMS } from '../http/gap-review.ts';

const Path = Strict({ id: Slug });

export function teamRoutes(app: Router, { database, directory }: ApiContext): void {
  const api = endpoints(app, 'users');
  const showing = async () => {
    const all = await selectSelectable(database);
    return async (team: Team): Promise<TeamResource> => ({
      ...team,
      monitors: all.filter(({ teams }) => teams.includes(team.id)).length,
      slos: (await listOwn(database, new Reach([team]), 'slo')) ?? [],
      statusPages: (await listOwn(database, new Reach([team]), 'status_page')) ?? [],
    });
  };

  api.get('/v1/teams', {
    scope: 'users:read',
    teams: 'filtered',
    summary: 'List teams, by id',
    response: { 200: PageOf(TeamResource) },
    handler: async (request) => {
      const teams = reachIn(request).teams ?? (await selectTeams(database));
      return { data: await Promise.all(teams.map(await showing())), nextCursor: null };
    },
  });

  api.put('/v1/teams/:id', {
    config: CHANGES_TEAMS,
    scope: 'admin',
    summary: 'Create or replace a team',
    params: Path,
    body: TeamInput,
    response: { 200: TeamResource },
    handler: async ({ params, body, actor }) => {
      // Saved first, so that the count includes the monitors that the selector takes in.
      const team = await saveTeam(database, params.id, body, actor);
      return (await showing())(team);
    },
  });

  api.post('/v1/moves', {
    config: CHANGES_TEAMS,
    scope: 'monitors:read',
    teams: 'filtered',
    operationId: 'moveToTeams',
    summary: 'Move monitors, SLOs, maintenance windows or status pages to other teams',
    description: 'Atomic. Needs the scope that changes them, in the old and the new teams.',
    body: MoveInput,
    response: { 200: MoveResult },
    handler: async (request) => {
      const { body, actor } = request;
      const { scopes } = RESOURCE_KINDS.find(({ name }) => name === body.kind) ?? MONITOR_KIND;
      const [seen, writable] = [reachIn(request), reachFor(request, scopes.write)];
      const reach = seen.covers(writable) ? writable : new Reach([]);
      const result = await moveToTeams(database, body, { actor, reach });
      directory.generation += 1;
      await directory.refresh();
      return result;
    },
  });

  api.delete('/v1/teams/:id', {
    config: CHANGES_TEAMS,
    scope: 'admin',
    summary: 'Delete a team that has no members; its monitors stay',
    params: Path,
    handler: ({ params, actor }) => removeTeam(database, params.id, actor),
  });
}
