/** Converts between the usual schedules and cron. */

/** In cron they are 1 to 6, and 0. */
export const WEEKDAYS = [
  'Monday',
  'Tuesday',
  'Wednesday',
  'Thursday',
  'Friday',
  'Saturday',
  'Sunday',
];

export const cronDay = (i: number): string => String((i + 1) % 7);

const WEEKS = [
  ['#1', 'first'],
  ['#2', 'second'],
  ['#3', 'third'],
  ['#4', 'fourth'],
  ['#L', 'last'],
] as const;

/** Cron's last three fields, for the days that every month has. */
export const MONTH_DAYS: readonly (readonly [fields: string, words: string])[] = [
  ...Array.from({ length: 28 }, (_, i) => [`${i + 1} * *`, `day ${i + 1}`] as const),
  ['L * *', 'the last day'],
  ...WEEKS.flatMap(([week, nth]) =>
    WEEKDAYS.map((day, i) => [`* * ${cronDay(i)}${week}`, `the ${nth} ${day}`] as const),
  ),
];

export interface Recurrence {
  readonly schedule: 'daily' | 'weekly' | 'monthly';
  /** `03:00`. */
  readonly time: string;
  /** As in cron. */
  readonly weekdays: readonly string[];
  /** One of `MONTH_DAYS`. */
  readonly monthDay: string;
}

export function cronOf({ schedule, time, weekdays, monthDay }: Recurrence): string {
  if (schedule === 'weekly' && weekdays.length === 0) throw new Error('Choose at least one day.');
  const [hour, minute] = time.split(':').map(Number);
  const days = {
    daily: '* * *',
    weekly: `* * ${weekdays.toSorted().join(',')}`,
    monthly: monthDay,
  };
  return `${minute} ${hour} ${days[schedule]}`;
}

/** The inverse of `cronOf`; null for any other expression. */
export function readCron(
  cron: string,
): (Pick<Recurrence, 'schedule' | 'time'> & Partial<Recurrence>) | null {
  const [, minute = '', hour = '', days = ''] = /^(\d\d?) (\d\d?) (.+)$/.exec(cron) ?? [];
  const time = `${hour.padStart(2, '0')}:${minute.padStart(2, '0')}`;
  if (days === '* * *') return { schedule: 'daily', time };
  if (MONTH_DAYS.some(([fields]) => fields === days))
    return { schedule: 'monthly', time, monthDay: days };
  const weekdays = /^\* \* ([0-6](?:,[0-6])*)$/.exec(days)?.[1]?.split(',');
  return weekdays === undefined ? null : { schedule: 'weekly', time, weekdays };
}

/** In words; any other expression is returned as it is. */
export function describeCron(cron: string): string {
  const usual = readCron(cron);
  if (usual === null) return cron;
  const days = {
    daily: 'day',
    weekly: WEEKDAYS.filter((_, i) => usual.weekdays?.includes(cronDay(i))).join(', '),
    monthly: `month on ${MONTH_DAYS.find(([fields]) => fields === usual.monthDay)?.[1]}`,
  };
  return `Every ${days[usual.schedule]} at ${usual.time}`;
}
