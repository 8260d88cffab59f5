/** A monitor's `values`: numbers to chart, and texts whose changes are notified. See docs/assertions.md#values. */
import Type, { type Static } from 'typebox';
import { parseValueSource } from '../assertions/value-source.ts';
import { checkKindOf } from '../check-definitions/check.ts';
import { badField } from '../parsing/bad-field.ts';
import { Strict } from '../schema.ts';
import { escapePointer } from '../values/pointer.ts';

export const MAX_VALUES = 8;
const NAME = /^[A-Za-z][\w-]{0,39}$/;

/** It stays text, so that an agent can skip a subject that is newer than it. */
const From = Type.String({ minLength: 1, maxLength: 1_200, examples: ['json($.queue.depth)'] });

export const MonitorValue = Strict({
  name: Type.String({ pattern: NAME.source }),
  from: From,
  /** Absent if its changes are ignored. */
  changes: Type.Optional(Type.Literal('warn')),
});
export type MonitorValue = Static<typeof MonitorValue>;

export const MonitorValues = Type.Array(MonitorValue, { minItems: 1, maxItems: MAX_VALUES });

const RULES = {
  above: Type.Optional(Type.Number({ description: 'Warn unless the number is above this.' })),
  below: Type.Optional(Type.Number({ description: 'Warn unless the number is below this.' })),
  unit: Type.Optional(
    Type.String({
      minLength: 1,
      maxLength: 16,
      description: 'For the chart: bytes, seconds, ms, or any other text.',
    }),
  ),
  decimal: Type.Optional(
    Type.Enum(['.', ','], { description: 'The decimal mark. The other one groups digits.' }),
  ),
  optional: Type.Optional(
    Type.Boolean({ description: 'It may be absent, and its absence raises no warning.' }),
  ),
};

/** Stored beside `values`, because 0.10.0 passes those on to agents, which refuse a field that they do not know. */
const ValueRules = Strict({ name: MonitorValue.properties.name, ...RULES });
type ValueRules = Static<typeof ValueRules>;
export const MonitorValueRules = Type.Array(ValueRules, { minItems: 1, maxItems: MAX_VALUES });

/** A value with all that its author wrote. */
export type RuledValue = MonitorValue & ValueRules;

export interface StoredValues {
  readonly values?: readonly MonitorValue[] | undefined;
  readonly valueRules?: readonly ValueRules[] | undefined;
}

export const listValues = ({ values = [], valueRules = [] }: StoredValues): RuledValue[] =>
  values.map((value) => ({ ...value, ...valueRules.find(({ name }) => name === value.name) }));

/** One that an agent of 0.10.0 would misread: it has a decimal mark, or is both watched and a number. */
const NumberValue = Strict({
  ...MonitorValue.properties,
  isNumber: Type.Literal(true),
  decimal: RULES.decimal,
});
export const NumberValues = Type.Array(NumberValue, { minItems: 1, maxItems: MAX_VALUES });

/** What a probe needs to know of a value. */
export type ProbedValue = MonitorValue & Partial<Static<typeof NumberValue>>;

interface JobValues {
  values?: MonitorValue[];
  numberValues?: Static<typeof NumberValues>;
}

export function writeJobValues(monitor: StoredValues): JobValues {
  if (monitor.values === undefined) return {};
  const job: JobValues = {};
  for (const { name, from, changes, decimal, above, below, unit } of listValues(monitor)) {
    const value = { name, from, ...(changes && { changes }) };
    if (decimal !== undefined || (changes && (above ?? below ?? unit) !== undefined))
      (job.numberValues ??= []).push({ ...value, isNumber: true, ...(decimal && { decimal }) });
    else (job.values ??= []).push(value);
  }
  return job;
}

export const readJobValues = ({ values, numberValues }: JobValues): ProbedValue[] | undefined =>
  numberValues === undefined ? values : [...(values ?? []), ...numberValues];

const ValueInput = Type.Union([
  From,
  Strict({ from: From, changes: Type.Optional(Type.Enum(['warn', 'ignore'])), ...RULES }),
]);

/** Has a name because, spelled out, the table of fields is more than the compiler can declare. */
export interface ValueMap extends Type.TRecord<'^[\\s\\S]*$', typeof ValueInput> {
  readonly type: 'object';
}

const ValuesInput: ValueMap = Type.Record(Type.String(), ValueInput, {
  maxProperties: MAX_VALUES,
  description:
    'Numbers to chart, and texts whose changes are notified; see docs/assertions.md#values.',
}) as ValueMap;

/** Not `MonitorInput`, whose type is derived from this file. */
type Input = Parameters<typeof checkKindOf>[0] & {
  readonly expect?: string;
  readonly values?: Static<ValueMap>;
};

/** Sorted by name, because neither Terraform nor PostgreSQL keeps the order of a mapping. */
export function completeValues(input: Input): {
  values?: MonitorValue[];
  valueRules?: ValueRules[];
} {
  const all = Object.entries(input.values ?? {})
    .map(([name, written]) => completeValue(input, name, written))
    .toSorted((a, b) => (a.value.name < b.value.name ? -1 : 1));
  const valueRules = all.map(({ rules }) => rules).filter((one) => Object.keys(one).length > 1);
  return {
    ...(all.length > 0 && { values: all.map(({ value }) => value) }),
    ...(valueRules.length > 0 && { valueRules }),
  };
}

function completeValue(
  input: Input,
  name: string,
  written: Static<typeof ValueInput>,
): { value: MonitorValue; rules: ValueRules } {
  const pointer = `/values/${escapePointer(name)}`;
  if (!NAME.test(name)) {
    const rule = 'a letter and then up to 39 letters, digits, _ or -';
    throw badField(pointer, `needs a name such as queue_depth: ${rule}`);
  }
  const whole: Exclude<typeof written, string> =
    typeof written === 'string' ? { from: written } : written;
  const { from, changes, optional, ...rules } = whole;
  requireReadable(input, from, pointer);
  const { above = -Infinity, below = Infinity } = rules;
  if (above >= below) {
    const hint = `they say where it should stay, so write above: ${below} and below: ${above}`;
    const problem = `no number is above ${above} and below ${below}`;
    throw badField(`${pointer}/below`, above === below ? problem : `${problem}: ${hint}`);
  }
  return {
    value: { name, from: from.trim(), ...(changes === 'warn' && { changes }) },
    rules: { name, ...rules, ...(optional && { optional }) },
  };
}

function requireReadable(input: Input, from: string, pointer: string): void {
  const { word, subject } = parseValueSource(from, pointer);
  if (input.expect === 'down')
    throw badField(pointer, 'cannot be read from a target that is expected down');
  const kind = checkKindOf(input);
  // The steps of a journey are HTTP requests.
  const { subjects } = kind.editor?.steps === 'requests' ? checkKindOf({ type: 'http' }) : kind;
  if (subjects.includes(subject)) return;
  const offered = subjects.filter((one) => one !== 'jsonSchema').join(', ');
  throw badField(pointer, `a monitor of type ${kind.type} has no ${word}: read one of ${offered}`);
}

/** The input form; undefined without values. */
function writtenValues(monitor: StoredValues): unknown {
  const entries = listValues(monitor).map(({ name, ...written }) => [
    name,
    Object.keys(written).length === 1 ? written.from : written,
  ]);
  return monitor.values && Object.fromEntries(entries);
}

/** Its row in the table of a monitor's fields. */
export const VALUES_FIELD = {
  schema: ValuesInput,
  role: 'probe',
  only: 'probed',
  written: writtenValues,
  meaning: '[numbers to chart, and texts to watch for changes](assertions.md#values)',
} as const;
