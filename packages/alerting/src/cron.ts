/**
 * Cron expressions in local time. When clocks go forward, a run in the skipped hour happens after it. When they go
 * back, a repeated time runs once, at its first occurrence.
 */
import { TrustMonitorError } from '@trustmonitor/protocol';
import { Cron } from 'croner';

export interface CronSchedule {
  /** Five fields: minute, hour, day of the month, month, day of the week. */
  readonly cron: string;
  readonly timezone: string;
}

/** The first run later than `afterMs`; null for never. */
export function nextRun(schedule: CronSchedule, afterMs: number): number | null {
  return cronOf(schedule).nextRun(new Date(afterMs))?.getTime() ?? null;
}

/** Both day fields are restricted, and one starts with a star: Debian's cron then needs both, and others either. */
export function isReadDifferently(cron: string): boolean {
  const [, , day = '*', , weekday = '*'] = cron.trim().split(/\s+/);
  const days = [day, weekday];
  return (
    days.every((field) => !/^[*?]$/.test(field)) && days.some((field) => field.startsWith('*'))
  );
}

/** As Debian's cron runs it, which is never before `nextRun`. A job that it would never run has another scheduler. */
export function nextJobRun(schedule: CronSchedule, afterMs: number): number | null {
  const run = cronOf(schedule, isReadDifferently(schedule.cron)).nextRun(new Date(afterMs));
  return run?.getTime() ?? nextRun(schedule, afterMs);
}

/**
 * The next runs of a schedule, at least one. Throws `input.invalid` if it is malformed or never
 * fires; `pointer` locates the object that holds its fields.
 */
export function requireRuns(
  schedule: CronSchedule,
  nowMs: number,
  { count = 1, pointer = '' } = {},
): number[] {
  const { cron, timezone } = schedule;
  if (!isTimezone(timezone)) {
    throw refused(`${pointer}/timezone`, `"${timezone}" is not a valid time zone`, ZONE_HINT);
  }
  try {
    const runs = cronOf(schedule).nextRuns(count, new Date(nowMs));
    if (runs.length > 0) return runs.map((run) => run.getTime());
  } catch (cause) {
    throw refused(`${pointer}/cron`, `"${cron}" is not a cron expression`, CRON_HINT, cause);
  }
  throw refused(`${pointer}/cron`, `"${cron}" never comes`, CRON_HINT);
}

const ZONE_HINT = 'Use an IANA time zone, such as Europe/Berlin, or UTC.';
export const CRON_HINT = 'Five fields, as in "0 3 * * 0": Sundays at three.';

export function refused(
  where: string,
  message: string,
  hint: string,
  cause?: unknown,
): TrustMonitorError {
  const fields = [{ pointer: where, detail: message }];
  return new TrustMonitorError('input.invalid', message, { where, hint, fields, cause });
}

function isTimezone(timezone: string): boolean {
  try {
    new Intl.DateTimeFormat('en', { timeZone: timezone });
    return true;
  } catch {
    return false;
  }
}

function cronOf({ cron, timezone }: CronSchedule, domAndDow = false): Cron {
  return new Cron(cron, { timezone, mode: '5-part', paused: true, domAndDow });
}
