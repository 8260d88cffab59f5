/** Teams. Only an admin of everything changes one, since its selector decides what it sees. */
import {
  PageOf,
  Slug,
  Strict,
  TeamInput,
  TeamResource,
  isSelected,
  type Team,
} from '@trustmonitor/protocol';
import { selectSelectable } from '../../platform/store/selectable-table.ts';
import { reachIn } from '../http/access/teams.ts';
import type { ApiContext, Router } from '../http/context.ts';
import { endpoints } from '../http/endpoints.ts';
import { removeTeam, saveTeam } from '../../platform/teams/change.ts';
import { selectTeams } from '../../platform/teams/teams-table.ts';

const Path = Strict({ id: Slug });

export function teamRoutes(app: Router, { database }: ApiContext): void {
  const api = endpoints(app, 'users');
  const showing = async () => {
    const all = await selectSelectable(database);
    return (team: Team): TeamResource => ({
      ...team,
      monitors: all.filter((monitor) => isSelected(monitor, team.selector)).length,
    });
  };

  api.get('/v1/teams', {
    scope: 'users:read',
    teams: 'filtered',
    summary: 'List teams, by id',
    response: { 200: PageOf(TeamResource) },
    handler: async (request) => {
      const teams = reachIn(request).teams ?? (await selectTeams(database));
      return { data: teams.map(await showing()), nextCursor: null };
    },
  });

  api.put('/v1/teams/:id', {
    scope: 'admin',
    summary: 'Create or replace a team',
    params: Path,
    body: TeamInput,
    response: { 200: TeamResource },
    handler: async ({ params, body, actor }) =>
      (await showing())(await saveTeam(database, params.id, body, actor)),
  });

  api.delete('/v1/teams/:id', {
    scope: 'admin',
    summary: 'Delete a team that has no members; its monitors stay',
    params: Path,
    handler: ({ params, actor }) => removeTeam(database, params.id, actor),
  });
}
