/** Decides the teams of an SLO, a window, a silence or a status page that is being written. */
import { TrustMonitorError, type Claim, type Selector } from '@trustmonitor/protocol';
import { isDeepStrictEqual } from 'node:util';
import type { Queryable } from '../store/database.ts';
import { selectClaimed, type ClaimedKind } from './claims-table.ts';
import type { Reach } from './reach.ts';
import { NO_TEAM, addEnclosing, claimAmong, claimUnambiguous, contains } from './rules.ts';
import { selectTeams } from './teams-table.ts';

export interface Selecting {
  readonly kind: ClaimedKind;
  /** Absent for a new silence. */
  readonly id?: string;
  readonly selectors: readonly Selector[];
  /** The pointer of the selectors. */
  readonly where: string;
}

export const takenId = (id: string): TrustMonitorError =>
  new TrustMonitorError('auth.forbidden', `the id ${id} is not available to your teams`, {
    where: '/id',
    hint: 'Choose another id.',
  });

/**
 * It keeps its teams unless a new selector leaves them. A writer holds the lock `telling`, so that no
 * team changes meanwhile. Throws `auth.forbidden`.
 */
export async function decideClaim(
  db: Queryable,
  reach: Reach,
  { kind, id, selectors, where }: Selecting,
): Promise<Claim> {
  const all = await selectTeams(db);
  if (all.length === 0 && !reach.isLimited) return NO_TEAM;
  const [stored] = id === undefined ? [] : await selectClaimed(db, kind, id);
  if (stored !== undefined && !reach.has(stored.claim)) throw takenId(stored.id);
  if (stored?.claim && isDeepStrictEqual(stored.selectors, selectors)) return stored.claim;

  const monitors = await reach.readMonitors(db);
  const added = selectors.filter(
    (one) => !stored?.selectors.some((old) => isDeepStrictEqual(old, one)),
  );
  const { teams: own } = reach;
  if (
    own !== null &&
    (selectors.length === 0 || !added.every((one) => contains(own, one, monitors)))
  ) {
    throw reach.refusal('it must select monitors of your teams, and no others', where);
  }
  const { teams, isJoint = false } = stored?.claim ?? NO_TEAM;
  const owners = all.filter((team) => teams.includes(team.id));
  const staying = owners.filter((team) => added.every((one) => contains([team], one, monitors)));
  if (!isJoint && staying.length > 0) return { teams: staying.map((team) => team.id) };
  if (own === null) return claimUnambiguous(all, selectors, monitors);
  const claim = claimAmong(own, selectors, monitors);
  if (!reach.has(claim)) throw reach.refusal('it names a monitor that has left your teams', where);
  return claim.isJoint === true ? claim : claimAmong(addEnclosing(own, all), selectors, monitors);
}

/** The ids of those that the caller's teams own; null without a limit. */
export async function listOwn(db: Queryable, reach: Reach, kind: ClaimedKind) {
  if (!reach.isLimited) return null;
  return (await selectClaimed(db, kind)).flatMap(({ id, claim }) => (reach.has(claim) ? [id] : []));
}

/** Always true without a limit. */
export async function isOwn(
  db: Queryable,
  reach: Reach,
  kind: ClaimedKind,
  id: string | undefined,
) {
  if (!reach.isLimited) return true;
  const [stored] = id === undefined ? [] : await selectClaimed(db, kind, id);
  return reach.has(stored?.claim ?? null);
}

/** The field `teams` of an API resource. */
export const showTeams = (owned: Claim | null): { teams?: string[] } =>
  owned === null || owned.teams.length === 0 ? {} : { teams: [...owned.teams] };
