/** `${name}` in the texts of a journey: a value that an earlier step has saved. */
import Type, { type Static } from 'typebox';
import { Cursor } from '../assertions/assertion-cursor.ts';
import { Strict, HEADER_NAME } from '../schema.ts';
import { JsonPath } from '../assertions/assertion.ts';
import { OfFormat5, Since5 } from '../evidence-formats.ts';

/** `$${` escapes a literal `${`. */
const REFERENCE = /\$\$\{|\$\{([^}]*)\}?/g;
const NAME = /^[A-Za-z_][A-Za-z0-9_]{0,63}$/;

export const SAVED_NAME = NAME.source;

/** An RE2 expression: its first group is the value, or else all that it matches. */
const Matches = Type.String({ minLength: 1, maxLength: 1_000 });

const CONVERSIONS = [
  'urlDecode',
  'urlEncode',
  'htmlDecode',
  'htmlEncode',
  'base64Decode',
  'base64Encode',
] as const;
const CONVERSION = new RegExp(`(?:${CONVERSIONS.join('|')})\\b`, 'y');

const Refinements = {
  matches: Type.Optional(Matches),
  /** Applied in order, after `matches`. */
  convert: Since5(Type.Array(Type.Enum([...CONVERSIONS]), { minItems: 1, maxItems: 8 })),
};

export const CssSelector = Type.String({ minLength: 1, maxLength: 1_000 });

/** The location of a value in a response. */
export const SavedValue = Type.Union([
  Strict({
    from: Type.Literal('json'),
    path: JsonPath,
    ...Refinements,
  }),
  Strict({
    from: Type.Literal('header'),
    name: Type.String({ pattern: HEADER_NAME.source, examples: ['location'] }),
    ...Refinements,
  }),
  /** From the cookie jar after the step. */
  Strict({
    from: Type.Literal('cookie'),
    name: Type.String({ minLength: 1, maxLength: 256 }),
    ...Refinements,
  }),
  /** The first element that matches: an attribute, or else its text. */
  Strict({
    from: Type.Literal('css'),
    selector: OfFormat5(CssSelector),
    attribute: Type.Optional(Type.String({ minLength: 1, maxLength: 256 })),
    ...Refinements,
  }),
  Strict({ from: Type.Literal('body'), ...Refinements }),
]);
export type SavedValue = Static<typeof SavedValue>;

/** `json($.id)`, `header(location) matches "/orders/([0-9]+)"`, `cookie(csrf) | urlDecode`, `css(a) attribute href`. */
export function parseSaved(text: string, where: string): SavedValue {
  const cursor = new Cursor(text, where, {
    code: 'input.invalid',
    hint: 'For example: json($.id), header(location) matches "/orders/([0-9]+)".',
  });
  const from = cursor.take(
    /json\b|header\b|cookie\b|css\b|body\b/y,
    'json(…), header(…), cookie(…), css(…) or body',
  );
  const place = placeOf(from, cursor);
  const matches = cursor.tryWord('matches') ? { matches: cursor.string() } : {};
  const convert: string[] = [];
  while (cursor.trySymbol('|')) convert.push(cursor.take(CONVERSION, CONVERSIONS.join(', ')));
  cursor.end();
  return { ...place, ...matches, ...(convert.length === 0 ? {} : { convert }) } as SavedValue;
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
    case 'css': {
      const selector = cursor.argument('a CSS selector');
      if (!cursor.tryWord('attribute')) return { from, selector };
      const attribute = cursor.take(/[^\s"'|]+/y, 'the name of an attribute', { quotable: true });
      return { from, selector, attribute: attribute.toLowerCase() };
    }
    default:
      return { from };
  }
}

/** The inverse of `parseSaved`. */
export function formatSaved(value: SavedValue): string {
  const matches = value.matches === undefined ? '' : ` matches ${JSON.stringify(value.matches)}`;
  return [formatPlace(value) + matches, ...(value.convert ?? [])].join(' | ');
}

function formatPlace(value: SavedValue): string {
  if (value.from === 'body') return 'body';
  if (value.from === 'json') return `json(${value.path})`;
  if (value.from !== 'css') return `${value.from}(${value.name})`;
  const attribute = value.attribute === undefined ? '' : ` attribute ${value.attribute}`;
  return `css(${value.selector})${attribute}`;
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
