/** Keywords and JSON queries of Uptime Kuma -> assertions about content. */
import type { DraftAssertion } from '../draft.ts';
import type { AddNote } from '../notes.ts';
import { escaped, quoted } from '../quoted.ts';
import { isTrue, numberOf, textOf, type Fields } from '../values.ts';
import { ONLY_NUMBERS } from './conditions.ts';
import { mayCrossList, translatePath } from './jsonata.ts';

/**
 * Kuma searches re-serialised JSON, without whitespace or optional escapes. The assertion must
 * match however the server formats it.
 */
export function keywordOf(monitor: Fields): DraftAssertion[] {
  const keyword = textOf(monitor['keyword']);
  if (keyword === null) return [];
  const not = isTrue(monitor['invert_keyword']) ? 'not ' : '';
  const isPlain = /^[ -.0-~]*$|[<>]/.test(keyword) && !HAS_JSON.test(keyword);
  const text = isPlain
    ? `body ${not}contains ${quoted(keyword)}`
    : `body ${not}matches ${quoted(anyFormatting(keyword))}`;
  return [{ text, source: `keyword ${keyword}` }];
}

const HAS_JSON = /"[:,\]}]|[[{:,]"/;

/** Allows any escaping inside JSON strings, and whitespace between tokens. */
function anyFormatting(keyword: string): string {
  // It may begin within a string.
  const [head = ''] = /^[^"]*"(?=[:,\]}])/.exec(keyword) ?? [];
  const parts = keyword.slice(head.length).match(/"(?:[^"\\]|\\.)*"?|[^"]/gu) ?? [];
  return [head, ...parts]
    .map((part) => {
      const isBetween = HAS_JSON.test(keyword) && /^[[\]{}:,]$/.test(part);
      return isBetween ? `\\s*${escaped(part)}\\s*` : Array.from(part, anyCharacter).join('');
    })
    .join('');
}

/** `\/` is a slash, and `\u00e9` an é. */
function anyCharacter(character: string): string {
  if (character === '/') return '\\\\?/';
  if (character >= ' ' && character <= '~') return escaped(character);
  const units = Array.from({ length: character.length }, (_, i) =>
    character.charCodeAt(i).toString(16).padStart(4, '0'),
  );
  return `(?:${character}|(?i:${units.map((unit) => `\\\\u${unit}`).join('')}))`;
}

/** The JSON path for a JSONata query; null, with a note about `source`, if it is more than a path. */
export function readPath(query: string, source: string, note: AddNote): string | null {
  const path = translatePath(query);
  if (path === null) {
    note(`"${source}" was left out: it computes a value, and json() only selects one`, 'assertion');
  } else if (mayCrossList(path)) {
    note(
      "is down if its JSON query passes through a list, which Kuma's looks into: then add the index, as in json($.data[0].status)",
    );
  }
  return path;
}

/** Kuma compares the result of a JSONata query as text. */
export function queryOf(monitor: Fields, note: AddNote): DraftAssertion[] {
  const query = textOf(monitor['json_path']) ?? '$';
  const expected = textOf(monitor['expected_value']) ?? '';
  const operator = textOf(monitor['json_path_operator']) ?? '==';
  const source = `${query} ${operator} ${expected}`;
  const path = readPath(query, source, note);
  if (path === null) return [];
  const texts = compared(path, operator, expected);
  if (texts === null) {
    note(`"${source}" was left out: it never holds in Kuma`, 'assertion');
    return [];
  }
  if (/[<>]/.test(operator) && path !== '$') note(ONLY_NUMBERS);
  if (isTrue(monitor['retry_only_on_status_code_failure'])) {
    note('a wrong JSON value counts after its retries too, not at once');
  }
  return texts.map((text) => ({ text, source }));
}

function compared(path: string, operator: string, expected: string): string[] | null {
  // The body may be plain text or a JSON string.
  const subject = path === '$' ? 'body' : `json(${path})`;
  const text = escaped(expected);
  const exactly = quoted(path === '$' ? `^\\s*"?${text}"?\\s*$` : `^${text}$`);
  // In Kuma, a null field fails with any operator.
  const notNull = path === '$' ? [] : [`${subject} != null`];
  switch (operator) {
    case '==':
      return [...(expected === 'null' ? notNull : []), `${subject} matches ${exactly}`];
    case '!=':
      return [...notNull, `${subject} not matches ${exactly}`];
    case 'contains':
      return [
        ...('null'.includes(expected) ? notNull : []),
        `${subject} contains ${quoted(expected)}`,
      ];
    case '<':
    case '<=':
    case '>':
    case '>=':
      return numberOf(expected) === null ? null : [`json(${path}) ${operator} ${Number(expected)}`];
    default:
      return null;
  }
}
