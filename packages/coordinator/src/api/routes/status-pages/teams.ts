/** Keeps people who are limited to teams to the pages of those teams. */
import { idIn, outOfReach, type TeamGuard } from '../../http/access/teams.ts';
import { hasPage } from '../../../publishing/status-pages/definitions/teams.ts';
import { selectDeclared } from '../../../publishing/status-pages/tables/declared-table.ts';

/** For a path whose `:id` is a page's. */
export const ofPage: TeamGuard = async (request, reach, db) => {
  if (!(await hasPage(db, reach, idIn(request)))) throw outOfReach('status page', idIn(request));
};

/** For a path whose `:id` is a declared incident's. */
export const ofDeclared: TeamGuard = async (request, reach, db) => {
  const declared = await selectDeclared(db, idIn(request));
  if (!(await hasPage(db, reach, declared?.page)))
    throw outOfReach('declared incident', idIn(request));
};
