/** The months that reports are offered for: calendar months of a time zone. */
const NAME = new Intl.DateTimeFormat('en', { month: 'long', year: 'numeric', timeZone: 'UTC' });
const DAY = new Intl.DateTimeFormat('en-GB', { dateStyle: 'medium', timeZone: 'UTC' });
const MOMENT = new Intl.DateTimeFormat('en-GB', {
  dateStyle: 'medium',
  timeStyle: 'medium',
  timeZone: 'UTC',
});

/** What the zone's clocks show, as if that were UTC. An unknown zone is left to the server to refuse. */
export function wallTimeOf(ms: number, timeZone = 'UTC'): number {
  try {
    // Swedish dates are those of ISO 8601.
    return Date.parse(`${new Date(ms).toLocaleString('sv', { timeZone }).replace(' ', 'T')}Z`);
  } catch {
    return ms;
  }
}

/** Such as `2026-01`. */
export function monthOf(ms: number, later = 0): string {
  const date = new Date(ms);
  return new Date(Date.UTC(date.getUTCFullYear(), date.getUTCMonth() + later))
    .toISOString()
    .slice(0, 7);
}

/** From the running month back to that of `sinceMs`, each with its name. */
export function monthsSince(sinceMs: number, nowMs: number): (readonly [string, string])[] {
  const months = [monthOf(nowMs)];
  while (monthOf(nowMs, -months.length) >= monthOf(sinceMs))
    months.push(monthOf(nowMs, -months.length));
  return months.map((month, i) => [month, i === 0 ? 'This month' : NAME.format(Date.parse(month))]);
}

export interface Period {
  readonly from: string;
  readonly to: string;
}

export function periodInWords({ from, to }: Period, zone = 'UTC'): string {
  const [fromMs, toMs] = [wallTimeOf(Date.parse(from), zone), wallTimeOf(Date.parse(to), zone)];
  const isMonth = fromMs === Date.parse(monthOf(fromMs)) && toMs === Date.parse(monthOf(fromMs, 1));
  const days = isMonth ? NAME.format(fromMs) : DAY.formatRange(fromMs, Math.max(fromMs, toMs - 1));
  return zone === 'UTC' ? days : `${days} (${zone.replaceAll('_', ' ')})`;
}

/** In UTC, as in the report’s appendix. */
export const momentInWords = (at: string): string => `${MOMENT.format(Date.parse(at))} UTC`;

/** When the monthly report of a period goes out. */
export const sendingInWords = (period: Period, zone = 'UTC'): string =>
  `${periodInWords(period, zone)}, on ${DAY.format(wallTimeOf(Date.parse(period.to), zone))}, about an hour after midnight${zone === 'UTC' ? ' UTC' : ''}`;

export const runningMonth = (nowMs: number): Period => ({
  from: monthOf(nowMs),
  to: monthOf(nowMs, 1),
});
