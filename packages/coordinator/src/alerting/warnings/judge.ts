/** Runs every kind of warning over the rounds of one monitor, and says what must be written. Pure. */
import {
  detectFlapping,
  settleFlapping,
  type FlapRule,
  type FlapState,
} from '@trustmonitor/alerting';
import { HOUR_MS } from '@trustmonitor/protocol';
import {
  findLimitMs,
  type WarningDetails,
  type SeenRound,
  type WarningEvent,
  type WarningKind,
} from './kind.ts';

/** A warning's changes are its openings. It stays open while it is flapping, and is stable while its problem is away. */
const FLAPPING: FlapRule = { threshold: 3, windowMs: HOUR_MS, stableForMs: HOUR_MS / 2 };
const NONE: readonly never[] = [];

/** What is known of one kind for one monitor. */
export interface Known extends Pick<SeenRound, 'isAhead'> {
  readonly memory?: unknown;
  /** As last reported. */
  readonly open?: readonly WarningDetails[];
  readonly resolution?: string | undefined;
  readonly reportedAtMs?: number;
  /** When problems last opened. The end of flapping keeps them, so a problem that soon returns is flapping at once. */
  readonly openingsMs?: readonly number[];
  /** Since when a flapping problem has been away. */
  readonly awaySinceMs?: number | undefined;
  /** Of the round that was just judged. The caller takes them. */
  readonly events?: readonly WarningEvent[] | undefined;
}

export type Round = Omit<SeenRound, 'open' | 'isAhead' | 'limitMs'>;

/** Returns `known` if nothing changed. A new `open` must be reported. */
export function judgeRound(kind: WarningKind, seen: Round, known: Known): Known {
  if (seen.isRepeated && !kind.takesLateVotes) return known;
  const limitMs = findLimitMs(kind, seen.monitor);
  if (kind.judge === undefined || limitMs === null) return known;
  if (kind.appliesTo?.(seen.monitor) === false) return known;
  const { monitor, state, round, results, failures, tallies, addresses } = seen;
  const { open = NONE, awaySinceMs, isAhead } = known;
  // To the kind, a problem that is only kept open is over.
  const shown = awaySinceMs === undefined ? open : NONE;
  const judged = kind.judge(
    { monitor, state, round, results, failures, tallies, addresses, open: shown, isAhead, limitMs },
    known.memory,
  );
  const { memory, events = NONE } = judged;
  const kept = memory === known.memory ? known : { ...known, memory };
  const remembered = events.length === 0 ? kept : { ...kept, events };
  // The incident's recovery has told people that this is over too, so it must not be kept open.
  const isContinued = kind.canPage === true && state.incident !== null && open.length > 0;
  const now = isContinued ? { ...remembered, openingsMs: NONE } : remembered;
  const problems = judged.problems ?? (awaySinceMs === undefined ? undefined : NONE);
  if (problems === undefined || problems.length + open.length === 0) return now;
  return problems.length === 0
    ? withoutProblems({ ...now, resolution: judged.resolution }, round.closedAt)
    : withProblems(now, problems, round.closedAt);
}

function withoutProblems(known: Known, atMs: number): Known {
  const { openingsMs = NONE, awaySinceMs = atMs } = known;
  // One that has become an outage would go on escalating.
  const mayStay =
    known.resolution === undefined && !known.open?.some(({ isRegionalOutage }) => isRegionalOutage);
  const away = { stableSinceMs: awaySinceMs, atMs };
  const isKept = mayStay && settleFlapping(FLAPPING, countOpenings(openingsMs), away).isFlapping;
  return isKept ? { ...known, awaySinceMs } : { ...known, open: [], awaySinceMs: undefined };
}

function withProblems(known: Known, problems: readonly WarningDetails[], atMs: number): Known {
  const { open = NONE, openingsMs = NONE, reportedAtMs = 0 } = known;
  const now = { ...known, awaySinceMs: undefined, isAhead: undefined };
  // Words that change in every round, such as a latency, are written once an hour.
  const isSame = identityOf(open) === identityOf(problems) && atMs - reportedAtMs < HOUR_MS;
  if (isSame) return now;
  const reported = { ...now, open: [...problems], reportedAtMs: atMs };
  if (open.length > 0) return reported;
  const { changes } = countOpenings([...openingsMs, atMs]);
  return { ...reported, openingsMs: changes.map((change) => change.atMs) };
}

/** The state as of the last opening. */
function countOpenings(openingsMs: readonly number[]): FlapState {
  const changes = openingsMs.map((atMs) => ({ atMs }));
  return detectFlapping(FLAPPING, { changes, isFlapping: false }, openingsMs.at(-1) ?? 0);
}

const identityOf = (problems: readonly WarningDetails[]): string =>
  problems
    .map((one) =>
      JSON.stringify([one.subject, one.isRegionalOutage, one.stage, one.regions, one.wording]),
    )
    .toSorted()
    .join();
