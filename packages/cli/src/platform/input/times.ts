/** Times on the command line. */
import {
  DAY_MS,
  HOUR_MS,
  MINUTE_MS,
  TrustMonitorError,
  formatTimestamp,
  parseInstant,
} from '@trustmonitor/protocol';

const DATE = /^\d{4}-\d{2}-\d{2}$/;

/** Converts a UTC date or a time with a zone to RFC 3339 in UTC. Throws `config.invalid`. */
export function timeOf(text: string, where: string): string {
  const ms = parseInstant(DATE.test(text) ? `${text}T00:00Z` : text);
  if (ms !== null) return formatTimestamp(ms);
  throw new TrustMonitorError('config.invalid', `${text} is neither a day nor a time`, {
    where,
    hint: 'write 2026-01-31 for the beginning of a day in UTC, or 2026-01-31T12:00:00Z or +01:00 for a time',
  });
}

/** Converts `--to` to the exclusive end of a period. A date includes that day. Throws `config.invalid`. */
export const readEnd = (text: string): string =>
  formatTimestamp(Date.parse(timeOf(text, '--to')) + (DATE.test(text) ? DAY_MS : 0));

const CLOCK = /^([01]?\d|2[0-3]):([0-5]\d)(?::([0-5]\d))?$/;
const AGO = /^([1-9]\d{0,3})([mhd])$/;
const UNIT_MS: Readonly<Record<string, number>> = { m: MINUTE_MS, h: HOUR_MS, d: DAY_MS };

/** The local time of day that comes next after `nearMs`, or last before it. Null for other text. */
function findClock(text: string, nearMs: number, direction: -1 | 1): number | null {
  const [, hour, minute, second = 0] = CLOCK.exec(text) ?? [];
  if (hour === undefined) return null;
  const onDay = (days: number): number => {
    const date = new Date(nearMs);
    date.setDate(date.getDate() + days);
    return date.setHours(Number(hour), Number(minute), Number(second), 0);
  };
  return (onDay(0) - nearMs) * direction > 0 ? onDay(0) : onDay(direction);
}

function readFixed(
  text: string | undefined,
  nowMs: number,
  readTime: (text: string) => string,
): number | null {
  if (text === undefined || CLOCK.test(text)) return null;
  const [, count, unit = ''] = AGO.exec(text) ?? [];
  if (count === undefined) return Date.parse(readTime(text));
  return nowMs - Number(count) * (UNIT_MS[unit] ?? 0);
}

/**
 * Converts `--from` and `--to` to query parameters. They also take an age, such as `7d`, and a local time of day: the
 * last one that has begun, and the end that follows it. Throws `config.invalid`.
 */
export function periodQuery(
  { from, to }: { from?: string; to?: string },
  nowMs = Date.now(),
): { from?: string; to?: string } {
  const endMs = readFixed(to, nowMs, readEnd);
  const startMs = readFixed(from, nowMs, (text) => timeOf(text, '--from'));
  const fromMs = startMs ?? findClock(from ?? '', endMs ?? nowMs, -1);
  // When summer time begins, 02:00 and 03:00 are one instant, and not a day apart.
  const mayMeet = startMs === null && fromMs !== null && from !== to;
  const nearMs = (fromMs ?? nowMs) - (mayMeet ? 1 : 0);
  const toMs = endMs ?? findClock(to ?? '', nearMs, fromMs === null ? -1 : 1);
  if (fromMs !== null && toMs !== null && fromMs >= toMs)
    throw new TrustMonitorError('config.invalid', `--from ${from} is not before --to ${to}`, {
      hint: 'give the earlier time first, as in --from 2h --to 1h',
    });
  return {
    ...(fromMs !== null && { from: formatTimestamp(fromMs) }),
    ...(toMs !== null && { to: formatTimestamp(toMs) }),
  };
}
