/** Collects all validation errors of a value, not just the first. */
import { checkKindOf, isTrustMonitorError, type FieldError } from '@trustmonitor/protocol';
import { copyDeeply } from '../values.ts';
import { at, parsePointer, type Path } from './pointer.ts';
import { mayBeSecret, schemaAt, type SchemaNode } from './schema-node.ts';

export interface Violation {
  readonly path: Path;
  readonly what: string;
  readonly isMissing: boolean;
}

/** Enough for a hand-written file, and to show the pattern in a generated one. */
const MAX_ROUNDS = 100;

/** Placeholders for invalid required fields, so that the other fields are still validated. */
const PLACEHOLDERS: Readonly<Record<string, unknown>> = {
  id: 'placeholder',
  name: 'placeholder',
  url: 'http://placeholder.invalid/',
  host: 'placeholder.invalid',
  port: 1,
};

/**
 * Removes rejected fields and validates again until no new errors appear. `check` must throw an
 * error with `fields`, or with one field's pointer in `where`.
 */
export function findViolations(
  value: unknown,
  schema: SchemaNode,
  check: (value: unknown) => void,
): Violation[] {
  const found = new Map<string, Violation>();
  let rest = copyDeeply(value);
  for (let round = 0; round < MAX_ROUNDS; round++) {
    const fields = refusedBy(check, rest);
    const fresh = fields.filter(
      (field) => !found.has(field.pointer) && !isLeftover(field, found.keys()),
    );
    if (fresh.length === 0) break;
    for (const field of fresh) {
      if (!found.has(field.pointer)) found.set(field.pointer, violationOf(field, rest, schema));
    }
    // Without its type, the other fields would be judged as those of the default type.
    if (found.has('/type')) break;
    rest = without(rest, fields);
  }
  return [...found.values()];
}

/** Describes the expected value and, if helpful, the actual one. */
function violationOf({ pointer, detail, kind }: FieldError, value: unknown, schema: SchemaNode) {
  const path = parsePointer(pointer);
  const violation = { path, what: detail, isMissing: kind === 'required' || kind === 'missing' };
  if (kind !== 'value' || detail.includes('duplicate items')) return violation;
  if (detail.startsWith('must not have more than'))
    return { ...violation, what: `${detail}, but has ${measure(at(value, path))}` };
  const separator = detail.includes(';') ? '; found' : ', not';
  const found = show(at(value, path), path, schemaAt(schema, path));
  return found === null ? violation : { ...violation, what: `${detail}${separator} ${found}` };
}

/** An error that only appears because an invalid sibling was removed. */
function isLeftover({ pointer, kind }: FieldError, found: Iterable<string>): boolean {
  const isInside = parentOf(pointer) !== '';
  if (kind !== 'required' && !(kind === 'missing' && isInside)) return false;
  const parent = parentOf(pointer);
  return [...found].some((taken) => parentOf(taken) === parent);
}

const parentOf = (pointer: string): string => pointer.slice(0, pointer.lastIndexOf('/'));

function refusedBy(check: (value: unknown) => void, value: unknown): readonly FieldError[] {
  try {
    check(value);
    return [];
  } catch (error) {
    if (!isTrustMonitorError(error)) throw error;
    if (error.fields.length > 0) return error.fields;
    const pointer = error.where ?? '';
    return [{ pointer, detail: [error.message, error.hint].filter(Boolean).join('. ') }];
  }
}

/** A copy without the rejected fields. List items are replaced, so that indexes stay stable. */
function without(value: unknown, fields: readonly FieldError[]): unknown {
  const copy = copyDeeply(value);
  for (const { pointer } of fields) {
    const path = parsePointer(pointer);
    const name = path.at(-1);
    const parent = at(copy, path.slice(0, -1));
    if (name === undefined || typeof parent !== 'object' || parent === null) continue;
    const members = parent as Record<string, unknown>;
    if (Array.isArray(parent)) parent.splice(Number(name), 1, placeholderFor(path));
    else if (path.length === 1 && name in PLACEHOLDERS)
      members[name] = exampleFor(members[name], name) ?? PLACEHOLDERS[name];
    // eslint-disable-next-line @typescript-eslint/no-dynamic-delete -- A parsed document of ours.
    else delete members[name];
  }
  return copy;
}

/** A connection string selects the type, so its placeholder must select the same. */
const exampleFor = (url: unknown, name: string): string | undefined =>
  name === 'url' && typeof url === 'string'
    ? checkKindOf({ url }).target?.example?.replace(/\w+@/, '')
    : undefined;

/** Each differs from the others of its list, which may refuse duplicates. */
function placeholderFor(path: Path): unknown {
  return path[0] === 'alerts'
    ? { notify: 'placeholder' }
    : `latency < ${Number(path.at(-1)) + 1}ms`;
}

const measure = (value: unknown): number =>
  typeof value === 'string' ? value.length : Object.keys(value ?? {}).length;

const SHOWN_CHARACTERS = 60;

/** Fields that hold credentials. Their values are never printed. */
const CONFIDENTIAL = /secret|header|auth|password|token|key|body(?!Bytes)/i;

const TYPES: Readonly<Record<string, string>> = {
  number: 'a number',
  boolean: 'true or false',
};

/** Quotes a value in an error message: truncated, and never a credential. Null for a secret text, whose type is seldom its fault. */
function show(value: unknown, path: Path, schema: SchemaNode | undefined): string | null {
  if (value === undefined) return 'missing';
  if (value === null) return 'empty';
  if (Array.isArray(value)) return 'a list';
  if (typeof value === 'object') return 'a map of keys';
  const isSecret = mayBeSecret(schema) || path.some((name) => CONFIDENTIAL.test(name));
  if (isSecret) return TYPES[typeof value] ?? null;
  const text = JSON.stringify(value);
  return text.length > SHOWN_CHARACTERS ? `${text.slice(0, SHOWN_CHARACTERS)}...` : text;
}
