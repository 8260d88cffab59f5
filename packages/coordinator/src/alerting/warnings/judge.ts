/** Runs every kind of warning over the rounds of one monitor, and says what must be written. Pure. */
import { HOUR_MS, warningLimitMs } from '@trustmonitor/protocol';
import type { WarningDetails, SeenRound, WarningKind } from './kind.ts';

/** A problem that opens this often in an hour stays open until it has been away for `CALM_MS`. */
const RESTLESS_OPENINGS = 3;
const CALM_MS = HOUR_MS / 2;
const NONE: readonly never[] = [];

/** What is known of one kind for one monitor. */
export interface Known {
  readonly memory?: unknown;
  /** As last reported. */
  readonly open?: readonly WarningDetails[];
  readonly reportedAtMs?: number;
  /** When problems opened, within an hour of the last. */
  readonly openingsMs?: readonly number[];
  /** Since when a restless problem has been away. */
  readonly awaySinceMs?: number | undefined;
}

export type Round = Omit<SeenRound, 'open' | 'limitMs'>;

/** Returns `known` if nothing changed. A new `open` must be reported. */
export function judgeRound(kind: WarningKind, seen: Round, known: Known): Known {
  const limitMs = warningLimitMs(seen.monitor, kind.name);
  if (kind.judge === undefined || limitMs === null) return known;
  if (kind.appliesTo?.(seen.monitor) === false) return known;
  const { monitor, state, round, results, addresses } = seen;
  const { open = NONE, awaySinceMs } = known;
  // To the kind, a problem that is only kept open is over.
  const shown = awaySinceMs === undefined ? open : NONE;
  const judged = kind.judge(
    { monitor, state, round, results, addresses, open: shown, limitMs },
    known.memory,
  );
  const now = judged.memory === known.memory ? known : { ...known, memory: judged.memory };
  const problems = judged.problems ?? (awaySinceMs === undefined ? undefined : NONE);
  if (problems === undefined || problems.length + open.length === 0) return now;
  return problems.length === 0
    ? withoutProblems(now, round.closedAt)
    : withProblems(now, problems, round.closedAt);
}

function withoutProblems(known: Known, atMs: number): Known {
  const { openingsMs = NONE, awaySinceMs = atMs } = known;
  const isKept = openingsMs.length >= RESTLESS_OPENINGS && atMs - awaySinceMs < CALM_MS;
  return isKept ? { ...known, awaySinceMs } : { ...known, open: [], awaySinceMs: undefined };
}

function withProblems(known: Known, problems: readonly WarningDetails[], atMs: number): Known {
  const { open = NONE, openingsMs = NONE, reportedAtMs = 0 } = known;
  const now = { ...known, awaySinceMs: undefined };
  // Words that change in every round, such as a latency, are written once an hour.
  const isSame = identityOf(open) === identityOf(problems) && atMs - reportedAtMs < HOUR_MS;
  if (isSame) return now;
  const reported = { ...now, open: [...problems], reportedAtMs: atMs };
  if (open.length > 0) return reported;
  return { ...reported, openingsMs: [...openingsMs.filter((ms) => atMs - ms < HOUR_MS), atMs] };
}

const identityOf = (problems: readonly WarningDetails[]): string =>
  problems
    .map(({ subject, stage, regions }) => JSON.stringify([subject, stage, regions]))
    .toSorted()
    .join();
