/** The kinds of warning, and a monitor's settings for them. See docs/warnings.md. */
import Type, { type Static } from 'typebox';
import { CHECK_KINDS } from '../check-definitions/index.ts';
import type { CheckFacts } from '../check-definitions/kind.ts';
import { DAY_MS, formatDuration, parseDuration } from '../values/duration.ts';
import { mapValues } from '../values/objects.ts';
import { Strict } from '../schema.ts';
import { DurationInput, badField } from '../parsing/bad-field.ts';

/**
 * Each kind's default limit. For what expires it is the time left, and for the others how long the
 * problem must last. Null: the kind can only be turned on and off.
 */
export const WARNING_LIMITS_MS = {
  certificate: 21 * DAY_MS,
  domain: 21 * DAY_MS,
  dnssec: 7 * DAY_MS,
  slow: 180_000,
  intermittent: null,
  region: 0,
  unconfirmed: 0,
  moved: 60_000,
  warn: 60_000,
  blocked: 0,
  rateLimited: 0,
  secret: null,
  ping: null,
  loss: 180_000,
  server: 60_000,
  setup: null,
  values: 300_000,
  address: 60_000,
} as const;
const LONGEST_LIMIT_MS = 365 * DAY_MS;

/** A kind that the monitor's `warnings` field sets. */
export type WarningName = keyof typeof WARNING_LIMITS_MS;

/**
 * The stored form of `warnings: off` is these kinds, each `off`, which is what earlier releases and API
 * clients read. It covers every other kind too, so a new kind is never added here.
 */
const KINDS_OF_OFF: readonly WarningName[] = [
  'certificate',
  'domain',
  'slow',
  'intermittent',
  'region',
  'unconfirmed',
  'moved',
  'warn',
  'blocked',
  'rateLimited',
  'secret',
];

const isAllOff = (settings: Exclude<WarningsInput, string> = {}): boolean =>
  KINDS_OF_OFF.every((name) => settings[name] === 'off');

/** `dnssec` is as old as those, and stored where it applies. */
const isImpliedOff = (
  settings: Exclude<WarningsInput, string> | undefined,
  name: WarningName,
): boolean => isAllOff(settings) && name !== 'dnssec' && !KINDS_OF_OFF.includes(name);

const Switch = Type.Enum(['on', 'off']);
const eachKind = <T extends Type.TSchema>(setting: T) =>
  Strict(
    mapValues(WARNING_LIMITS_MS, () => Type.Optional(setting)) as Record<
      WarningName,
      Type.TOptional<T>
    >,
  );

/** Only what differs from the defaults: `off`, or a limit in ms. */
export const WarningSettings = eachKind(
  Type.Union([Type.Literal('off'), Type.Integer({ minimum: 0, maximum: LONGEST_LIMIT_MS })]),
);
export type WarningSettings = Static<typeof WarningSettings>;

export const WarningsInput = Type.Union([Switch, eachKind(Type.Union([Switch, DurationInput]))], {
  description: 'Turns kinds of warning off, or sets their limits; see docs/warnings.md.',
});
export type WarningsInput = Static<typeof WarningsInput>;

/** The monitor's limit for this kind; null if the kind is turned off. */
export function warningLimitMs(
  monitor: { readonly id: string; readonly warnings?: WarningSettings | undefined },
  name: WarningName,
): number | null {
  const usual = isImpliedOff(monitor.warnings, name) ? 'off' : WARNING_LIMITS_MS[name];
  const setting = monitor.warnings?.[name] ?? usual ?? 0;
  return setting === 'off' ? null : setting;
}

/** Omits defaults, so that older monitors stay unchanged. A monitor's kinds add to those of `defaults:`. */
export function completeWarnings(
  own: WarningsInput | undefined,
  inherited: WarningsInput | undefined,
  type: string | undefined,
): { warnings?: WarningSettings } {
  const given = { ...byKind(inherited), ...byKind(own) };
  const settings = warningKindsFor(type).flatMap((name) => {
    const usual = isImpliedOff(given, name) ? 'off' : 'on';
    const value = given[name] ?? usual;
    if (value === usual) return [];
    if (value === 'on') return [[name, WARNING_LIMITS_MS[name] ?? 0] as const];
    return [[name, value === 'off' ? value : limitAt(name, value)] as const];
  });
  return settings.length === 0 ? {} : { warnings: Object.fromEntries(settings) };
}

/** A type's own kinds are stored only for it, so that `warnings: off` is unchanged for all others. */
export function warningKindsFor(type: string | undefined): WarningName[] {
  const names = Object.keys(WARNING_LIMITS_MS) as WarningName[];
  const others: readonly CheckFacts[] = CHECK_KINDS.filter((kind) => kind.type !== type);
  return names.filter((name) => !others.some(({ ownWarnings }) => ownWarnings?.includes(name)));
}

function byKind(input: WarningsInput = {}): Exclude<WarningsInput, string> {
  return typeof input === 'string' ? mapValues(WARNING_LIMITS_MS, () => input) : input;
}

function limitAt(name: WarningName, value: string | number): number {
  const pointer = `/warnings/${name}`;
  const defaultMs = WARNING_LIMITS_MS[name];
  if (defaultMs === null) throw badField(pointer, 'takes no duration: write on or off');
  // A bare number is seconds, which would silently turn a warning of expiry off.
  if (typeof value === 'number' && defaultMs >= DAY_MS) {
    throw badField(pointer, `needs a unit: write ${value}d`);
  }
  const ms = parseDuration(value, pointer);
  if (ms > LONGEST_LIMIT_MS) throw badField(pointer, 'must be at most 365d');
  return ms;
}

/** The input form; null for the defaults. */
export function writtenWarnings(settings: WarningSettings | undefined, type: string): unknown {
  if (settings === undefined) return null;
  if (
    warningKindsFor(type).every(
      (name) => warningLimitMs({ id: '', warnings: settings }, name) === null,
    )
  )
    return 'off';
  return mapValues(settings, (value, name) => {
    if (value === 'off') return value;
    return WARNING_LIMITS_MS[name as WarningName] === null ? 'on' : formatDuration(value);
  });
}

/** The written assertions that make an outage of a service that users can still use. */
export function betterAsWarnings(assertions: readonly unknown[] = []): string[] {
  return assertions.filter(
    (one): one is string => typeof one === 'string' && /^\s*(?:cert\.daysLeft|latency)\b/.test(one),
  );
}
