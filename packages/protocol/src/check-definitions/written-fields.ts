/** Converts parts of definitions back to input fields. */
import { isObject, mapValues, pickBy } from '../values/objects.ts';

export type Fields = Record<string, unknown>;

/** The parts of `fields` that differ from `usual`, at any depth. */
export function difference(fields: Fields, usual: Fields): Fields {
  return Object.fromEntries(
    Object.entries(fields).flatMap(([name, value]) => {
      const before = usual[name];
      if (isSame(value, before)) return [];
      return [[name, isObject(value) && isObject(before) ? difference(value, before) : value]];
    }),
  );
}

/** Compares two values as JSON, in any order of their keys. */
export const isSame = (one: unknown, other: unknown): boolean => sorted(one) === sorted(other);

/** Serialises regardless of key order. */
function sorted(value: unknown): string {
  return JSON.stringify(value, (_key, member: unknown) =>
    isObject(member)
      ? Object.fromEntries(Object.entries(member).toSorted(([a], [b]) => (a < b ? -1 : 1)))
      : member,
  );
}

export const given = (fields: Fields): Fields =>
  pickBy(fields, (value) => value !== null && value !== undefined);

/** Definitions have `null` where inputs omit a field. */
export function withoutNull(fields: Fields): Fields {
  return mapValues(given(fields), (value) => (isObject(value) ? withoutNull(value) : value));
}
