/** Parses untyped input into typed values, or throws an error that lists every invalid field. */
import { type Static, type TObject, type TProperties, type TSchema } from 'typebox';
import { TrustMonitorError, type ErrorCode, type FieldError } from '../errors.ts';
import { fieldAt } from '../error-text.ts';
import { checkerOf } from './checker.ts';
import { parseJsonText } from './json.ts';
import { fieldErrorsOf } from './field-errors.ts';
import { errorsOf } from './discriminated-errors.ts';
import { isObject, pickBy } from '../values/objects.ts';

export interface Parser<T> {
  /** Returns `value` typed, or throws with `code` and one field error per fault. */
  parse(value: unknown, what?: string): T;
  /** Parses JSON text first; malformed JSON has the code `input.malformed`. */
  parseJson(text: string, what?: string): T;
  readonly check: (value: unknown) => value is T;
}

/** Invalid input throws an error with `code`. */
export function parserOf<S extends TSchema>(
  schema: S,
  code: ErrorCode = 'input.invalid',
): Parser<Static<S>> {
  const fits = checkerOf(schema);

  function parse(value: unknown, what?: string): Static<S> {
    if (fits(value)) return value;
    throw describeInvalid(listFaults(schema, value), what, code);
  }

  return parserFrom(parse, fits);
}

export const listFaults = (schema: TSchema, value: unknown): FieldError[] =>
  fieldErrorsOf(errorsOf(schema, value));

/** The names of an input that the user has not chosen. */
const REQUEST_PARTS: readonly string[] = ['body', 'params', 'querystring', 'input'];

/** The error for these faults of one input. Its message gives the first. */
export function describeInvalid(
  fields: readonly FieldError[],
  what = 'input',
  code: ErrorCode = 'input.invalid',
): TrustMonitorError {
  const { pointer = '', detail = 'does not fit the schema' } = fields[0] ?? {};
  const where = pointer || '/';
  const lead = {
    kind: REQUEST_PARTS.includes(what) ? 'request' : 'text',
    text: `${what} is not valid: `,
  };
  return new TrustMonitorError(code, [lead, fieldAt(where), ` ${detail}`], { fields, where });
}

/** Completes a parser with `parseJson`. */
export function parserFrom<T>(parse: Parser<T>['parse'], check: Parser<T>['check']): Parser<T> {
  return { parse, check, parseJson: (text, what) => parse(parseJsonText(text, what), what) };
}

/**
 * A parser for messages between processes, which may run different releases during an upgrade. Unknown fields are
 * dropped. Incompatible changes raise `v`, and are rejected with `message.version`.
 */
export function messageParserOf<P extends TProperties>(
  schema: TObject<P>,
): Parser<Static<TObject<P>>> {
  const strict = signedMessageParserOf(schema);
  const known = new Set(Object.keys(schema.properties));
  const withoutUnknown = (value: unknown): unknown =>
    isObject(value) && Object.keys(value).some((name) => !known.has(name))
      ? pickBy(value, (_value, name) => known.has(name))
      : value;
  return parserFrom((value, what) => strict.parse(withoutUnknown(value), what), strict.check);
}

/**
 * As `messageParserOf`, for signed messages, where no field may be dropped. Takes one schema for each
 * version, from 1 on.
 */
export function signedMessageParserOf<S extends TSchema>(
  first: S,
  ...later: readonly S[]
): Parser<Static<S>> {
  const parserOfFirst = parserOf(first, 'message.malformed');
  const parsers = [parserOfFirst, ...later.map((schema) => parserOf(schema, 'message.malformed'))];
  const newest = parsers.length;
  const parserFor = (value: unknown): Parser<Static<S>> | undefined =>
    parsers[versionOf(value) - 1];
  const parse = (value: unknown, what = 'message') => {
    const version = versionOf(value);
    if (version > newest) {
      throw new TrustMonitorError(
        'message.version',
        `${what} is of format ${version}; this build reads up to ${newest}: update it`,
      );
    }
    return (parserFor(value) ?? parserOfFirst).parse(value, what);
  };
  return parserFrom(parse, (value): value is Static<S> => parserFor(value)?.check(value) ?? false);
}

/** Falls back to 1 for a missing or invalid `v`. */
function versionOf(value: unknown): number {
  const version = isObject(value) ? value['v'] : undefined;
  return typeof version === 'number' && Number.isInteger(version) && version > 0 ? version : 1;
}
