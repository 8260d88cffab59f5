/**
 * The `defaults` of a monitors file. The API takes those that are marked `inherited`, and adapts each to the monitor's
 * type. All others are written into the monitors before they are sent.
 */
import Type, { type Static } from 'typebox';
import { Check } from 'typebox/schema';
import { checkKindOf } from '../check-definitions/check.ts';
import { CHECK_KINDS } from '../check-definitions/index.ts';
import type { CheckKind } from '../check-definitions/kind.ts';
import type { Fields } from '../check-definitions/written-fields.ts';
import { parserOf } from '../parsing/parse.ts';
import { Strict } from '../schema.ts';
import { pickBy } from '../values/objects.ts';
import { usesField } from './fields-and-defaults.ts';
import { FiledMonitor } from './filed-monitor.ts';
import { MonitorDefaults } from './monitor-input.ts';

/** They say which monitor it is, and what it checks. */
const IDENTIFYING = ['id', 'name', 'type', 'url', 'endpoint', 'host', 'port', 'steps'] as const;

export const isIdentifying = (name: string): boolean => IDENTIFYING.some((one) => one === name);

export const FiledDefaults = Strict(
  pickBy(FiledMonitor.properties, (_schema, name) => !isIdentifying(name)) as Omit<
    typeof FiledMonitor.properties,
    (typeof IDENTIFYING)[number]
  >,
);
export type FiledDefaults = Static<typeof FiledDefaults>;

/** The fields that decide a monitor's type. */
const typedParser = parserOf(
  Type.Object(
    pickBy(FiledMonitor.properties, (_schema, name) => ['type', 'url', 'endpoint'].includes(name)),
  ),
);

const isTakenByApi = (name: string): boolean => Object.hasOwn(MonitorDefaults.properties, name);

export const pickApiDefaults = (defaults: FiledDefaults): MonitorDefaults =>
  pickBy(defaults, (_value, name) => isTakenByApi(name));

/** Those of the other defaults that the monitor's type has. Neither argument need be valid. */
export function pickFitting(defaults: Fields, monitor: Fields): Fields {
  if (!typedParser.check(monitor)) return {};
  const kind = checkKindOf(monitor);
  return pickBy(defaults, (value, name) => !isTakenByApi(name) && fits(kind, name, value));
}

function fits(kind: CheckKind, name: string, value: unknown): boolean {
  const owners: readonly CheckKind[] = CHECK_KINDS.filter(({ input }) => name in input);
  if (owners.length === 0) return usesField(kind, name);
  // A name can have another form in each type.
  return name in kind.input && (owners.length === 1 || Check(kind.input[name] ?? {}, value));
}
