/** Which results a recount needs. */
import { MINUTE_MS, parseTimestamp, type UptimePredicate } from '@trustmonitor/protocol';
import { UPTIME_POLICY } from '../uptime/account.ts';

/** Results are stored by their round's start, which may be this long before their batch is sealed. */
export const LONGEST_ROUND_MS = 15 * MINUTE_MS;

/** For how long a result can decide the report's time. */
export const findHoldMs = ({ history }: UptimePredicate): number =>
  UPTIME_POLICY.holdIntervals *
  Math.max(0, ...(history?.revisions.map(({ intervalMs }) => intervalMs) ?? []));

/** The earliest round that is needed. The verdict at the start of a period is from before it. */
export function findResultsStartMs(report: UptimePredicate): number {
  const first = report.history?.revisions[0];
  const createdMs = first?.revision === 1 ? parseTimestamp(first.since) : 0;
  const fromMs = Math.max(parseTimestamp(report.from) - findHoldMs(report), createdMs);
  return Math.min(fromMs, parseTimestamp(report.to)) - LONGEST_ROUND_MS;
}
