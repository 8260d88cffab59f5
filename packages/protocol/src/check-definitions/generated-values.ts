/** Values that a journey makes up in each run: ids, random values, times and one-time codes. */
import Type, { type Static, type TSchema } from 'typebox';
import { Strict } from '../schema.ts';
import { SecretRef } from './common.ts';
import { type SecretCollector, TextInput } from './input.ts';
import { badField } from '../parsing/bad-field.ts';

const Bound = Type.Integer({ minimum: -1e12, maximum: 1e12 });

const generatorWith = <Key extends TSchema>(key: Key) =>
  Type.Union([
    Strict({ type: Type.Literal('uuid') }),
    Strict({
      type: Type.Literal('text'),
      length: Type.Optional(Type.Integer({ minimum: 1, maximum: 1_024 })),
    }),
    Strict({ type: Type.Literal('integer'), min: Bound, max: Bound }),
    Strict({
      type: Type.Literal('time'),
      offset: Type.Optional(
        Type.String({
          pattern: '^[+-]?[0-9]{1,5}[smhd]$',
          patternErrorMessage: 'must be a number and one unit, such as 7d or -15m',
          examples: ['7d'],
        }),
      ),
      format: Type.Optional(Type.Enum(['iso', 'date', 'unix', 'unixMs'])),
    }),
    /** RFC 6238, with its key in Base32. */
    Strict({
      type: Type.Literal('totp'),
      key,
      digits: Type.Optional(Type.Integer({ minimum: 6, maximum: 8 })),
      algorithm: Type.Optional(Type.Enum(['sha1', 'sha256', 'sha512'])),
      periodSeconds: Type.Optional(Type.Integer({ minimum: 1, maximum: 3_600 })),
    }),
  ]);

export const ValueGenerator = generatorWith(SecretRef);
export type ValueGenerator = Static<typeof ValueGenerator>;

export const ValueGeneratorInput = generatorWith(TextInput);
type ValueGeneratorInput = Static<typeof ValueGeneratorInput>;

/** Need no `generate`. A definition lists each under the first step that uses it. */
export const BUILT_IN_VALUES: ReadonlyMap<string, ValueGenerator> = new Map([
  ['uuid', { type: 'uuid' }],
  ['random', { type: 'text' }],
  ['now', { type: 'time' }],
  ['timestamp', { type: 'time', format: 'unix' }],
]);

export function completeGenerator(
  input: ValueGeneratorInput,
  name: string,
  secrets: SecretCollector,
  at: string,
): ValueGenerator {
  if (BUILT_IN_VALUES.has(name)) throw badField(at, 'is a built-in value: choose another name');
  if (input.type === 'integer' && input.min > input.max) {
    throw badField(`${at}/min`, `(${input.min}) is above max (${input.max})`);
  }
  if (input.type !== 'totp') return input;
  return { ...input, key: secrets.conceal(input.key, `generate.${name}.key`) };
}
