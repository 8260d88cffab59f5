/** Reports unknown keys, each with the known key that was probably meant. */
import { DEFAULT_CHECK_TYPE, FiledDefaults, isIdentifying, nearest } from '@trustmonitor/protocol';
import type { Path } from './pointer.ts';
import { knownKeys, memberOf, type SchemaNode } from './schema-node.ts';

export interface UnknownKey {
  readonly path: Path;
  readonly what: string;
}

const IDENTIFIES =
  'cannot be a default; write it in each monitor, or share it with a merge key ("<<: *shared")';

/** Searches at any depth. */
export function findUnknownKeys(value: unknown, schema: SchemaNode, path: Path): UnknownKey[] {
  if (Array.isArray(value)) {
    return value.flatMap((item, i) => inside(item, schema, [...path, String(i)]));
  }
  if (typeof value !== 'object' || value === null) return [];
  const known = knownKeys(schema);
  return Object.entries(value).flatMap(([key, member]) => {
    const here = [...path, key];
    if (known !== null && !known.includes(key)) {
      if (path.length === 0 && schema === FiledDefaults && isIdentifying(key))
        return [{ path: here, what: IDENTIFIES }];
      const blocks = known.filter((name) => isKeyOf(memberOf(schema, name), key));
      return [{ path: here, what: misplaced(blocks, value) ?? unknown(key, known) }];
    }
    return inside(member, schema, here);
  });
}

function inside(value: unknown, parent: SchemaNode, path: Path): UnknownKey[] {
  const schema = memberOf(parent, path.at(-1) ?? '');
  return schema === undefined ? [] : findUnknownKeys(value, schema, path);
}

const isKeyOf = (schema: SchemaNode | undefined, key: string): boolean =>
  schema !== undefined && (knownKeys(schema)?.includes(key) ?? false);

/** For a key one level too high: a check's settings belong in the block of its type. */
function misplaced(blocks: readonly string[], beside: object): string | null {
  if (blocks.length === 0) return null;
  const type = 'type' in beside ? beside.type : DEFAULT_CHECK_TYPE;
  const meant = blocks.find((name) => name === type);
  return `belongs under ${meant === undefined ? blocks.map(quoted).join(' or ') : quoted(meant)}`;
}

const quoted = (name: string): string => `"${name}"`;

/** The message for an unknown key. */
export function unknown(key: string, known: readonly string[]): string {
  // YAML reads `- body contains "a: b"` as a key and its value.
  if (/^\S*\s.*["']/s.test(key)) return 'is cut at its colon; put the whole line in single quotes';
  const meant = nearest(key, known);
  if (meant !== undefined) return `is not a known field, did you mean "${meant}"?`;
  return `is not a known field; known here: ${known.toSorted().join(', ')}`;
}
