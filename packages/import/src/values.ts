/** Reads values from other tools' files, tolerating wrong types. */
import { parseJsonText } from '@trustmonitor/protocol';

export type Fields = Readonly<Record<string, unknown>>;

/** Converts numbers and booleans to text, as other tools do; null for empty text and other types. */
export function textOf(value: unknown): string | null {
  if (typeof value === 'number' || typeof value === 'boolean') return String(value);
  return typeof value === 'string' && value !== '' ? value : null;
}

export function numberOf(value: unknown): number | null {
  const number = typeof value === 'string' && value !== '' ? Number(value) : value;
  return typeof number === 'number' && Number.isFinite(number) ? number : null;
}

/** Databases store true as 1, and YAML 1.1 also accepts `yes` and `on`. */
export const isTrue = (value: unknown): boolean =>
  /^(?:true|yes|on|y|1)$/i.test(textOf(value) ?? '');

/** A missing value is not false. */
export const isFalse = (value: unknown): boolean =>
  /^(?:false|no|off|n|0)$/i.test(textOf(value) ?? '');

export const isFields = (value: unknown): value is Fields =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

export const fieldsOf = (value: unknown): Fields => (isFields(value) ? value : {});

/** Omits null and undefined members. */
export function given(fields: Fields): Record<string, unknown> {
  return Object.fromEntries(Object.entries(fields).filter(([, value]) => (value ?? null) !== null));
}

/** Null for an object without members, so that none is written. */
export function orNull(fields: Fields): Fields | null {
  return Object.keys(fields).length === 0 ? null : fields;
}

/** The value at a path; undefined where there is none. */
export function at(value: unknown, path: readonly string[]): unknown {
  return path.reduce<unknown>(
    (node, name) =>
      typeof node === 'object' && node !== null ? (node as Fields)[name] : undefined,
    value,
  );
}

export const listOf = (value: unknown): unknown[] =>
  Array.isArray(value) ? (value as unknown[]) : [];

export const rowsOf = (value: unknown): Fields[] => listOf(value).map(fieldsOf);

/** Parses a string as JSON (null if invalid). Other values count as already parsed. */
export function jsonOf(value: unknown): unknown {
  try {
    return typeof value === 'string' ? parseJsonText(value) : value;
  } catch {
    return null;
  }
}

/** Applies `change` to every string in a nested value. */
export function mapTexts(value: unknown, change: (text: string) => string): unknown {
  if (typeof value === 'string') return change(value);
  if (Array.isArray(value)) return value.map((item) => mapTexts(item, change));
  if (!isFields(value)) return value;
  return Object.fromEntries(
    Object.entries(value).map(([name, member]) => [name, mapTexts(member, change)]),
  );
}

export function inSnakeCase(fields: Fields): Fields {
  const renamed = (name: string) => name.replace(/([a-z])([A-Z])/g, '$1_$2').toLowerCase();
  return Object.fromEntries(Object.entries(fields).map(([name, value]) => [renamed(name), value]));
}

/** Decodes form encoding; malformed text is returned unchanged. */
export function decoded(text: string): string {
  try {
    return decodeURIComponent(text.replaceAll('+', ' '));
  } catch {
    return text;
  }
}

/** A deep merge: objects are merged, other values replaced. */
export function merged(input: Fields, set: Fields): Fields {
  const entries = Object.entries(set).map(([name, value]): [string, unknown] => {
    const before = input[name];
    return [name, isFields(before) && isFields(value) ? merged(before, value) : value];
  });
  return { ...input, ...Object.fromEntries(entries) };
}

// Every browser and Node has it; this package is compiled without the types of either.
declare const structuredClone: <T>(value: T) => T;

export const copyDeeply = <T>(value: T): T => structuredClone(value);
