/**
 * Decides when a problem of the monitoring itself becomes an alert. Pure.
 *
 *     ok      -- the problem appears -------------------> pending
 *     pending -- every check finds it for HOLD_MS ------> failing   notify, unless inhibited
 *     failing -- it is no longer inhibited -------------> failing   notify
 *     failing -- its source renews it ------------------> failing   notify again
 *     failing -- the problem is gone -------------------> ok        notify if its start was notified
 *
 * Problems that stop monitors from being decided (`blinds`) inhibit each other, so an outage of the
 * whole network sends one notification. The state is committed with the alert's events: neither a
 * restart nor another coordinator repeats them.
 */
import type { NoticeTopic } from '@trustmonitor/protocol';

/** Long enough that a restart or a short gap sends nothing. */
export const HOLD_MS = 30_000;

/** The topic of monitors without a verdict. The API shows these as monitors, not among the notices. */
export const UNKNOWN_MONITORS = 'monitoring.unknown';

interface Key {
  readonly topic: NoticeTopic | typeof UNKNOWN_MONITORS;
  /** A region, a channel or a coordinator; empty if the topic has a single instance. */
  readonly subject: string;
}

/** A problem that the current check found. */
export interface Notice extends Key {
  /** Its current state, in one sentence. */
  readonly detail: string;
  /** Whether it is enough to stop monitors from being decided. */
  readonly blinds: boolean;
  /** Its source has confirmed it already: skip `HOLD_MS`. */
  readonly isConfirmed?: boolean;
  /** Shown but not notified, because another notification covers it. */
  readonly isQuiet?: boolean;
  /** It is also about other machines than its subject. */
  readonly isShared?: boolean;
  /** Earlier subjects of the same problem, whose end is no recovery. */
  readonly replaces?: readonly string[];
  /** How many monitors are affected. */
  readonly size?: number;
  /** A new fault has joined it, which the lasting one must not hide. */
  readonly isRenewed?: boolean;
}

/** A problem, and when it was first seen. */
export interface Pending extends Key {
  readonly sinceMs: number;
}

/** A confirmed problem, as it is stored. */
export interface FiringNotice extends Notice {
  readonly sinceMs: number;
  readonly isNotified: boolean;
  /** Those that were notified past the router, and so get the recovery. */
  readonly channels?: readonly string[];
  /** Only for problems with a `size`. */
  readonly lastNotified?: { readonly size: number; readonly atMs: number };
}

interface NoticeState {
  readonly pending: readonly Pending[];
  readonly failing: readonly FiringNotice[];
}

export interface Evaluation extends NoticeState {
  /** The part of `failing` to notify now. */
  readonly notify: readonly FiringNotice[];
  readonly ended: readonly FiringNotice[];
}

/** `problems` lists causes before their consequences. */
export function evaluate(
  problems: readonly Notice[],
  before: NoticeState,
  nowMs: number,
): Evaluation {
  const pending = problems.map(({ topic, subject }) => {
    const earlier = before.pending.find((one) => isSame(one, { topic, subject }));
    return { topic, subject, sinceMs: Math.min(nowMs, earlier?.sinceMs ?? nowMs) };
  });
  const confirmed = problems.flatMap((problem, i): FiringNotice[] => {
    const stored = before.failing.find((one) => isSame(one, problem));
    if (stored !== undefined) return [{ ...stored, ...problem }];
    if (problem.isConfirmed === true) return [{ ...problem, sinceMs: nowMs, isNotified: false }];
    const sinceMs = pending[i]?.sinceMs ?? nowMs;
    return nowMs - sinceMs < HOLD_MS ? [] : [{ ...problem, sinceMs, isNotified: false }];
  });
  const ended = before.failing.filter((one) => !problems.some((other) => isSame(one, other)));
  // A problem that has just ended still inhibits: its consequences get one check to clear.
  const inhibitors = [...confirmed, ...ended];
  const notify = confirmed.filter((one) => isDue(one) && !isInhibited(one, inhibitors));
  const failing = confirmed.map((one) => (notify.includes(one) ? asNotified(one, nowMs) : one));
  return { pending, failing, notify, ended };
}

const isDue = ({ isNotified, isRenewed = false }: FiringNotice): boolean =>
  !isNotified || isRenewed;

function asNotified(notice: FiringNotice, atMs: number): FiringNotice {
  const { size } = notice;
  if (size === undefined) return { ...notice, isNotified: true };
  return { ...notice, isNotified: true, lastNotified: { size, atMs } };
}

/** If several start together, the first topic is notified: it explains the others. */
function isInhibited(notice: FiringNotice, all: readonly FiringNotice[]): boolean {
  if (notice.isQuiet === true) return true;
  if (!notice.blinds) return false;
  const rankOf = ({ topic }: Key): number => all.findIndex((one) => one.topic === topic);
  return all
    .filter(({ blinds, topic }) => blinds && topic !== notice.topic)
    .some((other) => other.isNotified || (!notice.isNotified && rankOf(other) < rankOf(notice)));
}

/** The key of its alert. */
export const keyOf = ({ topic, subject }: Key): string =>
  subject === '' ? topic : `${topic}/${subject}`;

export function isSame(a: Key, b: Key): boolean {
  return a.topic === b.topic && a.subject === b.subject;
}
