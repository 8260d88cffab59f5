/** Converts Checkly assertions. */
import type { DraftAssertion } from '../draft.ts';
import type { AddNote } from '../notes.ts';
import { jsonPathOf } from '../json-path.ts';
import { escaped, quoted } from '../quoted.ts';
import { fieldsOf, listOf, textOf, type Fields } from '../values.ts';

type Written = Readonly<Record<'source' | 'property' | 'comparison' | 'target', string>>;

export function assertionsOf(request: Fields, note: AddNote): DraftAssertion[] {
  return listOf(request['assertions']).flatMap((one): DraftAssertion[] => {
    const text = (name: string) => textOf(fieldsOf(one)[name]) ?? '';
    const written = {
      source: text('source'),
      property: text('property'),
      comparison: text('comparison'),
      target: text('target'),
    };
    const source = Object.values(written).filter(Boolean).join(' ');
    const translated = assertionOf(written);
    if (translated !== null) return [{ text: translated, source }];
    note(`"${source}" was left out: write an assertion about it`, 'assertion');
    return [];
  });
}

const ORDER: Readonly<Record<string, string>> = { GREATER_THAN: '>', LESS_THAN: '<' };
const EQUALITY: Readonly<Record<string, string>> = { EQUALS: '==', NOT_EQUALS: '!=' };

/** Null if there is no equivalent. */
function assertionOf({ source, property, comparison, target }: Written): string | null {
  const order = ORDER[comparison];
  const operator = order ?? EQUALITY[comparison];
  const compared = (subject: string, unit = '') =>
    operator === undefined ? null : `${subject} ${operator} ${target}${unit}`;
  switch (source) {
    case 'STATUS_CODE':
      return compared('status');
    case 'RESPONSE_TIME':
      return order === undefined ? null : compared('latency', 'ms');
    case 'LATENCY':
      return property === 'avg' && order !== undefined ? compared('latency', 'ms') : null;
    case 'HEADERS':
      return textual(`header(${property.toLowerCase()})`, comparison, target);
    case 'TEXT_BODY':
    case 'RESPONSE_DATA':
      // A property extracts part of the body first, which has no equivalent.
      return property === '' ? textual('body', comparison, target) : null;
    case 'JSON_BODY':
      return json(jsonPathOf(property), comparison, target);
    case 'RESPONSE_CODE':
      return order === undefined ? compared('dns.rcode') : null;
    case 'CERTIFICATE':
      return property === 'daysUntilExpiry' ? compared('cert.daysLeft') : null;
    case 'CONNECTION':
      return property === 'tlsVersion' ? compared('tls.version') : null;
    default:
      return null;
  }
}

/** A text, a list or an object. */
const EMPTY = quoted('^(?:|\\[\\]|\\{\\})$');

/** Checkly's paths read JavaScript's `length`. A filter finds nothing in an empty document, so 0 must fail. */
function length(path: string, comparison: string, target: string): string | null {
  const op = { GREATER_THAN: '>', EQUALS: '==' }[comparison];
  if (op === undefined || !/^\d+$/.test(target) || (op === '==' && Number(target) === 0))
    return null;
  return `json($[?length(${path}) ${op} ${target} || ${path}.length ${op} ${target}]) exists`;
}

function json(path: string | null, comparison: string, target: string): string | null {
  const order = ORDER[comparison];
  if (path === null) return null;
  if (path.endsWith('.length')) return length(path.slice(0, -'.length'.length), comparison, target);
  switch (comparison) {
    case 'IS_EMPTY':
      return `json(${path}) matches ${EMPTY}`;
    case 'NOT_EMPTY':
      return `json(${path}) not matches ${EMPTY}`;
    case 'HAS_KEY':
      return `json(${path}['${target}']) exists`;
    case 'NOT_HAS_KEY':
      return `json(${path}['${target}']) not exists`;
    case 'IS_NULL':
      return `json(${path}) == null`;
    case 'NOT_NULL':
      return `json(${path}) != null`;
    default:
      return order === undefined
        ? textual(`json(${path})`, comparison, target)
        : `json(${path}) ${order} ${target}`;
  }
}

function textual(subject: string, comparison: string, target: string): string | null {
  switch (comparison) {
    case 'EQUALS':
      return `${subject} matches ${quoted(`^${escaped(target)}$`)}`;
    case 'NOT_EQUALS':
      return `${subject} not matches ${quoted(`^${escaped(target)}$`)}`;
    case 'CONTAINS':
      return `${subject} contains ${quoted(target)}`;
    case 'NOT_CONTAINS':
      return `${subject} not contains ${quoted(target)}`;
    case 'NOT_EMPTY':
      return `${subject} matches "."`;
    case 'IS_EMPTY':
      return `${subject} matches "^$"`;
    default:
      return null;
  }
}
