/** Moves monitors, SLOs, maintenance windows and status pages to other teams. */
import {
  TrustMonitorError,
  dependencyIdsOf,
  sharesTeam,
  type Claim,
  type MoveInput,
  type MoveResult,
  type Team,
} from '@trustmonitor/protocol';
import { isDeepStrictEqual } from 'node:util';
import { invalidInput, notFound } from '../runtime/input-errors.ts';
import { insertAudit, type Actor } from '../store/audit.ts';
import type { Database, Queryable } from '../store/database.ts';
import {
  lockMonitors,
  selectDependents,
  selectMonitors,
  type StoredMonitor,
} from '../store/monitors.ts';
import { selectClaimed, updateClaim, updateOccurrenceClaims } from './claims-table.ts';
import { recordMoves } from './membership.ts';
import type { Reach } from './reach.ts';
import { lockClaims, namesAny, reclaim, reviewClaims } from './review.ts';
import { addEnclosing, claimAmong, touches } from './rules.ts';
import { selectTeams } from './teams-table.ts';
import { keepingRegions } from './regions.ts';

interface Mover {
  readonly actor: Actor;
  /** Where they may write that kind. */
  readonly reach: Reach;
}

interface Move extends Mover {
  readonly all: readonly Team[];
  /** Those that were asked for, and those around them. */
  readonly to: readonly Team[];
}

/** Moves all or none. */
export function moveToTeams(database: Database, input: MoveInput, by: Mover): Promise<MoveResult> {
  const { kind = 'monitor', ids, teams } = input;
  if (!by.reach.has({ teams, isJoint: true })) throw lacksRights('/teams');
  return database.transaction(async (tx) => {
    await lockClaims(tx);
    const all = await selectTeams(tx);
    const unknown = teams.find((id) => !all.some((team) => team.id === id));
    if (unknown !== undefined) {
      throw invalidInput(
        '/teams',
        `there is no team ${unknown}`,
        '`trustmonitor teams` lists existing ones.',
      );
    }
    const to = addEnclosing(
      all.filter(({ id }) => teams.includes(id)),
      all,
    );
    const move = { ...by, all, to };
    const moved = await (kind === 'monitor'
      ? moveMonitors(tx, ids, move)
      : moveClaimed(tx, kind, ids, move));
    return { moved, teams: to.map(({ id }) => id) };
  });
}

const lacksRights = (where: string): TrustMonitorError =>
  new TrustMonitorError('auth.forbidden', 'a move needs rights in the old and the new teams', {
    where,
    hint: 'Ask somebody who is an editor of both, or of everything.',
  });

function requireMovable(what: string, claim: Claim | null, { reach, all }: Move): void {
  if (claim === null || !reach.has(claim)) throw notFound(`${what} that you may move`);
  const acting = addEnclosing(reach.teams, all);
  if (!claim.teams.every((id) => acting.some((team) => team.id === id))) throw lacksRights('/ids');
}

async function moveMonitors(tx: Queryable, ids: readonly string[], move: Move): Promise<string[]> {
  await lockMonitors(tx, ids);
  const stored = await selectMonitors(tx, ids);
  for (const id of ids) {
    requireMovable(`monitor ${id}`, stored.find((one) => one.definition.id === id) ?? null, move);
  }
  const teams = move.to.map(({ id }) => id).toSorted();
  for (const monitor of stored) requireNoChannelLeft(monitor, move);
  await requireNoDependencyLeft(tx, new Set(ids), teams, move.reach);
  const placed = stored.map(({ definition, teams: from }) => ({ ...definition, teams, from }));
  const moved = await keepingRegions(tx, () => recordMoves(tx, placed, move.actor));
  await reviewClaims(tx, (one) => move.reach.has(one.claim) && namesAny(one, moved), followOrStay);
  return [...moved];
}

/** What names only moved monitors follows them. What also has others of its team stays there. */
const followOrStay: typeof reclaim = (one, teams, monitors) => {
  const { claim, selectors } = one;
  const found = reclaim(one, teams, monitors);
  if (claim === null || claim.teams.length === 0 || claim.isJoint === true) return found;
  if (found.teams.length > 0 && found.isJoint !== true) return found;
  const isNeeded = teams.some(
    (team) =>
      claim.teams.includes(team.id) && selectors.some((part) => touches(team, part, monitors)),
  );
  return isNeeded ? claim : claimAmong(teams, selectors, monitors);
};

/** The new team could otherwise page the old one. */
function requireNoChannelLeft({ definition, teams }: StoredMonitor, { all, to }: Move): void {
  const isIn = (some: readonly Team[], id: string) =>
    some.some(({ channels }) => channels.includes(id));
  const from = all.filter(({ id }) => teams.includes(id));
  const left = definition.alerts?.find(({ notify }) => isIn(from, notify) && !isIn(to, notify));
  if (left === undefined) return;
  const message = `${definition.id} notifies ${left.notify}, a channel of the team that it would leave`;
  throw new TrustMonitorError('team.unmovable', message, {
    hint: 'Nothing was moved. Take the channel out of its alerts first.',
  });
}

/** One team could otherwise hold the alerts of the other. */
async function requireNoDependencyLeft(
  tx: Queryable,
  ids: ReadonlySet<string>,
  teams: readonly string[],
  reach: Reach,
): Promise<void> {
  const all = new Map((await selectDependents(tx)).map((one) => [one.id, one]));
  for (const monitor of all.values()) {
    for (const needed of dependencyIdsOf(monitor).flatMap((id) => all.get(id) ?? [])) {
      if (ids.has(monitor.id) === ids.has(needed.id) || !sharesTeam(monitor, needed)) continue;
      const staying = ids.has(monitor.id) ? needed : monitor;
      if (teams.length === 0 || sharesTeam(staying, { teams })) continue;
      const [one, other] = [monitor, needed].map((it) =>
        reach.has(it) ? it.id : 'a monitor of another team',
      );
      throw new TrustMonitorError(
        'team.unmovable',
        `${one} depends on ${other}, and they would be in different teams`,
        {
          hint: 'Nothing was moved. Move them together, or remove the dependency first.',
        },
      );
    }
  }
}

async function moveClaimed(
  tx: Queryable,
  kind: Exclude<MoveInput['kind'], 'monitor' | undefined>,
  ids: readonly string[],
  move: Move,
): Promise<string[]> {
  const monitors = await move.reach.readMonitors(tx);
  const moved: string[] = [];
  for (const id of ids) {
    const [{ claim: before, selectors } = { claim: null, selectors: [] }] = await selectClaimed(
      tx,
      kind,
      id,
    );
    requireMovable(`${kind.replace('_', ' ')} ${id}`, before, move);
    const claim = claimAmong(move.to, selectors, monitors);
    if (claim.teams.length < move.to.length) {
      throw new TrustMonitorError(
        'team.unmovable',
        `${id} does not select the monitors of those teams`,
        {
          hint: "Nothing was moved. Make it repeat the team's selector, or name only the team's monitors by id.",
        },
      );
    }
    if (isDeepStrictEqual(claim, before)) continue;
    await updateClaim(tx, kind, id, claim);
    if (kind === 'maintenance') await updateOccurrenceClaims(tx, id);
    const detail = { kind, from: before?.teams, to: claim.teams };
    await insertAudit(tx, { actor: move.actor, action: 'team.moved', subject: id, detail });
    moved.push(id);
  }
  return moved;
}
