/** Quotes a value in an error message: truncated, and never a credential. */
import type { Path } from './pointer.ts';
import { mayBeSecret, type SchemaNode } from './schema-node.ts';

const SHOWN_CHARACTERS = 60;

/** Fields that hold credentials. Their values are never printed. */
const CONFIDENTIAL = /secret|header|auth|password|token|key|body/i;

const TYPES: Readonly<Record<string, string>> = {
  string: 'text',
  number: 'a number',
  boolean: 'true or false',
};

export function show(value: unknown, path: Path, schema: SchemaNode | undefined): string {
  if (value === undefined) return 'missing';
  if (value === null) return 'empty';
  if (Array.isArray(value)) return 'a list';
  if (typeof value === 'object') return 'a map of keys';
  const isSecret = mayBeSecret(schema) || path.some((name) => CONFIDENTIAL.test(name));
  if (isSecret) return TYPES[typeof value] ?? 'this';
  const text = JSON.stringify(value);
  return text.length > SHOWN_CHARACTERS ? `${text.slice(0, SHOWN_CHARACTERS)}...` : text;
}
