/**
 * Turns what single rounds show into problems that last.
 *
 *     none      -- a round shows it --------------------------> suspected
 *     suspected -- its regions answer without it -------------> none
 *     suspected -- shown by enough rounds, for long enough ---> open
 *     open      -- its regions answer without it, repeatedly -> none
 *
 * Steady rounds ask one region in turn, so a round of another region says little about a problem. The same goes for
 * a round at another address of the name.
 */
import { cleanText, HOUR_MS, isPartlyUp } from '@trustmonitor/protocol';
import type { Judgement, WarningDetails, SeenRound, WarningKind } from './kind.ts';

/** A stored suspicion is dropped if checks resume this long after it could have opened. */
const STALE_MS = 600_000;
/** If every second answer has the problem, so many in a row lack it once in 4,000 times. */
const ROLLOUT_ROUNDS = 12;
const ROLLOUT_MS = HOUR_MS;

export interface Suspect {
  readonly problem: WarningDetails;
  readonly sinceMs: number;
  readonly shownRounds: number;
  readonly isOpen: boolean;
  /** Rounds since it was last shown, and those of them in which one of its regions answered. */
  readonly unseenRounds: number;
  readonly clearRounds: number;
  /** When it was last shown, and the addresses that answered then. */
  readonly shown?: { readonly atMs: number; readonly addresses: readonly string[] };
  /** It was shown again after a clear round, while it was open. */
  readonly hasReturned?: boolean;
}

export type Suspects = readonly Suspect[];

export interface Patience {
  /** Default: 2. */
  readonly opensAfterRounds?: number;
  /** Default: the monitor's setting. */
  readonly opensAfterMs?: number;
  /** Default: 2. */
  readonly endsAfterRounds?: number;
  /** Any address may have the problem, so it does not end while one of them fails, or only others answer. */
  readonly isOfAnyAddress?: true;
  /** Its fix may reach the servers behind an address one by one, so that answers have it and lack it in turn. */
  readonly isRolledOut?: true;
}

interface Lasting extends Pick<WarningKind, 'name' | 'route' | 'appliesTo'>, Patience {
  /** What this round shows; undefined if it tells nothing. */
  readonly look: (seen: SeenRound) => readonly WarningDetails[] | undefined;
}

export function lasting({ look, ...kind }: Lasting): WarningKind<Suspects> {
  return { ...kind, judge: (seen, memory) => judgeLasting(seen, memory, look(seen), kind) };
}

/** For a kind that waits minutes: a restart or an edit does not start them again. */
export function lastingAcrossRestarts(kind: Lasting): WarningKind<Suspects> {
  return { ...lasting(kind), stored: beginnings };
}

/** Only when each suspicion began, which does not change with every round. Open problems are stored as warnings. */
export function beginnings(memory: Suspects = []): Suspects | undefined {
  const stored = memory
    .filter(({ isOpen }) => !isOpen)
    .map(({ problem: { subject }, sinceMs }) =>
      begun({ summary: '', reason: '', subject: subject && cleanText(subject) }, sinceMs),
    );
  return stored.length === 0 ? undefined : stored;
}

export function judgeLasting(
  seen: SeenRound,
  memory: Suspects | undefined,
  shown: readonly WarningDetails[] | undefined,
  patience: Patience,
): Judgement<Suspects> {
  if (shown === undefined) return { memory };
  if (memory === undefined && shown.length + seen.open.length === 0) return {};
  const before = suspectsBefore(seen, memory ?? []);
  const suspects = [
    ...shown.map((problem) => {
      const known = before.find((one) => one.problem.subject === problem.subject);
      return shownAgain(known ?? begun(problem, seen.round.openedAt), problem, seen, patience);
    }),
    ...before
      .filter(({ problem }) => !shown.some(({ subject }) => subject === problem.subject))
      .flatMap((suspect) =>
        patience.isOfAnyAddress && isUnseen(suspect, seen)
          ? suspect
          : notShown(suspect, seen, patience),
      ),
  ];
  return {
    memory: suspects.length === 0 ? undefined : suspects,
    problems: suspects.filter(({ isOpen }) => isOpen).map(({ problem }) => problem),
  };
}

/** Whether the round may have missed the address that has the problem. */
function isUnseen({ isOpen, shown }: Suspect, { results, monitor }: SeenRound): boolean {
  if (monitor.check.addresses === 'all')
    return isOpen && results.some((one) => isPartlyUp(one, monitor.check));
  const hasIt = (address: string | null): boolean =>
    address !== null && shown?.addresses.includes(address) === true;
  const responses = results.flatMap(({ response }) => response ?? []);
  return (
    responses.some(({ addresses }) => addresses.some(hasIt)) &&
    !responses.some(({ address }) => hasIt(address))
  );
}

function suspectsBefore({ open, round, monitor, limitMs }: SeenRound, memory: Suspects): Suspects {
  // A stored memory may outlive its warning, which a pause resolves.
  if (memory.some(({ isOpen, shownRounds }) => isOpen || shownRounds > 0)) {
    return memory.filter(({ isOpen }) => !isOpen || open.length > 0);
  }
  const oldestMs = round.openedAt - limitMs - monitor.intervalMs - STALE_MS;
  return [
    ...open.map((problem) => ({ ...begun(problem, round.openedAt), isOpen: true })),
    ...memory.filter(({ sinceMs }) => sinceMs >= oldestMs && sinceMs <= round.openedAt),
  ];
}

function begun(problem: WarningDetails, sinceMs: number): Suspect {
  const counts = { shownRounds: 0, unseenRounds: 0, clearRounds: 0 };
  return { ...counts, problem, sinceMs, isOpen: false };
}

function shownAgain(
  known: Suspect,
  problem: WarningDetails,
  { round, limitMs, results }: SeenRound,
  { opensAfterRounds = 2, opensAfterMs = limitMs }: Patience,
): Suspect {
  const shownRounds = known.shownRounds + 1;
  const hasLasted = round.closedAt - known.sinceMs >= opensAfterMs;
  const regions = new Set([...(known.problem.regions ?? []), ...(problem.regions ?? [])]);
  const addresses = results.flatMap(({ region, response }) =>
    problem.regions?.includes(region) ? (response?.address ?? []) : [],
  );
  return {
    problem: { ...problem, regions: [...regions].toSorted() },
    sinceMs: known.sinceMs,
    shownRounds,
    isOpen: known.isOpen || (hasLasted && shownRounds >= opensAfterRounds),
    unseenRounds: 0,
    clearRounds: 0,
    shown: { atMs: round.closedAt, addresses },
    hasReturned: known.hasReturned === true || known.clearRounds > 0,
  };
}

function notShown(
  suspect: Suspect,
  { round }: SeenRound,
  { endsAfterRounds = 2, isRolledOut }: Patience,
): Suspect[] {
  const { regions = [] } = suspect.problem;
  const hasAnswered =
    regions.length === 0 ||
    round.votes.some(({ region, vote }) => vote !== 'abstain' && regions.includes(region));
  const clearRounds = suspect.clearRounds + Number(hasAnswered);
  const unseenRounds = suspect.unseenRounds + 1;
  const awayMs = round.closedAt - (suspect.shown?.atMs ?? suspect.sinceMs);
  const rolloutRounds = suspect.hasReturned ? Infinity : ROLLOUT_ROUNDS;
  const toEnd = isRolledOut && awayMs < ROLLOUT_MS ? rolloutRounds : endsAfterRounds;
  const needed = suspect.isOpen ? toEnd : 1;
  // Its regions may have been drained or removed.
  const isOver = clearRounds >= needed || unseenRounds > needed * round.members.length;
  return isOver ? [] : [{ ...suspect, clearRounds, unseenRounds }];
}
