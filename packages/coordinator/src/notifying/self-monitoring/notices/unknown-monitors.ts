/**
 * Decides how a monitor without a verdict is announced. Pure.
 *
 *     new      -- many share its cause, or a notice explains it ---> together   one notice for all channels
 *     new      -- it had a verdict, and HOLD_MS has passed --------> named      a warning to its own channels
 *     new      -- it never had one, and HOLD_MS has passed --------> quietly    the same, but nobody is paged
 *     together -- its agents give another reason ------------------> new
 *     any      -- it has a verdict again --------------------------> (forgotten)
 *
 * A monitor that had a verdict after the notice was sent is no part of that notice, so an old problem
 * never hides a new one. One that its target turns away has a warning that does not page, and counts here
 * only once that has lasted. Those of a private region concern only their owners, however many they are.
 */
import { HOLD_MS, UNKNOWN_MONITORS, type Notice } from './notices.ts';
import { OUR_FAULT } from './unknown-reason.ts';

export interface UnknownMonitor {
  readonly id: string;
  readonly intervalMs: number;
  /** When its first undecided round opened. */
  readonly sinceMs: number;
  readonly seenAtMs: number;
  readonly lastRoundAtMs: number;
  readonly hadVerdict: boolean;
  /** By a bot challenge, a rate limit or a feed that cannot be read. */
  readonly isTurnedAway: boolean;
  /** Null until its last round is read. */
  readonly cause: string | null;
  readonly reason: string | null;
  readonly announced: 'named' | 'quietly' | 'together' | 'before_upgrade' | null;
  /** Set if it names a private region. */
  readonly atSite?: { readonly regions: readonly string[]; readonly quorum: string } | null;
}

export interface Scene {
  readonly nowMs: number;
  /** Whether the monitors of our fault would be half of all. */
  readonly isHalf: boolean;
  /** When the open notice of unknown monitors was last sent. */
  readonly notifiedAtMs: number | null;
  /** Since when another problem stops monitors from being decided. */
  readonly blindSinceMs: number | null;
  /** Processes have just started, so their verdicts may be about to return. */
  readonly isSettling: boolean;
}

export interface Announcements {
  /** The ids of those that change. */
  readonly named: readonly string[];
  readonly quietly: readonly string[];
  readonly together: readonly string[];
  /** All that the notice is about. */
  readonly covered: readonly UnknownMonitor[];
  readonly notices: readonly Notice[];
}

/** From this many on, they share a fault. An agent's own reason may well be the target's, so it takes more. */
const MANY = { ours: 3, other: 10 };
const MEMBERS_UNKNOWN = 'members_unknown';
const REPEAT_AFTER_MS = 300_000;
/** A rate limit usually ends by itself. */
const RATE_LIMIT_HOLD_MS = 300_000;
/** A notice is sent within this time of its fault, and a round that is due has begun. */
const SAME_FAULT_MS = 60_000;

export function planAnnouncements(unknown: readonly UnknownMonitor[], scene: Scene): Announcements {
  const all = unknown
    .filter((one) => !one.isTurnedAway || isLastingRefusal(one))
    // The members of an unknown composite page for themselves, so it is announced quietly, and not beside a notice.
    .map((one) => (one.cause === MEMBERS_UNKNOWN ? { ...one, hadVerdict: false } : one));
  const before = all.filter(
    ({ announced }) => announced === 'together' || announced === 'before_upgrade',
  );
  const fresh = all.filter(({ announced }) => announced === null);
  const isApart = ({ atSite }: UnknownMonitor) => Boolean(atSite) && scene.blindSinceMs === null;
  const shared = fresh.filter((one) => !isApart(one));
  const causes = new Set(shared.flatMap(({ cause }) => cause ?? []));
  const plans = [...causes].map((cause) => {
    const same = shared.filter((one) => one.cause === cause);
    const hasNotice = before.some((one) => one.announced === 'together' && one.cause === cause);
    return planCause(cause, same, hasNotice, scene);
  });
  const joined = plans.flatMap((plan) => plan.together);
  const isNoticed = joined.length > 0 || (scene.notifiedAtMs ?? scene.blindSinceMs) !== null;
  const isCovered = ({ cause }: UnknownMonitor): boolean => isNoticed && cause === MEMBERS_UNKNOWN;
  // The rounds of thousands are read a part at a time, and the notice counts them all.
  const unread = joined.length === 0 ? [] : shared.filter(({ cause }) => cause === null);
  const covered = [...joined, ...unread, ...before];
  const isRenewed = plans.some((plan) => plan.isNewFault);
  const apart = fresh.filter((one) => isApart(one) && one.cause !== null);
  const due = [...plans.flatMap((plan) => plan.alone), ...apart].filter((one) => isDue(one, scene));
  return {
    named: due.filter(({ hadVerdict }) => hadVerdict).map(({ id }) => id),
    quietly: due.filter((one) => !one.hadVerdict && !isCovered(one)).map(({ id }) => id),
    together: [...joined, ...unread].map(({ id }) => id),
    covered,
    notices: unknownNotices(covered.length, { isSettling: scene.isSettling, isRenewed }),
  };
}

/** Judged by its rounds, so that a single refusal pages nobody, however long the interval is. */
function isLastingRefusal(monitor: UnknownMonitor): boolean {
  const { announced, hadVerdict, cause, seenAtMs, lastRoundAtMs } = monitor;
  if (announced !== null) return announced === 'together';
  const holdMs = cause === 'rate_limited' ? RATE_LIMIT_HOLD_MS : HOLD_MS;
  return hadVerdict && lastRoundAtMs - seenAtMs >= holdMs;
}

/** A start does not explain why agents refuse a monitor that has never had a verdict. */
function isDue({ hadVerdict, cause, seenAtMs }: UnknownMonitor, scene: Scene): boolean {
  const mayPass = scene.isSettling && (hadVerdict || cause === OUR_FAULT);
  return !mayPass && scene.nowMs - seenAtMs >= HOLD_MS;
}

function planCause(
  cause: string,
  monitors: readonly UnknownMonitor[],
  hasNotice: boolean,
  { nowMs, isHalf, blindSinceMs, isSettling, notifiedAtMs }: Scene,
) {
  const isOurs = cause === OUR_FAULT;
  const sentMs = notifiedAtMs ?? nowMs;
  const isExplained = isOurs && blindSinceMs !== null;
  const isLate = ({ sinceMs, intervalMs }: UnknownMonitor): boolean =>
    isExplained
      ? blindSinceMs <= sentMs + SAME_FAULT_MS
      : hasNotice && sinceMs <= sentMs + intervalMs + SAME_FAULT_MS;
  const counted = monitors.filter(({ hadVerdict }) => isOurs || hadVerdict);
  const [late, others] = [counted.filter(isLate), counted.filter((one) => !isLate(one))];
  const least = isExplained ? 1 : !isOurs ? MANY.other : isHalf ? 2 : MANY.ours;
  const uncounted = isOurs ? [] : monitors.filter(({ hadVerdict }) => !hadVerdict);
  if (others.length < least)
    return { together: late, alone: [...others, ...uncounted], isNewFault: false };
  const mustWait = notifiedAtMs !== null && (isSettling || nowMs - notifiedAtMs < REPEAT_AFTER_MS);
  return { together: mustWait ? late : counted, alone: uncounted, isNewFault: !mustWait };
}

/**
 * One problem for all of them. The engine has waited already before it marks a monitor, but
 * not long enough for processes that have just started (`isSettling`).
 */
export function unknownNotices(
  size: number,
  { isSettling = false, isRenewed = false } = {},
): Notice[] {
  if (size === 0) return [];
  const notice = { topic: UNKNOWN_MONITORS, subject: '', detail: '', blinds: true } as const;
  return [{ ...notice, isConfirmed: !isSettling, size, isRenewed }];
}
