/** The arithmetic of the calendar, in the browser's zone. Days are counted from this week's Monday. */
import type { ShiftResource } from '@trustmonitor/protocol';

export const WEEK = 7;
/** The API lists the shifts of five weeks. */
export const WEEKS = 5;

export interface Stretch {
  readonly fromMs: number;
  readonly untilMs: number;
}

export const weekdayOf = (atMs: number): number => (new Date(atMs).getDay() + 6) % WEEK;

/** By the wall clock, because a day can have 23 or 25 hours. */
export function timeOfDay(nowMs: number, day: number, minutes = 0): number {
  const now = new Date(nowMs);
  const date = now.getDate() - weekdayOf(nowMs) + day;
  return new Date(now.getFullYear(), now.getMonth(), date, 0, minutes).getTime();
}

const minutesOf = (atMs: number): number =>
  new Date(atMs).getHours() * 60 + new Date(atMs).getMinutes();

/** The part of a stretch that lies in a week, as shares of its row; null if there is none. */
export function placeInWeek({ fromMs, untilMs }: Stretch, week: number, nowMs: number) {
  const starts = Array.from({ length: WEEK + 1 }, (_, i) => timeOfDay(nowMs, week * WEEK + i));
  const shareAt = (atMs: number): number => {
    const day = starts.findLastIndex((startMs) => startMs <= atMs);
    return day === -1 ? 0 : Math.min(1, (day + minutesOf(atMs) / 1_440) / WEEK);
  };
  const [left, right] = [shareAt(fromMs), shareAt(untilMs)];
  return right > left ? { left, width: right - left } : null;
}

export const stretchOf = ({ from, until }: { from: string; until: string }): Stretch => ({
  fromMs: Date.parse(from),
  untilMs: Date.parse(until),
});

/**
 * What choosing these days means. Where turns change at one time of day, a day runs from that time to the
 * next, so that choosing somebody's week takes all of their turn and nothing of another.
 * In a rotation with hours, a day stands for the duty that begins on it.
 */
export function stretchOfDays(
  days: readonly [number, number],
  shifts: readonly ShiftResource[],
  nowMs: number,
): Stretch {
  const [first, last] = [Math.min(...days), Math.max(...days)];
  const duty = findDuty(
    { fromMs: timeOfDay(nowMs, first), untilMs: timeOfDay(nowMs, last + 1) },
    shifts,
  );
  if (duty !== null) return { ...duty, fromMs: Math.max(nowMs, duty.fromMs) };
  // An override may begin and end at any time, and the first shift may follow one.
  const handovers = shifts
    .filter((shift, i) => i > 0 && !shift.override && shifts[i - 1]?.override === false)
    .map(({ from }) => minutesOf(Date.parse(from)));
  // A change of daylight saving time in only one zone moves the later ones by an hour.
  const [usual = 0] = handovers;
  const minutes = handovers.every((one) => Math.abs(one - usual) <= 60) ? usual : 0;
  const edge = (day: number): number => {
    const atMs = timeOfDay(nowMs, day, minutes);
    const starts = shifts.slice(1).map(({ from }) => Date.parse(from));
    return starts.find((startMs) => Math.abs(startMs - atMs) <= 3_600_000) ?? atMs;
  };
  return { fromMs: first <= weekdayOf(nowMs) ? nowMs : edge(first), untilMs: edge(last + 1) };
}

/** From the first duty that begins on these days to the end of the last. Null without off hours, or without such a duty. */
function findDuty(days: Stretch, shifts: readonly ShiftResource[]): Stretch | null {
  if (!shifts.some(({ offHours }) => offHours === true)) return null;
  const chosen = listDuties(shifts).filter(
    ({ fromMs }) => fromMs >= days.fromMs && fromMs < days.untilMs,
  );
  const [first, last] = [chosen[0], chosen.at(-1)];
  return first && last ? { fromMs: first.fromMs, untilMs: last.untilMs } : null;
}

/** The times between off hours. One of several days, such as a weekend, is split at the time of day at which it ends. */
function listDuties(shifts: readonly ShiftResource[]): Stretch[] {
  const whole: Stretch[] = [];
  for (const shift of shifts.filter(({ offHours }) => offHours !== true).map(stretchOf)) {
    const before = whole.at(-1)?.untilMs === shift.fromMs ? whole.pop() : undefined;
    whole.push({ ...shift, fromMs: (before ?? shift).fromMs });
  }
  return whole.flatMap(splitIntoDays);
}

function splitIntoDays({ fromMs, untilMs }: Stretch): Stretch[] {
  const cutMs = timeOfDay(fromMs, weekdayOf(fromMs) + 1, minutesOf(untilMs));
  if (cutMs >= untilMs) return [{ fromMs, untilMs }];
  return [{ fromMs, untilMs: cutMs }, ...splitIntoDays({ fromMs: cutMs, untilMs })];
}
