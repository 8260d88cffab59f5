/** Times on the command line. */
import {
  DAY_MS,
  HOUR_MS,
  MINUTE_MS,
  TrustMonitorError,
  formatTimestamp,
  parseInstant,
} from '@trustmonitor/protocol';

/** Converts a UTC date or a time with a zone to RFC 3339 in UTC. Throws `config.invalid`. */
export function timeOf(text: string, where: string): string {
  const ms = parseInstant(/^\d{4}-\d{2}-\d{2}$/.test(text) ? `${text}T00:00Z` : text);
  if (ms !== null) return formatTimestamp(ms);
  throw new TrustMonitorError('config.invalid', `${text} is neither a day nor a time`, {
    where,
    hint: 'write 2026-01-31 for the beginning of a day in UTC, or 2026-01-31T12:00:00Z or +01:00 for a time',
  });
}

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

function readFixed(text: string | undefined, where: string, nowMs: number): number | null {
  if (text === undefined || CLOCK.test(text)) return null;
  const [, count, unit = ''] = AGO.exec(text) ?? [];
  if (count === undefined) return Date.parse(timeOf(text, where));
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
  const endMs = readFixed(to, '--to', nowMs);
  const fromMs = readFixed(from, '--from', nowMs) ?? findClock(from ?? '', endMs ?? nowMs, -1);
  const toMs = endMs ?? findClock(to ?? '', fromMs ?? nowMs, fromMs === null ? -1 : 1);
  if (fromMs !== null && toMs !== null && fromMs > toMs)
    throw new TrustMonitorError('config.invalid', `--from ${from} is later than --to ${to}`, {
      hint: 'give the earlier time first, as in --from 2h --to 1h',
    });
  return {
    ...(fromMs !== null && { from: formatTimestamp(fromMs) }),
    ...(toMs !== null && { to: formatTimestamp(toMs) }),
  };
}
