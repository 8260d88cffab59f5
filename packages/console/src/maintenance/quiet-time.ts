/** Form values for a maintenance window or a silence. */
import {
  MINUTE_MS,
  formatDuration,
  isEverything,
  type MaintenanceInput,
  type MaintenanceResource,
  type MaintenanceWindow,
  type Selector,
} from '@trustmonitor/protocol';
import type { FixedPeriod } from '../model/period.ts';
import { serverNow } from '../model/server-time.ts';
import { duration } from '../model/words.ts';
import { cronOf, describeCron, readCron, type Recurrence } from './recurrence.ts';
import { inputTime } from '../recipients/times.ts';
import { freeIdOf } from '../model/new-id.ts';

/** The monitor or the group whose page has opened the dialog. */
export interface QuietSubject {
  readonly selector: Selector;
  readonly name: string;
}

/** In these forms an empty selector is no choice yet, and every monitor is chosen by the pattern `*`. */
export function requireMonitors(selector: Selector): Selector {
  if (Object.keys(selector).length === 0)
    throw new Error('Choose some monitors, a group, a label or "All monitors".');
  return isEverything(selector) ? {} : selector;
}

export interface SpanText {
  readonly starts: 'now' | 'later';
  /** Its length, or `until`. */
  readonly minutes: string;
  /** A `datetime-local` value in the user's time zone, like `until`. */
  readonly from: string;
  readonly until: string;
}

export const NEXT_HOUR: SpanText = { starts: 'now', minutes: '60', from: '', until: '' };

export function spanOf({ starts, minutes, from, until }: SpanText, nowMs: number) {
  const fromMs = starts === 'now' ? nowMs : new Date(from).getTime();
  const end = minutes === 'until' ? until : fromMs + Number(minutes) * MINUTE_MS;
  return { from: new Date(fromMs).toISOString(), until: new Date(end).toISOString() };
}

export const USUAL_REASON = 'Planned maintenance';

export interface WindowText extends SpanText, Omit<Recurrence, 'schedule'> {
  readonly selector: Selector;
  readonly reason: string;
  readonly uptime: 'excluded' | 'counted';
  readonly schedule: 'once' | Recurrence['schedule'] | 'cron';
  readonly cron: string;
  /** Or the time of day at which it ends. */
  readonly duration: string;
  readonly timezone: string;
}

export const noWindow = (timezone: string): WindowText => ({
  ...NEXT_HOUR,
  selector: {},
  reason: USUAL_REASON,
  uptime: 'excluded',
  schedule: 'once',
  cron: '',
  time: '03:00',
  weekdays: ['0'],
  monthDay: '1 * *',
  duration: '1h',
  timezone,
});

/** `taken`: the ids of the other windows, past ones included, since a reason may come up again. */
export function windowOf(text: WindowText, taken: readonly string[] = []): MaintenanceInput {
  const { selector, reason, uptime } = text;
  return { id: freeIdOf(reason, taken), selector, ...whenOf(text), reason, uptime };
}

export function readWindow(
  { selector, reason, uptime, schedule }: MaintenanceWindow,
  ownZone: string,
): WindowText {
  const chosen = isEverything(selector) ? { monitors: ['*'] } : selector;
  const text = { ...noWindow(ownZone), selector: chosen, reason, uptime };
  if (schedule.type === 'once') {
    const [from, until] = [localOf(schedule.from), localOf(schedule.until)];
    return { ...text, starts: 'later', minutes: 'until', from, until };
  }
  const { cron, timezone, durationMs, endTime } = schedule;
  const usual = readCron(cron) ?? { schedule: 'cron' as const };
  return { ...text, ...usual, cron, timezone, duration: endTime ?? formatDuration(durationMs) };
}

/** An untouched time stays as it is stored: its input has no seconds, and is ambiguous when the clocks go back. */
export function changeWindow(
  { id, schedule }: MaintenanceWindow,
  text: WindowText,
): MaintenanceInput {
  const window = { ...windowOf(text), id };
  if (schedule.type !== 'once' || text.schedule !== 'once') return window;
  const isSet = { from: text.starts === 'later', until: text.minutes === 'until' };
  for (const end of ['from', 'until'] as const)
    if (isSet[end] && text[end] === localOf(schedule[end])) window[end] = schedule[end];
  return window;
}

function whenOf({ schedule, ...text }: WindowText) {
  if (schedule === 'once') return spanOf(text, serverNow());
  return {
    cron: schedule === 'cron' ? text.cron.trim() : cronOf({ ...text, schedule }),
    ...readEnd(text.duration.trim()),
    timezone: text.timezone.trim(),
  };
}

const readEnd = (text: string) =>
  /^\d\d?:\d\d$/.test(text) ? { endTime: text.padStart(5, '0') } : { duration: text };

const localOf = (instant: string): string => inputTime(Date.parse(instant));

/** Describes the recurrence; empty for a one-off window. */
export function recurrenceOf({ schedule }: Pick<MaintenanceResource, 'schedule'>): string {
  if (schedule.type === 'once') return '';
  const { cron, timezone, durationMs, endTime } = schedule;
  const end = endTime === undefined ? `for ${duration(durationMs)}` : `until ${endTime}`;
  return `${describeCron(cron)} (${timezone}), ${end}`;
}

/** A window that starts "now" reaches the server a moment later, and a time field has no seconds. */
const pastPart = (fromMs: number, toMs: number): FixedPeriod | null =>
  toMs - fromMs > MINUTE_MS ? { fromMs, toMs } : null;

/** The time that a form would exclude from uptime, but cannot: only announced time is excluded. */
export function findPastPart(text: WindowText, nowMs: number): FixedPeriod | null {
  if (text.uptime === 'counted' || text.schedule !== 'once' || text.starts === 'now') return null;
  return pastPart(new Date(text.from).getTime(), nowMs);
}

/** The same for a stored window. Of a recurring one, only the running occurrence matters. */
export function findUnannounced(
  {
    uptime,
    schedule,
    occurrences,
  }: Pick<MaintenanceResource, 'uptime' | 'schedule' | 'occurrences'>,
  nowMs: number,
): FixedPeriod | null {
  const shown = occurrences.find(
    ({ endsAt }) => schedule.type === 'once' || Date.parse(endsAt) > nowMs,
  );
  if (uptime === 'counted' || shown === undefined) return null;
  return pastPart(Date.parse(shown.startsAt), Date.parse(shown.announcedAt));
}
