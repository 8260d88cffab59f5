/** Converts between Terraform's blocks and the API's resources. */
import {
  at,
  branchesOf,
  knownKeys,
  memberOf,
  type Path,
  type SchemaNode,
} from '@trustmonitor/import/monitors-file';
import { isObject } from '@trustmonitor/protocol';
import { decodeValue, encodeValue, isUnknown, type Wire } from './cty.ts';
import { findTwin, snakeCase, type CtyType, type Field } from './schema.ts';

/** A resource as a monitors file writes it. */
export type Input = Readonly<Record<string, unknown>>;

export const mapFields = (fields: readonly Field[], map: (field: Field) => unknown): Wire =>
  Object.fromEntries(fields.map((field) => [field.name, map(field)]));

export const isBlock = (value: unknown): value is Wire => isObject(value) && !isUnknown(value);

export function toInput(fields: readonly Field[], wire: Wire): Input {
  const entries = fields
    .filter(({ use }) => use !== 'output')
    .map((field) => [field.key, readField(field, wire)] as const);
  return Object.fromEntries(entries.filter(([, value]) => value !== null));
}

export function readField({ name, block, type, schema }: Field, wire: Wire): unknown {
  const value = wire[name] ?? null;
  if (block !== null) return isBlock(value) ? toInput(block, value) : value;
  return renameKeys(decodeValue(value, type), schema, (key) => key);
}

export function toWire(fields: readonly Field[], input: unknown): Wire {
  return mapFields(fields, ({ key, block, type, schema }) => {
    const value = at(input, [key]) ?? null;
    if (value === null) return null;
    return block === null
      ? encodeValue(renameKeys(value, schema, snakeCase), type)
      : toWire(block, value);
  });
}

/** Spells the keys that the schema knows, and drops their nulls. Header names and JSON bodies stay as they are. */
function renameKeys(
  value: unknown,
  schema: SchemaNode | undefined,
  spell: (key: string) => string,
): unknown {
  if (schema === undefined) return value;
  if (Array.isArray(value))
    return value.map((item) => renameKeys(item, memberOf(schema, '0'), spell));
  if (!isBlock(value)) return value;
  const known = knownKeys(schema) ?? [];
  const entries = Object.entries(value).flatMap(([name, member]) => {
    // Of two spellings of one key, the second stays unknown, and is refused.
    const key = known.find((one) => one === name || (snakeCase(one) === name && !(one in value)));
    const inner = memberOf(schema, key ?? name);
    const refusesNull =
      inner !== undefined && branchesOf(inner).every(({ type }) => type !== 'null');
    if (member === null && refusesNull) return [];
    return [[key === undefined ? name : spell(key), renameKeys(member, inner, spell)] as const];
  });
  return Object.fromEntries(entries);
}

/** From the JSON of a state file, which a release with other fields may have written. */
export function fromSaved(fields: readonly Field[], saved: unknown): Wire {
  return mapFields(fields, ({ name, block, type }) => {
    const value = at(saved, [name]) ?? null;
    if (value === null) return null;
    if (block !== null) return fromSaved(block, value);
    const isTyped = type === 'dynamic' && isObject(value) && 'type' in value && 'value' in value;
    return isTyped
      ? encodeValue(value['value'], type, value['type'] as CtyType)
      : encodeValue(value, type);
  });
}

/** Takes the attributes at `paths` from `stored`. The others keep their author's spelling, and their secrets. */
export function takeChanged(
  fields: readonly Field[],
  state: Wire,
  stored: Wire,
  paths: readonly Path[],
): Wire {
  return mapFields(fields, (field) => {
    const { key, name, block } = field;
    const inside = paths.filter(([first]) => first === key).map((path) => path.slice(1));
    const [before, after] = [state[name], stored[name]];
    const twin = findTwin(fields, field);
    const isUnused = before === null && twin !== undefined && state[twin.name] !== null;
    if (inside.length === 0 || isUnused) return before;
    const isPartly =
      block !== null &&
      isBlock(before) &&
      isBlock(after) &&
      inside.every(({ length }) => length > 0);
    return isPartly ? takeChanged(block, before, after, inside) : after;
  });
}
