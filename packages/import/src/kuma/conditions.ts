/** The conditions of DNS, MQTT and MySQL monitors (server/monitor-conditions) -> assertions. */
import type { DraftAssertion } from '../draft.ts';
import type { AddNote } from '../notes.ts';
import { escaped, quoted } from '../quoted.ts';
import { jsonOf, numberOf, rowsOf, textOf, type Fields } from '../values.ts';

interface Test {
  readonly variable: string;
  readonly operator: string;
  readonly value: string;
}

/** It holds if any of its tests does. */
type Clause = readonly Test[];

export const hasConditions = (monitor: Fields): boolean => listConditions(monitor).length > 0;

const listConditions = (monitor: Fields): Fields[] => rowsOf(jsonOf(monitor['conditions']));

/** Clauses that must all hold; null for `(a and b) or c`. Kuma reads from left to right. */
function readClauses(conditions: readonly Fields[]): Clause[] | null {
  let clauses: Clause[] = [];
  for (const { type, children, andOr, variable, operator, value } of conditions) {
    const test = {
      variable: textOf(variable) ?? '',
      operator: textOf(operator) ?? '',
      value: textOf(value) ?? '',
    };
    const next = type === 'group' ? readClauses(rowsOf(children)) : [[test]];
    if (next === null) return null;
    if (andOr !== 'or' || clauses.length === 0) clauses.push(...next);
    else if (clauses.length + next.length === 2) clauses = [[...clauses, ...next].flat()];
    else return null;
  }
  return clauses;
}

const describe = (clause: Clause): string =>
  clause.map(({ variable, operator, value }) => `${variable} ${operator} ${value}`).join(' or ');

const PATTERNS: ReadonlyMap<string, (text: string) => string> = new Map([
  ['equals', (text: string) => text],
  ['contains', (text: string) => `.*${text}.*`],
  ['starts_with', (text: string) => `${text}.*`],
  ['ends_with', (text: string) => `.*${text}`],
]);

/** Matches a whole text that passes any of the tests; null unless all are positive tests of text. */
function toPattern(clause: Clause): string | null {
  const patterns = clause.map(({ operator, value }) => PATTERNS.get(operator)?.(escaped(value)));
  return patterns.includes(undefined) ? null : `(?:${patterns.join('|')})`;
}

const ORDER: ReadonlyMap<string, string> = new Map([
  ['lt', '<'],
  ['lte', '<='],
  ['gt', '>'],
  ['gte', '>='],
]);

/** Null if no assertion says the same. */
function translateClause(clause: Clause, subject: string, note: AddNote): string | null {
  const [first, ...others] = clause;
  if (first === undefined || others.some(({ variable }) => variable !== first.variable))
    return null;
  if (others.length > 0) {
    const pattern = toPattern(clause);
    return pattern && `${subject} matches ${quoted(`(?s)^${pattern}$`)}`;
  }
  const order = ORDER.get(first.operator);
  if (order !== undefined) {
    const bound = numberOf(first.value);
    if (bound === null || subject === 'body') return null;
    note(ONLY_NUMBERS);
    return `${subject} ${order} ${bound}`;
  }
  const operator = first.operator.replace(/^not_/, '');
  const not = operator === first.operator ? '' : 'not ';
  if (subject === 'body' && operator === 'equals') {
    return `body ${not === '' ? '==' : '!='} ${quoted(first.value)}`;
  }
  if (operator === 'contains') return `${subject} ${not}contains ${quoted(first.value)}`;
  const pattern = toPattern([{ ...first, operator }]);
  return pattern && `${subject} ${not}matches ${quoted(`(?s)^${pattern}$`)}`;
}

export const ONLY_NUMBERS = 'compares numbers only: a text such as "12" does not count as one';

/** `subjectOf` gives our subject for one of Kuma's variables, or null if there is none. */
export function translateConditions(
  monitor: Fields,
  subjectOf: (test: Test) => string | null,
  note: AddNote,
): DraftAssertion[] {
  const clauses = readClauses(listConditions(monitor));
  if (clauses === null) {
    note('its conditions were left out: here all assertions must hold, not some', 'assertion');
    return [];
  }
  return clauses.flatMap((clause) => {
    const source = describe(clause);
    const subject = clause[0] === undefined ? null : subjectOf(clause[0]);
    const text = subject === null ? null : translateClause(clause, subject, note);
    if (text !== null) return [{ text, source }];
    note(`the condition "${source}" was left out: there is no assertion for it`, 'assertion');
    return [];
  });
}

/** Kuma compares only the name; these patterns match the rest of our answer. */
const AROUND: Readonly<Record<string, readonly [before: string, after: string]>> = {
  MX: ['\\d+ ', ''],
  SRV: ['\\d+ \\d+ \\d+ ', ''],
  SOA: ['', ' .*'],
  CAA: ['\\d+ issue "', '"'],
};

/** One record must satisfy all conditions, while each assertion may be satisfied by another. */
export function translateDnsConditions(
  monitor: Fields,
  recordType: string,
  note: AddNote,
): DraftAssertion[] {
  if (!hasConditions(monitor)) return [];
  const [clause = [], ...others] = readClauses(listConditions(monitor)) ?? [];
  const [first] = clause;
  const pattern = toPattern(clause);
  if (first === undefined || pattern === null || others.length > 0) {
    note('its conditions were left out: write assertions about dns.answers', 'assertion');
    return [];
  }
  const around = AROUND[recordType];
  const [before, after] = around ?? ['', ''];
  const text =
    clause.length === 1 && first.operator === 'equals' && around === undefined
      ? `dns.answers contains ${quoted(first.value)}`
      : `dns.answers matches ${quoted(`^${before}${pattern}${after}$`)}`;
  return [{ text, source: describe(clause) }];
}
