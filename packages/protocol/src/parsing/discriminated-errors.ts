/**
 * Errors of a value whose schema has unions discriminated by `type`.
 *
 * An invalid value fails every branch, and the validator stops after a few errors. So only the
 * intended branch is validated.
 */
import type { TSchema } from 'typebox';
import { Errors } from 'typebox/schema';
import { Settings } from 'typebox/system';
import { settleUnions, type RawError as ValidatorError } from './union-errors.ts';
import { isObject } from '../values/objects.ts';

export interface RawError extends Omit<ValidatorError, 'schemaPath'> {
  /** The part of the schema that refuses the value. */
  readonly schema?: Node | undefined;
}

/** The subset of JSON Schema used here. */
interface Node {
  readonly anyOf?: readonly Node[];
  readonly const?: unknown;
  readonly type?: unknown;
  readonly items?: Node;
  readonly properties?: Readonly<Record<string, Node>>;
  readonly description?: string;
  readonly examples?: readonly unknown[];
  /** Describes `pattern` to users. */
  readonly patternErrorMessage?: string;
}

/** The validator stops at 8 by default, which eight unknown fields use up before one is named. */
Settings.Set({ maxErrors: 10_000 });

/** Accepts any value. */
const ANY: Node = {};

export function errorsOf(schema: Node, value: unknown, pointer = ''): RawError[] {
  const types = typesOf(schema);
  if (types !== null) return errorsOfUnion(types, value, pointer);
  const { items } = schema;
  if (items !== undefined && isList(schema, value)) {
    const whole = plainErrors({ ...schema, items: ANY }, value, pointer);
    return [...whole, ...value.flatMap((item, i) => errorsOf(items, item, `${pointer}/${i}`))];
  }
  const parts = partsOf(schema, value);
  const open = Object.fromEntries(parts.map(([name]) => [name, ANY]));
  return [
    ...plainErrors({ ...schema, properties: { ...schema.properties, ...open } }, value, pointer),
    ...parts.flatMap(([name, part, member]) => errorsOf(part, member, `${pointer}/${name}`)),
  ];
}

function errorsOfUnion(
  types: ReadonlyMap<unknown, Node>,
  value: unknown,
  pointer: string,
): RawError[] {
  if (!isObject(value)) return plainErrors({ type: 'object' }, value, pointer);
  if (!('type' in value)) {
    const params = { requiredProperties: ['type'] };
    return [{ keyword: 'required', instancePath: pointer, params, message: '' }];
  }
  const meant = types.get(value['type']);
  if (meant !== undefined) return plainErrors(meant, value, pointer);
  const params = { allowedValues: [...types.keys()] };
  return [{ keyword: 'enum', instancePath: `${pointer}/type`, params, message: '' }];
}

/** A discriminated union's branches by `type`; null for other schemas. */
function typesOf({ anyOf }: Node): Map<unknown, Node> | null {
  if (anyOf === undefined) return null;
  const types = new Map(anyOf.map((branch) => [branch.properties?.['type']?.const, branch]));
  return types.size === anyOf.length && !types.has(undefined) ? types : null;
}

function isList({ items }: Node, value: unknown): value is unknown[] {
  return items !== undefined && typesOf(items) !== null && Array.isArray(value);
}

/** Members whose schema is such a union, or a list of them, with their values. */
function partsOf({ properties = {} }: Node, value: unknown): [string, Node, unknown][] {
  if (typeof value !== 'object' || value === null) return [];
  return Object.entries(properties).flatMap(([name, part]): [string, Node, unknown][] => {
    const member = (value as Readonly<Record<string, unknown>>)[name];
    if (member === undefined) return [];
    return typesOf(part) !== null || isList(part, member) ? [[name, part, member]] : [];
  });
}

function plainErrors(schema: Node, value: unknown, pointer: string): RawError[] {
  return settleUnions(Errors(schema as TSchema, value)[1]).map((error) => ({
    ...error,
    instancePath: pointer + error.instancePath,
    schema: nodeAt(schema, error.schemaPath),
  }));
}

/** The node that a validator names: `#/properties/slo/anyOf/0`. */
function nodeAt(schema: Node, schemaPath: string): Node | undefined {
  const names = schemaPath.split('/').slice(1);
  return names.reduce<unknown>(
    (node, name) => (node as Readonly<Record<string, unknown>> | undefined)?.[name],
    schema,
  ) as Node | undefined;
}
