/** The months that reports are offered for. They are calendar months in UTC. */
const NAME = new Intl.DateTimeFormat('en', { month: 'long', year: 'numeric', timeZone: 'UTC' });
const DAY = new Intl.DateTimeFormat('en-GB', { dateStyle: 'medium', timeZone: 'UTC' });
const MOMENT = new Intl.DateTimeFormat('en-GB', {
  dateStyle: 'medium',
  timeStyle: 'medium',
  timeZone: 'UTC',
});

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
  return months.map((month, i) => [
    month,
    NAME.format(Date.parse(month)) + (i === 0 ? ' (so far)' : ''),
  ]);
}

export interface Period {
  readonly from: string;
  readonly to: string;
}

export function periodInWords({ from, to }: Period): string {
  const [fromMs, toMs] = [Date.parse(from), Date.parse(to)];
  const isMonth = fromMs === Date.parse(monthOf(fromMs)) && toMs === Date.parse(monthOf(fromMs, 1));
  return isMonth ? NAME.format(fromMs) : DAY.formatRange(fromMs, toMs - 1);
}

/** In UTC, as in the report itself. */
export const momentInWords = (at: string): string => `${MOMENT.format(Date.parse(at))} UTC`;

/** When the monthly report of a period goes out. */
export const sendingInWords = (period: Period): string =>
  `${periodInWords(period)}, on ${DAY.format(Date.parse(period.to))}, about an hour after midnight UTC`;

export const runningMonth = (nowMs: number): Period => ({
  from: monthOf(nowMs),
  to: monthOf(nowMs, 1),
});
