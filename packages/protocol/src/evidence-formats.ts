/** Marks the fields that came with formats 5 and 7 of evidence files, so that a file's format follows from its content. */
import Type, { type TSchema } from 'typebox';
import { QUERY_METHODS } from './http-methods.ts';

/** Published with the schemas, for other verifiers. */
const SINCE_5 = 'format 5';

/** A value of a file, a key ring or a statement. A file that has it anywhere is of format 5. */
export const OfFormat5 = <T extends TSchema>(schema: T) =>
  Type.With(schema, { $comment: SINCE_5 }) as T;

/** An optional field that is of format 5. */
export const Since5 = <T extends TSchema>(schema: T) => Type.Optional(OfFormat5(schema));

interface Shape {
  readonly $comment?: string;
  readonly properties?: Readonly<Record<string, Shape>>;
  /** Of a record, whose keys are free. */
  readonly patternProperties?: Readonly<Record<string, Shape>>;
  readonly items?: Shape;
  readonly anyOf?: readonly Shape[];
}

/** Whether a value has a field that its schema marks with `Since5`. */
export function hasFieldSince5(schema: object, value: unknown): boolean {
  if (value === undefined) return false;
  const { $comment, properties = {}, patternProperties = {}, items, anyOf = [] } = schema as Shape;
  if ($comment === SINCE_5) return true;
  if (typeof value !== 'object' || value === null) return false;
  if (anyOf.some((option) => hasFieldSince5(option, value))) return true;
  if (Array.isArray(value)) {
    return items !== undefined && value.some((item) => hasFieldSince5(items, item));
  }
  const isInRecord = Object.values(patternProperties).some((field) =>
    Object.values(value).some((member) => hasFieldSince5(field, member)),
  );
  return (
    isInRecord ||
    Object.entries(properties).some(([name, field]) =>
      hasFieldSince5(field, (value as Record<string, unknown>)[name]),
    )
  );
}

/** Whether a check, or any part of one, has a setting or an assertion that came with format 7. */
export function hasSettingSince7(part: unknown): boolean {
  if (typeof part !== 'object' || part === null) return false;
  const { onlyHttp1, plainHello, subject, method, followRedirects } = part as Record<
    string,
    unknown
  >;
  if (onlyHttp1 === true || plainHello === true) return true;
  // A request's method, and not a header of that name.
  if (typeof followRedirects === 'boolean' && QUERY_METHODS.some((one) => one === method))
    return true;
  return (
    (subject === 'tls.keyExchange' && 'op' in part) || Object.values(part).some(hasSettingSince7)
  );
}
