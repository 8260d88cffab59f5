/** Converts parts of definitions back to input fields. */
import { formatAssertion, parseAssertion } from './assertion-grammar.ts';
import type { Assertion } from './assertion.ts';
import type { HttpAuth } from './checks/http.ts';

export type Fields = Record<string, unknown>;

/** The parts of `fields` that differ from `usual`, at any depth. */
export function difference(fields: Fields, usual: Fields): Fields {
  return Object.fromEntries(
    Object.entries(fields).flatMap(([name, value]) => {
      const before = usual[name];
      if (sorted(value) === sorted(before)) return [];
      return [[name, isFields(value) && isFields(before) ? difference(value, before) : value]];
    }),
  );
}

export function isFields(value: unknown): value is Fields {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

/** Text where that says the very same. */
export function writtenAssertion(assertion: Assertion): string | Assertion {
  const text = formatAssertion(assertion);
  try {
    const read = parseAssertion(text, '');
    return sorted(read) === sorted(assertion) ? text : assertion;
  } catch {
    return assertion;
  }
}

/** One text for values that differ in the order of their keys only. */
function sorted(value: unknown): string {
  return JSON.stringify(value, (_key, member: unknown) =>
    isFields(member)
      ? Object.fromEntries(Object.entries(member).toSorted(([a], [b]) => (a < b ? -1 : 1)))
      : member,
  );
}

export function given(fields: Fields): Fields {
  return Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== null));
}

/** The blocks of a definition say `null` where an input says nothing. */
export function withoutNull(fields: Fields): Fields {
  return Object.fromEntries(
    Object.entries(fields)
      .filter(([, value]) => value !== null)
      .map(([name, value]) => [name, isFields(value) ? withoutNull(value) : value]),
  );
}

export function writtenAuth(auth: HttpAuth | null): Fields | null {
  if (auth === null) return null;
  if (auth.scheme === 'bearer') return { bearer: auth.token };
  return { [auth.scheme]: { username: auth.username, password: auth.password } };
}
