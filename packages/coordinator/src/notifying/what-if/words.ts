/** Writes the result of a replay for people. */
import { median } from '@trustmonitor/alerting';
import type { Span } from '@trustmonitor/evidence';
import {
  checkKindOf,
  describeTimeToPage,
  isProbed,
  DAY_MS,
  formatSpan,
  formatTimestamp,
  HOUR_MS,
  MINUTE_MS,
  plural,
} from '@trustmonitor/protocol';
import type { Replay, ReplayedOutage } from '@trustmonitor/protocol';
import { listSome } from '../../platform/runtime/text.ts';
import type { Case } from './cases.ts';
import type { Outcome } from './compare.ts';
import type { MonitorEdit } from './edits.ts';
import type { Tally } from './tally.ts';

/** Replayed times differ from real ones by less. */
const SAME_TIME_MS = 2_000;

export function writeReplay(tally: Tally, period: Span, notes: readonly string[]): Replay {
  const { before, least, most, counted, unreproduced } = tally;
  const delayMs = tally.delaysMs.length === 0 ? null : median(tally.delaysMs);
  const laterMs =
    delayMs && (Math.abs(delayMs) < SAME_TIME_MS ? 0 : Math.round(delayMs / 1_000) * 1_000);
  const hasFigure = counted > 0 || unreproduced.length === 0;
  const figure = hasFigure ? `${describePages(tally)}${describeDelay(laterMs)}` : 'no figure';
  return {
    from: formatTimestamp(period.fromMs),
    to: formatTimestamp(period.toMs),
    summary: `In the last ${describePeriod(period)}: ${figure}.`,
    pages: hasFigure ? { before, least, most } : null,
    laterMs,
    outages: tally.outcomes.map(showOutage),
    leftOut: [...describeUnreproduced(tally), ...notes],
  };
}

/** For a replay that has no figure at all. */
export const writeRefusal = (
  summary: string,
  nowMs: number,
  leftOut: readonly string[] = [],
): Replay => ({
  from: formatTimestamp(nowMs),
  to: formatTimestamp(nowMs),
  summary,
  pages: null,
  laterMs: null,
  outages: [],
  leftOut: [...leftOut],
});

/** Says when outages will be reported, if the edits change their confirmation and all agree on that time. */
export function describeConfirmation(edits: readonly MonitorEdit[]): Pick<Replay, 'timeToPage'> {
  const sentences = edits.flatMap(({ stored, edited: { intervalMs, check, policy } }) => {
    const { confirmRounds, confirmAfterMs } = stored.definition.policy;
    if (!isProbed(check) || checkKindOf(check).spacingMs !== undefined) return [];
    const when = describeTimeToPage({ intervalMs, timeoutMs: check.timeoutMs, ...policy });
    if (policy.confirmAfterMs !== confirmAfterMs) return when;
    const advice = 'More failed checks do not delay that: raise confirm.after instead.';
    return policy.confirmRounds > confirmRounds ? `${when} ${advice}` : [];
  });
  const [timeToPage, ...others] = new Set(sentences);
  return timeToPage === undefined || others.length > 0 ? {} : { timeToPage };
}

function describePages({ before, least, most, outcomes }: Tally): string {
  const pages = (count: number): string => (count === 0 ? 'no pages' : plural(count, 'page'));
  if (least === before && most === before) {
    // One page can be about several outages, and a spared one can let the next page that flapping had held.
    const isSame = outcomes.every(({ outcome }) => outcome !== 'spared');
    return `${pages(before)}, ${isSame ? 'as before' : 'as many as before, but not for the same outages'}`;
  }
  return `${least === most ? pages(most) : `${least} to ${most} pages`} instead of ${before}`;
}

function describeDelay(laterMs: number | null): string {
  if (laterMs === null || laterMs === 0) return '';
  const ms = Math.abs(laterMs);
  return `, and ${ms < 2 * MINUTE_MS ? `${ms / 1_000} s` : formatSpan(ms)} ${laterMs > 0 ? 'later' : 'sooner'}`;
}

export function describePeriod({ fromMs, toMs }: Span): string {
  const ms = toMs - fromMs;
  if (ms >= 2 * DAY_MS) return plural(Math.round(ms / DAY_MS), 'day');
  if (ms >= 2 * HOUR_MS) return plural(Math.round(ms / HOUR_MS), 'hour');
  return ms > MINUTE_MS ? plural(Math.ceil(ms / MINUTE_MS), 'minute') : 'minute';
}

function describeUnreproduced({ unreproduced }: Tally): string[] {
  const isUndecided = ({ isUnknown, untilMs }: Case): boolean =>
    isUnknown === true && untilMs === Infinity;
  return [...Map.groupBy(unreproduced, isUndecided)].map(([isOpen, cases]) => {
    const count = cases.flatMap(({ real }) => real).length;
    const names = listSome([...new Set(cases.map(({ monitor }) => monitor ?? 'several monitors'))]);
    const why = isOpen
      ? 'the outage goes on'
      : 'the present settings do not replay to what really happened';
    return `No figure for ${count === 0 ? 'some failed checks' : plural(count, 'alert')} of ${names}: ${why}.`;
  });
}

function showOutage({ alert: { facts }, isReal, outcome, fromMs, toMs }: Outcome): ReplayedOutage {
  const { id = '', name = id } = facts.monitor ?? {};
  return {
    monitor: id,
    name,
    incident: isReal ? facts.key : null,
    beganAt: formatTimestamp(fromMs),
    durationMs: Math.max(Math.round(toMs - fromMs), 0),
    outcome,
  };
}
