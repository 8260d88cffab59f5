/**
 * An agent's trust score, as a pure reducer over observations.
 *
 * `agreed`, `disagreed`, `abstained` and `forged` are overall counts with a half-life of one hour.
 * `doubts` is an exponential moving average of agreement per monitor, which catches an agent that
 * lies about one monitor among thousands.
 *
 *     trusted -- its agreement on a monitor falls below FLAG_BELOW, ----> flagged
 *                or it forges FLAG_FORGED batches within about an hour
 *     flagged -- none of its doubts is below CLEAR_ABOVE, ------------> trusted
 *                and its forgeries are forgotten
 *
 * From full agreement, 14 consecutive votes against the quorum raise a flag. Independent failures
 * with p = 1 % would need 14 in about 20 votes: a chance below one in 10^20.
 *
 * A target can be down for one region only, which is the monitor's warning and no fault of the agent.
 * So failures that the others do not see raise a flag only if they are on several monitors and the agent
 * is wrong in general.
 */
import type { Observation } from '../../core/votes/agent-conduct.ts';

const HALF_LIFE_MS = 3_600_000;
/** The weight of one vote in the agreement on its monitor. */
const WEIGHT = 0.1;
const FLAG_BELOW = 0.25;
const CLEAR_ABOVE = 0.75;
const FLAG_FORGED = 3;
/** Below this agreement, an agent is wrong in general rather than about one monitor. */
const WRONG_BELOW = 0.5;
const MIN_DISAGREED = 5;
const MIN_FAILING_MONITORS = 3;
/** A doubt this small is forgotten. */
const FORGET_ABOVE = 0.95;
/** Doubts without new votes expire, since their monitor is gone. */
const FORGET_AFTER_MS = 86_400_000;
/** Only an agent's worst doubts are kept. */
const MAX_DOUBTS = 2_000;
/** The limit for notifications and the API. */
const MAX_NAMED = 20;

export interface Doubt {
  /** Agreement on one monitor, from 0 to 1. */
  readonly agreement: number;
  readonly atMs: number;
  /** Whether its latest disagreement was a failure that the others did not see. */
  readonly seesFailure?: boolean;
}

export interface TrustScore {
  /** The reference time of the decaying counts. */
  readonly atMs: number;
  readonly agreed: number;
  readonly disagreed: number;
  readonly abstained: number;
  readonly forged: number;
  /** Since the agent was first seen. */
  readonly totals: {
    readonly refused: number;
    readonly forged: number;
    readonly replayed: number;
  };
  /** By monitor; an absent one has full agreement. */
  readonly doubts: Readonly<Record<string, Doubt>>;
  readonly flaggedAtMs: number | null;
}

export function unknownScore(atMs: number): TrustScore {
  return {
    atMs,
    agreed: 0,
    disagreed: 0,
    abstained: 0,
    forged: 0,
    totals: { refused: 0, forged: 0, replayed: 0 },
    doubts: {},
    flaggedAtMs: null,
  };
}

/** Share of votes that agreed with the quorum, from 0 to 1; null before the first. */
export function agreementOf({ agreed, disagreed }: TrustScore): number | null {
  const votes = agreed + disagreed;
  return votes === 0 ? null : agreed / votes;
}

/** The share of abstentions, from 0 to 1; null before the first result. */
export function abstentionOf({ agreed, disagreed, abstained }: TrustScore): number | null {
  const answers = agreed + disagreed + abstained;
  return answers === 0 ? null : abstained / answers;
}

/** The first monitors on which the agent is against the quorum, worst first. */
export function doubtfulMonitors({ doubts }: TrustScore): string[] {
  return Object.entries(doubts)
    .filter(([, { agreement }]) => agreement < CLEAR_ABOVE)
    .toSorted(([, a], [, b]) => a.agreement - b.agreement)
    .slice(0, MAX_NAMED)
    .map(([monitor]) => monitor);
}

/** Applies one agent's observations, which are in time order and no later than `nowMs`. */
export function rescore(
  before: TrustScore,
  seen: readonly Observation[],
  nowMs: number,
): TrustScore {
  const draft = draftOf(before, nowMs);
  for (const observation of seen) take(draft, observation, nowMs);
  const doubts = keepDoubts(draft.doubts, nowMs);
  const score: TrustScore = { ...draft, totals: draft.totals, doubts, flaggedAtMs: null };
  const isFlagged = mustFlag(score, before.flaggedAtMs !== null);
  return { ...score, flaggedAtMs: isFlagged ? (before.flaggedAtMs ?? score.atMs) : null };
}

/** Whether it disagrees with the quorum in most of its votes. */
function mostlyDisagrees(score: TrustScore): boolean {
  return score.disagreed >= MIN_DISAGREED && (agreementOf(score) ?? 1) < WRONG_BELOW;
}

function mustFlag(score: TrustScore, isFlagged: boolean): boolean {
  const { doubts, forged } = score;
  const limit = isFlagged ? CLEAR_ABOVE : FLAG_BELOW;
  const against = Object.values(doubts).filter(({ agreement }) => agreement < limit);
  if (against.some(({ seesFailure }) => seesFailure !== true)) return true;
  const isWide = against.length > 0 && doubtfulMonitors(score).length >= MIN_FAILING_MONITORS;
  if (isWide && (isFlagged || mostlyDisagrees(score))) return true;
  return forged >= (isFlagged ? 1 : FLAG_FORGED - 0.5);
}

type Draft = ReturnType<typeof draftOf>;

/** Decays the counts to `nowMs`. A clock that was set back decays nothing. */
function draftOf(before: TrustScore, nowMs: number) {
  const atMs = Math.max(before.atMs, nowMs);
  const rest = 2 ** -((atMs - before.atMs) / HALF_LIFE_MS);
  return {
    atMs,
    agreed: before.agreed * rest,
    disagreed: before.disagreed * rest,
    abstained: before.abstained * rest,
    forged: before.forged * rest,
    totals: { ...before.totals },
    doubts: new Map(Object.entries(before.doubts)),
  };
}

function take(draft: Draft, seen: Observation, nowMs: number): void {
  if (seen.type === 'replayed') draft.totals.replayed += 1;
  else if (seen.type === 'refused') {
    draft.totals.refused += 1;
    if (!seen.forged) return;
    draft.totals.forged += 1;
    draft.forged += 1;
  } else if (seen.stance === 'abstains') draft.abstained += 1;
  else {
    const agrees = seen.stance === 'agrees';
    draft[agrees ? 'agreed' : 'disagreed'] += 1;
    const known = draft.doubts.get(seen.monitor);
    if (known === undefined && agrees) return;
    const agreement = (known?.agreement ?? 1) * (1 - WEIGHT) + (agrees ? WEIGHT : 0);
    const seesFailure = (agrees ? known?.seesFailure : seen.seesFailure) === true;
    draft.doubts.set(seen.monitor, { agreement, atMs: nowMs, ...(seesFailure && { seesFailure }) });
  }
}

function keepDoubts(doubts: ReadonlyMap<string, Doubt>, nowMs: number): Record<string, Doubt> {
  const kept = [...doubts].filter(
    ([, { agreement, atMs }]) => agreement <= FORGET_ABOVE && nowMs - atMs < FORGET_AFTER_MS,
  );
  const worst =
    kept.length <= MAX_DOUBTS
      ? kept
      : kept.toSorted(([, a], [, b]) => a.agreement - b.agreement).slice(0, MAX_DOUBTS);
  return Object.fromEntries(worst);
}
