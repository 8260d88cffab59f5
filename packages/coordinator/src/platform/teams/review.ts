/** Decides the teams of stored rows: after a move, a change of a team, or a write by an earlier release. */
import { isSelected, type Claim, type Team } from '@trustmonitor/protocol';
import { isDeepStrictEqual } from 'node:util';
import { lock } from '../store/advisory-locks.ts';
import type { Database, Queryable } from '../store/database.ts';
import { lockMonitors } from '../store/monitors.ts';
import {
  CLAIMED_KINDS,
  hasUnclaimed,
  selectClaimed,
  updateClaim,
  type Claimed,
} from './claims-table.ts';
import {
  selectEverSelectable,
  selectUnclaimedMonitors,
  updateMemberships,
} from './members-table.ts';
import {
  claimAmong,
  claimUnambiguous,
  indexMonitors,
  placeMonitor,
  touches,
  addEnclosing,
  type Monitors,
} from './rules.ts';
import { selectTeams, selectUnsettled, settleTeams, type UnsettledTeam } from './teams-table.ts';

export const namesAny = ({ selectors }: Claimed, ids: ReadonlySet<string>): boolean =>
  selectors.some(({ monitors = [] }) => monitors.some((id) => ids.has(id)));

type Decide = (one: Claimed, teams: readonly Team[], monitors: Monitors) => Claim;

/** An owner that still contains it stays, however other teams have named their monitors. */
export const reclaim: Decide = ({ claim, selectors }, teams, monitors) => {
  const owners = teams.filter(({ id }) => claim?.teams.includes(id));
  const kept = claimAmong(addEnclosing(owners, teams), selectors, monitors);
  const found = claimUnambiguous(teams, selectors, monitors);
  if (kept.teams.length === 0) return found;
  if (found.teams.length === 0 || found.isJoint === true) return kept;
  if (kept.isJoint === true) return found;
  return { teams: [...new Set([...kept.teams, ...found.teams])].toSorted() };
};

export async function reviewClaims(
  tx: Queryable,
  isConcerned: (one: Claimed, monitors: Monitors) => boolean,
  decide = reclaim,
): Promise<void> {
  const teams = await selectTeams(tx);
  const monitors = indexMonitors(await selectEverSelectable(tx, null));
  for (const kind of CLAIMED_KINDS) {
    for (const one of await selectClaimed(tx, kind)) {
      if (!isConcerned(one, monitors)) continue;
      const claim = decide(one, teams, monitors);
      if (!isDeepStrictEqual(claim, one.claim)) await updateClaim(tx, kind, one.id, claim);
    }
  }
}

/** In earlier releases, a monitor belongs to every team whose selector matches it. */
export async function placeUnclaimed(
  db: Queryable,
  teams: readonly Team[],
  ids: readonly string[] | null,
) {
  const unclaimed = await selectUnclaimedMonitors(db, ids);
  return unclaimed.map((one) => ({ ...one, teams: placeMonitor(teams, undefined, one) }));
}

/** Blocks all writers of what teams own until the transaction ends, and leaves nothing undecided. */
export async function lockClaims(tx: Queryable): Promise<void> {
  await lock(tx, 'telling');
  const placed = await placeUnclaimed(tx, await selectTeams(tx), null);
  await lockMonitors(
    tx,
    placed.map(({ id }) => id),
  );
  await updateMemberships(tx, placed);
  await followTeams(tx);
  await reviewClaims(tx, ({ claim }) => claim === null);
}

/** Gives what an earlier release wrote the teams that it has there. */
export async function claimUnclaimed(database: Database): Promise<void> {
  if (await hasUnclaimed(database)) await database.transaction(lockClaims);
}

/** Follows the teams that were created, changed or deleted. Call `lockClaims` first. */
export async function followTeams(tx: Queryable): Promise<void> {
  const unsettled = await selectUnsettled(tx);
  for (const team of unsettled) await followWithMonitors(tx, team);
  for (const team of unsettled) await followWithClaims(tx, team);
  if (unsettled.length > 0) await settleTeams(tx);
}

/** The team gains the monitors that its selector begins to match, and loses those that it stops matching. */
async function followWithMonitors(tx: Queryable, { id, before, after }: UnsettledTeam) {
  const moved = (await selectEverSelectable(tx, null)).flatMap((monitor) => {
    const [matched, matches] = [before, after].map(
      (selector) => selector !== null && isSelected(monitor, selector),
    );
    if ((after !== null && matched === matches) || matches === monitor.teams.includes(id))
      return [];
    const others = monitor.teams.filter((team) => team !== id);
    return [{ ...monitor, teams: matches === true ? [...others, id].toSorted() : others }];
  });
  await lockMonitors(
    tx,
    moved.map((monitor) => monitor.id),
  );
  await updateMemberships(tx, moved);
}

async function followWithClaims(tx: Queryable, { id, after }: UnsettledTeam) {
  await reviewClaims(
    tx,
    ({ claim, selectors }, monitors) =>
      claim?.teams.includes(id) === true ||
      (after !== null &&
        selectors.some((selector) => touches({ id, selector: after }, selector, monitors))),
    (one, teams, monitors) => {
      const { claim } = one;
      const found = reclaim(one, teams, monitors);
      // What other teams own is never taken from them.
      const isOthers = claim !== null && claim.teams.length > 0 && !claim.teams.includes(id);
      const isShared =
        found.isJoint !== true && claim?.teams.every((team) => found.teams.includes(team));
      return isOthers && isShared !== true ? claim : found;
    },
  );
}
