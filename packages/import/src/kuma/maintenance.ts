/** Maintenance of Uptime Kuma (server/model/maintenance.js) -> windows. */
import type { AddNote } from '../notes.ts';
import { jsonOf, listOf, numberOf, textOf, type Fields } from '../values.ts';
import { epochMs } from './wall-clock.ts';

export interface Clock {
  readonly nowMs: number;
  /** Kuma's time zone, for `SAME_AS_SERVER`; null if unknown. */
  readonly timezone: string | null;
}

/** The schedule. Null, with a note, if it is over or cannot be expressed as a window. */
export function whenOf(row: Fields, clock: Clock, note: AddNote): Fields | null {
  const timezone = zoneOf(row, clock, note);
  const untilMs = epochMs(textOf(row['end_date']), timezone);
  if (untilMs !== null && untilMs <= clock.nowMs) return null;
  const strategy = textOf(row['strategy']) ?? 'single';
  if (strategy === 'manual') {
    note('was left out: it lasts until it is ended manually; silence its monitors instead');
    return null;
  }
  if (strategy === 'single') {
    const fromMs = epochMs(textOf(row['start_date']), timezone);
    if (fromMs !== null && untilMs !== null) {
      return { from: instantOf(fromMs), until: instantOf(untilMs) };
    }
  }
  const cron = cronOf(row, strategy, note);
  if (cron === null) {
    const instead =
      strategy === 'recurring-interval'
        ? 'a window cannot repeat every few days, so choose days of the week in `cron`'
        : 'write it as `cron` and `duration`';
    note(`(${strategy}) was left out: ${instead}`);
    return null;
  }
  const startMs = epochMs(textOf(row['start_date']), timezone) ?? 0;
  if (startMs > clock.nowMs) note(`repeats from now on here, and not from ${instantOf(startMs)}`);
  if (untilMs !== null) note(`repeats without end here, and not until ${instantOf(untilMs)} only`);
  return { cron, duration: `${numberOf(row['duration']) || lengthOf(row)}s`, timezone };
}

const instantOf = (ms: number): string => new Date(ms).toISOString().replace('.000Z', 'Z');

function zoneOf(row: Fields, { timezone }: Clock, note: AddNote): string {
  const zone = textOf(row['timezone']);
  if (zone !== null && zone !== 'SAME_AS_SERVER') return zone;
  if (timezone === null) note('has the time zone of its server, which is unknown: using UTC');
  return timezone ?? 'UTC';
}

function cronOf(row: Fields, strategy: string, note: AddNote): string | null {
  const [, hour, minute] = /^(\d{1,2}):(\d\d)/.exec(textOf(row['start_time']) ?? '') ?? [];
  const time = `${Number(minute)} ${Number(hour)}`;
  if (strategy === 'cron') {
    const cron = textOf(row['cron'])?.trim().replace(/\s+/g, ' ') ?? '';
    return cron.split(' ').length === 5 ? cron : null;
  }
  if (hour === undefined) return null;
  switch (strategy) {
    case 'recurring-interval':
      return numberOf(row['interval_day']) === 1 ? `${time} * * *` : null;
    case 'recurring-weekday': {
      const days = daysIn(row['weekdays']);
      return days.length === 0 ? null : `${time} * * ${days.join(',')}`;
    }
    case 'recurring-day-of-month': {
      // Cron can express the last day of a month, but not those before it.
      const days = daysIn(row['days_of_month']).map((day) => (day === 'lastDay1' ? 'L' : day));
      const known = days.filter((day) => /^(?:\d+|L)$/.test(day));
      if (known.length < days.length) note('days_of_month before the last were left out');
      return known.length === 0 ? null : `${time} ${known.join(',')} * *`;
    }
    default:
      return null;
  }
}

const daysIn = (value: unknown): string[] => listOf(jsonOf(value)).map(String);

/** In seconds; the window may span midnight. */
function lengthOf(row: Fields): number {
  const seconds = (value: unknown) => {
    const [hour = 0, minute = 0] = (textOf(value) ?? '0:0').split(':').map(Number);
    return hour * 3_600 + minute * 60;
  };
  const length = seconds(row['end_time']) - seconds(row['start_time']);
  return length < 0 ? length + 86_400 : length;
}
