/** Form values for a maintenance window. */
import type { MaintenanceInput, MaintenanceResource, Selector } from '@trustmonitor/protocol';
import { duration } from '../model/words.ts';
import { cronOf, describeCron, type Recurrence } from './recurrence.ts';
import { freeIdOf } from '../model/new-id.ts';

export interface WindowText extends Omit<Recurrence, 'schedule'> {
  readonly selector: Selector;
  readonly reason: string;
  readonly uptime: 'excluded' | 'counted';
  readonly schedule: 'once' | Recurrence['schedule'] | 'cron';
  /** A `datetime-local` value in the user's time zone. */
  readonly from: string;
  readonly until: string;
  readonly cron: string;
  readonly ends: 'duration' | 'endTime';
  readonly duration: string;
  readonly endTime: string;
  readonly timezone: string;
}

export const noWindow = (timezone: string): WindowText => ({
  selector: {},
  reason: '',
  uptime: 'excluded',
  schedule: 'once',
  from: '',
  until: '',
  cron: '',
  time: '03:00',
  weekdays: ['0'],
  monthDay: '1 * *',
  ends: 'duration',
  duration: '1h',
  endTime: '04:00',
  timezone,
});

/** `taken`: the ids of the other windows, past ones included, since a reason may come up again. */
export function windowOf(text: WindowText, taken: readonly string[] = []): MaintenanceInput {
  const { selector, reason, uptime } = text;
  return { id: freeIdOf(reason, taken), selector, ...whenOf(text), reason, uptime };
}

function whenOf({ schedule, ...text }: WindowText) {
  if (schedule === 'once') return { from: instantOf(text.from), until: instantOf(text.until) };
  return {
    cron: schedule === 'cron' ? text.cron.trim() : cronOf({ ...text, schedule }),
    ...(text.ends === 'endTime' ? { endTime: text.endTime } : { duration: text.duration.trim() }),
    timezone: text.timezone.trim(),
  };
}

const instantOf = (local: string): string => new Date(local).toISOString();

/** Describes the recurrence; empty for a one-off window. */
export function recurrenceOf({ schedule }: Pick<MaintenanceResource, 'schedule'>): string {
  if (schedule.type === 'once') return '';
  const { cron, timezone, durationMs, endTime } = schedule;
  const end = endTime === undefined ? `for ${duration(durationMs)}` : `until ${endTime}`;
  return `${describeCron(cron)} (${timezone}), ${end}`;
}
