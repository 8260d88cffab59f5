/** Quiet hours in local time, including daylight saving changes. */
import { MINUTE_MS, type QuietHours } from '@trustmonitor/protocol';
import { minutesOf, wallTimeOf, WEEKDAYS } from '../../wall-time.ts';

/** Zones change their offset at full quarters of an hour. */
const QUARTER_MS = 15 * MINUTE_MS;
const DAY_MINUTES = 1_440;
/** Bounds the search: quiet hours that cover the whole week never end. */
const LONGEST_MS = 8 * 86_400_000;

/** When the current quiet period ends, to the minute; null outside quiet hours. */
export function quietUntil(quiet: QuietHours, atMs: number): number | null {
  if (!isQuiet(quiet, wallTimeOf(atMs, quiet.timezone))) return null;
  const end = atMs + LONGEST_MS;
  const toMs = (minutesOf(quiet.to) * MINUTE_MS) % QUARTER_MS;
  for (let quarter = atMs - (atMs % QUARTER_MS); quarter < end; quarter += QUARTER_MS) {
    // They end when the clocks change, or at `to`.
    const wall = wallTimeOf(quarter, quiet.timezone);
    for (const ms of [quarter, quarter + toMs]) {
      if (ms > atMs && !isQuiet(quiet, wall + ms - quarter)) return ms;
    }
  }
  return end;
}

function isQuiet({ from, to, days }: QuietHours, wallMs: number): boolean {
  const date = new Date(wallMs);
  const minute = date.getUTCHours() * 60 + date.getUTCMinutes();
  const begin = minutesOf(from);
  const length = (minutesOf(to) - begin + DAY_MINUTES) % DAY_MINUTES || DAY_MINUTES;
  const since = (minute - begin + DAY_MINUTES) % DAY_MINUTES;
  if (since >= length) return false;
  // A period that spans midnight belongs to the day on which it starts.
  const began = WEEKDAYS[(date.getUTCDay() + (since > minute ? 6 : 0)) % 7];
  return days === undefined || (began !== undefined && days.includes(began));
}
