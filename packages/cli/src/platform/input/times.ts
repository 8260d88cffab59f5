/** Times on the command line. */
import { TrustMonitorError, formatTimestamp, parseInstant } from '@trustmonitor/protocol';

/** Converts a UTC date or a time with a zone to RFC 3339 in UTC. Throws `config.invalid`. */
export function timeOf(text: string, where: string): string {
  const ms = parseInstant(/^\d{4}-\d{2}-\d{2}$/.test(text) ? `${text}T00:00Z` : text);
  if (ms !== null) return formatTimestamp(ms);
  throw new TrustMonitorError('config.invalid', `${text} is neither a day nor a time`, {
    where,
    hint: 'write 2026-01-31 for the beginning of a day in UTC, or 2026-01-31T12:00:00Z or +01:00 for a time',
  });
}

/** Converts `--from` and `--to` to query parameters. Throws `config.invalid`. */
export function periodQuery({ from, to }: { from?: string; to?: string }): Record<string, string> {
  return {
    ...(from === undefined ? {} : { from: timeOf(from, '--from') }),
    ...(to === undefined ? {} : { to: timeOf(to, '--to') }),
  };
}
