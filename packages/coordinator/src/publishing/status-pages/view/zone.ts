/** Days and wall time in a page's time zone. Pure. Without a zone, it is UTC. */
import { instantOf, wallTimeOf } from '@trustmonitor/alerting';
import { DAY_MS, MINUTE_MS } from '@trustmonitor/protocol';

/** Every row of a page asks for the same days, and a conversion is slow. */
const dayStarts = new Map<string, number>();
const MAX_DAY_STARTS = 10_000;

/** As if the zone's clocks showed UTC. */
export const toWallMs = (atMs: number, zone?: string): number =>
  zone === undefined ? atMs : wallTimeOf(atMs, zone) + (atMs % MINUTE_MS);

/** The number of the zone's day since 1970. */
export const findDay = (atMs: number, zone?: string): number =>
  Math.floor(toWallMs(atMs, zone) / DAY_MS);

export function findDayStartMs(day: number, zone?: string): number {
  if (zone === undefined) return day * DAY_MS;
  if (dayStarts.size > MAX_DAY_STARTS) dayStarts.clear();
  const key = `${zone} ${day}`;
  return dayStarts.getOrInsertComputed(key, () => instantOf(day * DAY_MS, zone));
}

/** `UTC+1` or `UTC-3:30`, which readers of every language and country understand. */
export function nameOffset(atMs: number, zone?: string): string {
  const minutes = Math.round((toWallMs(atMs, zone) - atMs) / MINUTE_MS);
  if (minutes === 0) return 'UTC';
  const [hours, rest] = [Math.floor(Math.abs(minutes) / 60), Math.abs(minutes) % 60];
  return `UTC${minutes < 0 ? '-' : '+'}${hours}${rest === 0 ? '' : `:${rest}`}`;
}
