/** The kinds of warning, and a monitor's settings for them. See docs/warnings.md. */
import Type, { type Static } from 'typebox';
import { DurationInput } from './checks/input.ts';
import { DAY_MS } from './duration.ts';
import { mapValues } from './objects.ts';
import { Strict } from './schema.ts';

/**
 * Each kind's default limit. For what expires it is the time left, and for the others how long the
 * problem must last. Null: the kind can only be turned on and off.
 */
const DEFAULT_LIMITS_MS = {
  certificate: 21 * DAY_MS,
  domain: 21 * DAY_MS,
  slow: 180_000,
  intermittent: null,
  region: 180_000,
  unconfirmed: 0,
  moved: 60_000,
  warn: 60_000,
  blocked: 0,
  rateLimited: 0,
} as const;
const LONGEST_LIMIT_MS = 365 * DAY_MS;

/** A kind that the monitor's `warnings` field sets. */
export type WarningName = keyof typeof DEFAULT_LIMITS_MS;

const Switch = Type.Enum(['on', 'off']);
const eachKind = <T extends Type.TSchema>(setting: T) =>
  Strict(
    mapValues(DEFAULT_LIMITS_MS, () => Type.Optional(setting)) as Record<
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
  const setting = monitor.warnings?.[name] ?? DEFAULT_LIMITS_MS[name] ?? 0;
  return setting === 'off' ? null : setting;
}
