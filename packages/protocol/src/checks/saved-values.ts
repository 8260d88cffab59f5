/** `${name}` in the texts of a journey: a value that an earlier step has saved. */
import Type, { type Static } from 'typebox';
import { Cursor } from '../assertion-cursor.ts';
import { Strict, HEADER_NAME } from '../schema.ts';
import { JsonPath } from '../assertion.ts';

/** `$${` escapes a literal `${`. */
const REFERENCE = /\$\$\{|\$\{([^}]*)\}?/g;
const NAME = /^[A-Za-z_][A-Za-z0-9_]{0,63}$/;

export const SAVED_NAME = NAME.source;

/** An RE2 expression: its first group is the value, or else all that it matches. */
const Matches = Type.String({ minLength: 1, maxLength: 1_000 });

/** The location of a value in a response. */
export const SavedValue = Type.Union([
  Strict({
    from: Type.Literal('json'),
    path: JsonPath,
    matches: Type.Optional(Matches),
  }),
  Strict({
    from: Type.Literal('header'),
    name: Type.String({ pattern: HEADER_NAME.source, examples: ['location'] }),
    matches: Type.Optional(Matches),
  }),
  /** From the cookie jar after the step. */
  Strict({
    from: Type.Literal('cookie'),
    name: Type.String({ minLength: 1, maxLength: 256 }),
    matches: Type.Optional(Matches),
  }),
  Strict({ from: Type.Literal('body'), matches: Type.Optional(Matches) }),
]);
export type SavedValue = Static<typeof SavedValue>;

/** `json($.id)`, `header(location) matches "/orders/([0-9]+)"`, `cookie(csrf)`, `body matches "…"`. */
export function parseSaved(text: string, where: string): SavedValue {
  const cursor = new Cursor(text, where, {
    code: 'input.invalid',
    hint: 'For example: json($.id), header(location) matches "/orders/([0-9]+)".',
  });
  const from = cursor.take(
    /json\b|header\b|cookie\b|body\b/y,
    'json(…), header(…), cookie(…) or body',
  );
  const place = placeOf(from, cursor);
  const matches = cursor.tryWord('matches') ? { matches: cursor.string() } : {};
  cursor.end();
  return { ...place, ...matches } as SavedValue;
}

function placeOf(from: string, cursor: Cursor): object {
  switch (from) {
    case 'json': {
      const path = cursor.argument('a JSON path');
      if (!path.startsWith('$')) throw cursor.expected('a JSON path that starts with $', path);
      return { from, path };
    }
    case 'header':
      return { from, name: cursor.argument('a header name').toLowerCase() };
    case 'cookie':
      return { from, name: cursor.argument('the name of a cookie') };
    default:
      return { from };
  }
}

/** The inverse of `parseSaved`. */
export function formatSaved(value: SavedValue): string {
  const place =
    value.from === 'body'
      ? 'body'
      : `${value.from}(${value.from === 'json' ? value.path : value.name})`;
  return value.matches === undefined ? place : `${place} matches ${JSON.stringify(value.matches)}`;
}

/** The referenced names, which may be invalid. */
export function referencesTo(text: string): string[] {
  return [...text.matchAll(REFERENCE)].flatMap(([, name]) => name ?? []);
}

export const isSavedName = (name: string): boolean => NAME.test(name);

/** Replaces each reference, and unescapes `$${`. */
export function fillIn(text: string, valueOf: (name: string, at: number) => string): string {
  return text.replace(REFERENCE, (_whole, name: string | undefined, at: number) =>
    name === undefined ? '${' : valueOf(name, at),
  );
}

/** The name, where a text is one reference and nothing else. */
export function soleReference(text: string): string | null {
  return /^\$\{([A-Za-z_][A-Za-z0-9_]{0,63})\}$/.exec(text)?.[1] ?? null;
}

/** Whether a text has only references and their framing: `Bearer ${token}`, `session=${id}`. */
export function holdsNoSecret(text: string): boolean {
  const rest = fillIn(text, () => '');
  return (
    referencesTo(text).length > 0 && /^(?:[A-Za-z]{2,16} |(?:[\w.-]{1,64}=;? *)+)?$/.test(rest)
  );
}
