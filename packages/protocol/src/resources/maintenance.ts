/** Maintenance windows: their input form in YAML and the API, and their stored form. */
import Type, { type Static } from 'typebox';
import { DAY_MS, MINUTE_MS, formatDuration, parseDuration } from '../values/duration.ts';
import { Millis, Slug, Strict, Timestamp } from '../schema.ts';
import { Selector } from '../selectors/selector.ts';
import { CronOf, Instant, Timezone } from '../values/time-schemas.ts';
import { formatTimestamp, parseInstant } from '../values/time.ts';
import { inputParserOf, writtenText } from '../parsing/text.ts';
import { DurationInput, badField, missing, refuseFields } from '../parsing/bad-field.ts';

/** Published before a window begins, so it should not name people. */
const Reason = Type.String({
  minLength: 1,
  maxLength: 500,
  pattern: String.raw`\S`,
  patternErrorMessage: 'must not be blank',
});

export const MaintenanceEffect = Type.Enum(['excluded', 'counted'], {
  description:
    'Whether its time is left out of the uptime figure; notifications are held either way.',
});
export type MaintenanceEffect = Static<typeof MaintenanceEffect>;

const Cron = CronOf('0 3 * * 0');

const EndTime = Type.String({
  pattern: '^(?:[01][0-9]|2[0-3]):[0-5][0-9]$',
  patternErrorMessage: 'must be a time of day, such as 08:00',
  description:
    'Instead of `duration`: each occurrence ends when the clocks of `timezone` next show this time.',
  examples: ['08:00'],
});

const When = {
  from: Type.Optional(Instant()),
  until: Type.Optional(Instant()),
  cron: Type.Optional(Cron),
  duration: Type.Optional(DurationInput),
  endTime: Type.Optional(EndTime),
  timezone: Type.Optional(Timezone),
};
const About = {
  reason: writtenText(Reason),
  uptime: Type.Optional(MaintenanceEffect),
};

/** Either `from` and `until`, or `cron`, `timezone` and one of `duration` and `endTime`. */
export const MaintenanceInput = Strict({ id: Slug, selector: Selector, ...When, ...About });
export type MaintenanceInput = Static<typeof MaintenanceInput>;

/** A window written inside a monitor. Its id is derived from the monitor's. */
export const MonitorMaintenanceInput = Strict({ id: Type.Optional(Slug), ...When, ...About });
export type MonitorMaintenanceInput = Static<typeof MonitorMaintenanceInput>;

/** The id of such a window without one. `position` counts from 1. */
export const nestedWindowId = (monitor: string, position: number): string =>
  `${monitor.slice(0, 56)}-m${position}`;

export const MaintenanceSchedule = Type.Union([
  Strict({ type: Type.Literal('once'), from: Timestamp, until: Timestamp }),
  Strict({
    type: Type.Literal('cron'),
    cron: Cron,
    /** With `endTime`: the length on days when the clocks do not change. */
    durationMs: Millis,
    endTime: Type.Optional(EndTime),
    timezone: Timezone,
  }),
]);
export type MaintenanceSchedule = Static<typeof MaintenanceSchedule>;

/** The stored form. */
export const MaintenanceWindow = Strict({
  id: Slug,
  selector: Selector,
  schedule: MaintenanceSchedule,
  reason: Reason,
  uptime: MaintenanceEffect,
});
export type MaintenanceWindow = Static<typeof MaintenanceWindow>;

const LONGEST_MS = 30 * 86_400_000;

export const maintenanceInputParser = inputParserOf(MaintenanceInput);

/** Throws `input.invalid` with the field. The cron expression is evaluated by the planner. */
export function completeMaintenance(input: MaintenanceInput): MaintenanceWindow {
  const { id, selector, reason, uptime = 'excluded' } = input;
  return { id, selector, schedule: scheduleOf(input), reason, uptime };
}

/** The input form of a stored window. */
export function writtenMaintenance(window: MaintenanceWindow): MaintenanceInput {
  const { id, selector, schedule, reason, uptime } = window;
  const when =
    schedule.type === 'once'
      ? { from: schedule.from, until: schedule.until }
      : {
          cron: schedule.cron,
          ...(schedule.endTime === undefined
            ? { duration: formatDuration(schedule.durationMs) }
            : { endTime: schedule.endTime }),
          timezone: schedule.timezone,
        };
  return { id, selector, ...when, reason, ...(uptime === 'counted' ? { uptime } : {}) };
}

/** Either the time to add to a running occurrence, or its new end. */
export const MaintenanceExtension = Strict({
  by: Type.Optional(DurationInput),
  until: Type.Optional(Instant()),
});
export type MaintenanceExtension = Static<typeof MaintenanceExtension>;

/** For how long from now a running window may go on without another renewal. */
export const MaintenanceLease = Strict({ duration: DurationInput });
export type MaintenanceLease = Static<typeof MaintenanceLease>;

/** The new end. `nextMs`: when the window recurs. Throws `input.invalid` with the field. */
export function readExtension(
  input: MaintenanceExtension,
  { startsAtMs, endsAtMs }: { readonly startsAtMs: number; readonly endsAtMs: number },
  nextMs: number | null,
): number {
  const { by, until } = input;
  if ((by ?? until) === undefined) throw missing('/by', 'or until is required');
  if (by !== undefined) refuseFields(input, ['until'], 'cannot be combined with by');
  const pointer = by === undefined ? '/until' : '/by';
  const untilMs =
    by === undefined ? instantAt(until ?? '', pointer) : endsAtMs + parseDuration(by, pointer);
  if (untilMs < endsAtMs)
    throw badField(pointer, `must be after the present end, ${formatTimestamp(endsAtMs)}`);
  if (nextMs !== null && untilMs > nextMs)
    throw badField(
      pointer,
      `reaches into the next occurrence, which begins at ${formatTimestamp(nextMs)}`,
    );
  requireLength(untilMs - startsAtMs, pointer);
  return untilMs;
}

function scheduleOf(input: MaintenanceInput): MaintenanceSchedule {
  const { from, until, cron, duration, endTime, timezone } = input;
  if (cron === undefined) {
    if (from === undefined) throw missing('/from', 'or cron is required');
    if (until === undefined) throw missing('/until', 'is required');
    refuseFields(input, ['duration', 'endTime', 'timezone'], 'requires cron');
    return once(instantAt(from, '/from'), instantAt(until, '/until'));
  }
  refuseFields(input, ['from', 'until'], 'cannot be combined with cron');
  if (endTime !== undefined) {
    refuseFields(input, ['duration'], 'cannot be combined with endTime');
    if (timezone === undefined) throw missing('/timezone', 'is required');
    return { type: 'cron', cron, durationMs: measureUntil(cron, endTime), endTime, timezone };
  }
  if (duration === undefined) throw missing('/duration', 'or endTime is required');
  if (timezone === undefined) throw missing('/timezone', 'is required');
  const durationMs = parseDuration(duration, '/duration');
  requireLength(durationMs, '/duration');
  return { type: 'cron', cron, durationMs, timezone };
}

/** From the start to the next `endTime`, which is a day later if both are the same. */
function measureUntil(cron: string, endTime: string): number {
  const [, minute, hour] = /^\s*(\d+)\s+(\d+)\s/.exec(cron) ?? [];
  if (minute === undefined) {
    throw badField(
      '/cron',
      'must have one minute and one hour to go with endTime, as in "0 18 * * 1-5"',
    );
  }
  const [endHour = 0, endMinute = 0] = endTime.split(':').map(Number);
  const ms = ((endHour - Number(hour)) * 60 + endMinute - Number(minute)) * MINUTE_MS;
  return ms > 0 ? ms : ms + DAY_MS;
}

function once(fromMs: number, untilMs: number): MaintenanceSchedule {
  if (untilMs <= fromMs) throw badField('/until', 'is not after from');
  requireLength(untilMs - fromMs, '/until');
  return { type: 'once', from: formatTimestamp(fromMs), until: formatTimestamp(untilMs) };
}

function requireLength(ms: number, pointer: string): void {
  if (ms < MINUTE_MS) throw badField(pointer, 'makes the window shorter than a minute');
  if (ms > LONGEST_MS) throw badField(pointer, 'makes the window longer than 30 days');
}

/** The pattern accepts impossible dates. */
function instantAt(text: string, pointer: string): number {
  const ms = parseInstant(text);
  if (ms === null) throw badField(pointer, `${text} is not a valid date or time`);
  return ms;
}
