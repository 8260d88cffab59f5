import Type, { type Static } from 'typebox';
import { Millis, Strict } from '../schema.ts';
import { CheckCommon } from './common.ts';
import { durationAt, type TargetInput } from './input.ts';
import { CronOf, Timezone } from '../values/time-schemas.ts';
import { checkKind } from './kind.ts';
import { type Fields } from './written-fields.ts';
import { formatDuration } from '../values/duration.ts';
import { DurationInput, badField, missing, refuseFields } from '../parsing/bad-field.ts';

const Cron = CronOf('*/15 9-17 * * 1-5');

const Limits = {
  /** How late a ping may be. */
  graceMs: Millis,
  /** Measured from `/start`. Absent: unlimited. */
  maxRunMs: Type.Optional(Type.Integer({ minimum: 1_000 })),
};

/** Nothing is probed: the job sends pings, and the coordinator detects late ones. */
export const HeartbeatCheck = Strict({
  type: Type.Literal('heartbeat'),
  ...CheckCommon,
  heartbeat: Type.Union([
    /** A report is due this long after the one before. */
    Strict({ periodMs: Millis, ...Limits }),
    /** A report is due after each run of the schedule. */
    Strict({ cron: Cron, timezone: Timezone, ...Limits }),
  ]),
});
export type HeartbeatCheck = Static<typeof HeartbeatCheck>;

/** A yearly job fits; a sum of two of these is still a date. */
const MAX_MS = 400 * 86_400_000;

/** `period`, or `cron`. */
const HeartbeatInput = Strict({
  period: Type.Optional(DurationInput),
  cron: Type.Optional(Cron),
  timezone: Type.Optional(Timezone),
  grace: Type.Optional(DurationInput),
  maxRuntime: Type.Optional(DurationInput),
});
export type HeartbeatInput = Static<typeof HeartbeatInput>;

function completeHeartbeat(
  target: TargetInput,
  input: HeartbeatInput | undefined,
  common: CheckCommon,
): HeartbeatCheck {
  refuseFields(target, ['url', 'host', 'port'], 'is not used by heartbeat');
  if (input === undefined) throw missing('/heartbeat', 'is required: say its `period` or `cron`');
  return { type: 'heartbeat', ...common, heartbeat: completeExpected(input) };
}

function completeExpected(input: HeartbeatInput): HeartbeatCheck['heartbeat'] {
  const { period, cron, timezone, maxRuntime } = input;
  const limits = (defaultGraceMs: number) => ({
    graceMs: atMost(durationAt(input.grace, defaultGraceMs, '/heartbeat/grace'), 'grace'),
    ...(maxRuntime === undefined ? {} : { maxRunMs: runtimeAt(maxRuntime) }),
  });
  if (cron !== undefined) {
    if (period !== undefined) throw badField('/heartbeat/period', 'cannot be combined with cron');
    return { cron, timezone: timezone ?? 'UTC', ...limits(FIVE_MINUTES_MS) };
  }
  if (timezone !== undefined) throw missing('/heartbeat/cron', 'is required with timezone');
  if (period === undefined) throw missing('/heartbeat/period', 'or `cron` is required');
  const periodMs = durationAt(period, 0, '/heartbeat/period');
  if (periodMs < 1_000) throw badField('/heartbeat/period', 'must be at least 1s');
  // A tenth of the period, at least a minute: cron jobs start and finish unevenly.
  const defaultMs = Math.max(60_000, Math.round(periodMs / 10));
  return { periodMs: atMost(periodMs, 'period'), ...limits(defaultMs) };
}

const FIVE_MINUTES_MS = 300_000;

function runtimeAt(maxRuntime: string | number): number {
  const ms = atMost(durationAt(maxRuntime, 0, '/heartbeat/maxRuntime'), 'maxRuntime');
  if (ms < 1_000) throw badField('/heartbeat/maxRuntime', 'must be at least 1s');
  return ms;
}

function atMost(ms: number, field: string): number {
  if (ms > MAX_MS) throw badField(`/heartbeat/${field}`, 'must be at most 400d');
  return ms;
}

function writtenHeartbeat(heartbeat: HeartbeatCheck['heartbeat']): Fields {
  const { graceMs, maxRunMs } = heartbeat;
  const when =
    'cron' in heartbeat
      ? { cron: heartbeat.cron, timezone: heartbeat.timezone }
      : { period: formatDuration(heartbeat.periodMs) };
  return {
    ...when,
    grace: formatDuration(graceMs),
    ...(maxRunMs === undefined ? {} : { maxRuntime: formatDuration(maxRunMs) }),
  };
}

export const HEARTBEAT = checkKind('heartbeat', {
  label: 'Heartbeat',
  hint: 'cron jobs, backups',
  since: '0.1.0',
  isPushed: true,
  target: null,
  schemes: [],
  input: { heartbeat: HeartbeatInput },
  definition: HeartbeatCheck,
  subjects: [],
  uses: ['pingMethod'],
  ownWarnings: ['ping'],
  complete: (input, { common }) => completeHeartbeat(input, input.heartbeat, common),
  written: ({ heartbeat }) => ({ heartbeat: writtenHeartbeat(heartbeat) }),
  describeTarget: ({ heartbeat }) =>
    'cron' in heartbeat
      ? `heartbeat at ${heartbeat.cron} (${heartbeat.timezone})`
      : `heartbeat every ${heartbeat.periodMs / 1_000}s`,
});
