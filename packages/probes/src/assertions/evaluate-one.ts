/** Evaluates one assertion. */
import {
  allowsStatus,
  compare,
  DAY_MS,
  decodeAssertion,
  type Assertion,
  type Comparison,
  formatPageMetric,
  PAGE_METRICS,
  type JsonLiteral,
  type Phases,
  readNumeral,
  type TextOperator,
  TLS_VERSIONS,
  type Warning,
  type CheckAssertion,
} from '@trustmonitor/protocol';
import { ProbeFailure } from '../failure.ts';
import type { Run } from '../run.ts';
import { asTyped, type Document } from '../document.ts';
import { compileSchema, type JSONValue, matches, select } from '../engines.ts';

/** How much of a displayed text is redacted before it is truncated. */
const MAX_ACTUAL_CHARS = 100_000;

/** These raise a warning of the monitor, and `warnings == 0` must not make an outage of that. */
const UNCOUNTED: ReadonlySet<string> = new Set([
  'server_impaired',
  'text_differs',
  'cert_key_unsupported',
]);

export const listCountedWarnings = ({ warnings }: Run): Warning[] =>
  warnings.filter(({ code }) => !UNCOUNTED.has(code));

/** A failed assertion: the actual value, and where in the response it was found. */
export interface Finding {
  readonly actual: string;
  readonly where: string;
}

type AssertionOn<S extends CheckAssertion['subject']> = Extract<CheckAssertion, { subject: S }>;

/** Null when the assertion holds. */
export function inspect(signed: Assertion, run: Run): Finding | null {
  const { answer, document } = run;
  const assertion = decodeAssertion(signed);
  switch (assertion.subject) {
    case 'status':
      return inspectStatus(assertion, answer.status);
    case 'latency':
      return inspectLatency(assertion, run);
    case 'body':
      return inspectText(assertion, document.text, 'the content');
    case 'text':
      return inspectWords(assertion, document);
    case 'url':
      return inspectUrl(assertion, run.finalUrl);
    case 'header':
      return inspectHeader(assertion, answer.headers.get(assertion.name));
    case 'number':
      return inspectHeaderNumber(assertion, answer.headers.get(assertion.name));
    case 'json':
      return inspectJson(assertion, run);
    case 'jsonSchema':
      return inspectSchema(assertion, document);
    case 'size':
      return inspectNumber(assertion, answer.contentBytes, 'the size in bytes');
    case 'sha256':
      return inspectText(assertion, answer.contentSha256, 'the SHA-256 of the content');
    case 'cert.daysLeft':
      return inspectNumber(assertion, daysLeft(answer.certificateExpiresAtMs), 'days left');
    case 'tls.version':
      return inspectTlsVersion(assertion, answer.tlsVersion);
    case 'tls.cipher':
      return inspectText(assertion, answer.tlsCipher, 'the cipher');
    case 'tls.keyExchange':
      return inspectKeyExchange(assertion, answer);
    case 'dns.answers':
      return inspectAnswers(assertion, answer.dns?.answers ?? []);
    case 'dns.count':
      return inspectNumber(assertion, answer.dns?.answers.length ?? 0, 'the number of answers');
    case 'dns.rcode':
      return inspectText(assertion, answer.dns?.rcode ?? null, 'the response code');
    case 'loss':
      return inspectNumber(assertion, answer.lossPercent, 'the loss in percent');
    case 'warnings':
      return inspectWarnings(assertion, listCountedWarnings(run));
    case 'page':
      return inspectPage(assertion, answer.page[assertion.metric]);
  }
}

/** Whether TLS was spoken, but the agent's network has kept the server from choosing. */
export const hidesKeyExchange = ({ tlsVersion, keyExchange }: Run['answer']): boolean =>
  tlsVersion !== null && keyExchange === null;

function inspectKeyExchange(
  assertion: AssertionOn<'tls.keyExchange'>,
  answer: Run['answer'],
): Finding | null {
  if (!hidesKeyExchange(answer))
    return inspectText(assertion, answer.keyExchange, 'the key exchange');
  const detail = "this agent's network lets no post-quantum key share through";
  throw new ProbeFailure('agent_route_failed', `the key exchange is not known: ${detail}`);
}

function inspectPage(
  { metric, op, value }: AssertionOn<'page'>,
  found: Run['answer']['page'][typeof metric],
): Finding | null {
  const where = PAGE_METRICS[metric].words;
  if (found === undefined) return { where, actual: 'not measured' };
  if (compare(op, found.value, value)) return null;
  const actual = formatPageMetric(metric, found.value);
  return { where, actual: found.first === undefined ? actual : `${actual} (${found.first})` };
}

function inspectStatus(assertion: AssertionOn<'status'>, status: number | null): Finding | null {
  if (status !== null && allowsStatus(assertion, status)) return null;
  return { where: 'the status', actual: status === null ? 'missing' : String(status) };
}

function inspectLatency({ phase, op, value }: AssertionOn<'latency'>, run: Run): Finding | null {
  const key: keyof Phases = `${phase}Us`;
  const actualUs = phase === 'total' ? run.elapsedUs() : run.phases[key];
  const where = phase === 'total' ? 'the latency' : `the latency of ${phase}`;
  if (actualUs === null) return { where, actual: 'not measured: there was no such phase' };
  const actualMs = actualUs / 1_000;
  return compare(op, actualMs, value) ? null : { where, actual: `${actualMs.toFixed(1)}ms` };
}

function inspectNumber(
  { op, value }: { readonly op: Comparison; readonly value: number },
  actual: number | null,
  where: string,
): Finding | null {
  return actual !== null && compare(op, actual, value)
    ? null
    : { where, actual: actual === null ? 'missing' : String(actual) };
}

function inspectWarnings(
  assertion: AssertionOn<'warnings'>,
  warnings: readonly Warning[],
): Finding | null {
  const finding = inspectNumber(assertion, warnings.length, 'the number of warnings');
  const details = warnings.map(({ code, detail }) => `${code}: ${detail}`).join('; ');
  return (
    finding && { ...finding, actual: details === '' ? '0' : `${warnings.length} (${details})` }
  );
}

function inspectText(
  { op, value }: { readonly op: TextOperator; readonly value: string },
  actual: string | null,
  where: string,
): Finding | null {
  if (actual === null) return { where, actual: 'missing' };
  if (textHolds(op, actual, value)) return null;
  return {
    where,
    actual: actual === '' ? 'empty' : JSON.stringify(actual.slice(0, MAX_ACTUAL_CHARS)),
  };
}

function inspectWords(
  { op, value }: { readonly op: TextOperator; readonly value: string },
  { words }: Document,
): Finding | null {
  return inspectText({ op, value: asTyped(value) }, words, 'the text');
}

function textHolds(op: TextOperator, actual: string, value: string): boolean {
  switch (op) {
    case '==':
      return actual === value;
    case '!=':
      return actual !== value;
    case 'contains':
      return actual.includes(value);
    case 'not contains':
      return !actual.includes(value);
    case 'matches':
      return matches(value, actual);
    case 'not matches':
      return !matches(value, actual);
  }
}

/** The query is tested but not shown, because it may carry a token. */
function inspectUrl(
  { op, value }: { readonly op: TextOperator; readonly value: string },
  url: URL | null,
): Finding | null {
  const where = 'the final URL';
  if (url === null) return { where, actual: 'missing' };
  const shown = `${url.protocol}//${url.host}${url.pathname}`;
  if (textHolds(op, shown + url.search, value)) return null;
  return { where, actual: JSON.stringify(url.search === '' ? shown : `${shown}?...`) };
}

function inspectHeader(
  assertion: AssertionOn<'header'>,
  actual: string | undefined,
): Finding | null {
  const where = `header ${assertion.name}`;
  if (!('value' in assertion)) return inspectPresence(assertion.op, actual, where);
  // A missing header satisfies negative assertions.
  const negative = assertion.op === '!=' || assertion.op.startsWith('not ');
  if (actual === undefined && negative) return null;
  return inspectText(assertion, actual ?? null, where);
}

function inspectHeaderNumber(
  { name, op, digits }: AssertionOn<'number'>,
  actual: string | undefined,
): Finding | null {
  const where = `header ${name}`;
  // A response that no cache has kept has no `age`, which counts as 0. Of several, the first counts (RFC 9111 sections 4.2.3 and 5.1).
  const text = name === 'age' ? (actual ?? '0').split(',', 1)[0]?.trimEnd() : actual;
  if (text === undefined) return op === '!=' ? null : { where, actual: 'missing' };
  if (!PLAIN_NUMBER.test(text)) return { where, actual: `not a number: ${show(text)}` };
  return compare(op, Number(text), Number(digits)) ? null : { where, actual: actual ?? 'missing' };
}

function inspectPresence(op: string, actual: JSONValue, where: string): Finding | null {
  if ((actual !== undefined) === (op === 'exists')) return null;
  return { where, actual: actual === undefined ? 'missing' : show(actual) };
}

/** Every value that the path selects must satisfy the assertion, and there must be one. */
function inspectJson(assertion: AssertionOn<'json'>, { answer, document }: Run): Finding | null {
  const where = assertion.path;
  if (document.json === null) return { where, actual: notJson(document) };
  const values = select(assertion.path, document.json.value);
  if (!('value' in assertion)) return inspectPresence(assertion.op, values[0], where);
  if (values.length === 0) return { where, actual: 'missing' };
  const wrong = values.find((value) => !jsonHolds(assertion, value, answer.hasNumbersAsText));
  if (wrong === undefined) return null;
  return { where, actual: show(wrong) + blameQuotes(assertion, wrong) };
}

/** Empty unless the comparison would hold between the numbers. */
function blameQuotes({ op, value }: { op: string; value: JsonLiteral }, actual: JSONValue): string {
  if (!/^(?:[<>]=?|==)$/.test(op)) return '';
  const asNumber = (one: unknown): number => {
    const numeral = typeof one === 'string' ? readNumeral(one) : null;
    if (numeral === null) return typeof one === 'number' ? one : NaN;
    return typeof numeral === 'string' || !/\d/.test(String(one)) ? NaN : Number(numeral.digits);
  };
  const literal = typeof value === 'object' && value !== null ? Number(value.decimal) : value;
  // Two texts such as "1.10" and "1.1" are meant to differ.
  if (op === '==' && typeof actual === typeof literal) return '';
  const [found, limit] = [asNumber(actual), asNumber(literal)];
  if (Number.isNaN(found + limit) || !compare(op as Comparison, found, limit)) return '';
  if (typeof actual === 'number') return ' (a number: remove the quotes from the assertion)';
  const remedy = op === '==' ? 'quote the expected one too' : 'use `values` with above or below';
  return ` (its quotes make it a text: ${remedy})`;
}

function jsonHolds(
  assertion: Extract<AssertionOn<'json'>, { value: unknown }>,
  actual: JSONValue,
  hasNumbersAsText: boolean,
): boolean {
  switch (assertion.op) {
    case 'contains':
      return jsonContains(actual, assertion.value);
    case 'not contains':
      return !jsonContains(actual, assertion.value);
    case 'matches':
    case 'not matches':
      return textHolds(assertion.op, asText(actual), assertion.value);
    default:
      return compareJson(assertion.op, actual, assertion.value, hasNumbersAsText);
  }
}

/** Membership for arrays, otherwise a substring match. */
function jsonContains(actual: JSONValue, value: string): boolean {
  return Array.isArray(actual)
    ? actual.some((item) => asText(item) === value)
    : asText(actual).includes(value);
}

const PLAIN_NUMBER = /^-?\d+(?:\.\d+)?$/;

/** Only two numbers or two strings can be ordered. */
function compareJson(
  op: Comparison,
  actual: JSONValue,
  literal: JsonLiteral,
  hasNumbersAsText: boolean,
): boolean {
  const value = typeof literal === 'object' && literal !== null ? Number(literal.decimal) : literal;
  const isNumeral = hasNumbersAsText && typeof actual === 'string' && PLAIN_NUMBER.test(actual);
  if (isNumeral && typeof value === 'number') return compare(op, Number(actual), value);
  if (op === '==') return actual === value;
  if (op === '!=') return actual !== value;
  if (typeof actual === 'number' && typeof value === 'number') return compare(op, actual, value);
  return typeof actual === 'string' && typeof value === 'string' && compare(op, actual, value);
}

function asText(value: JSONValue): string {
  return typeof value === 'string' ? value : JSON.stringify(value);
}

function inspectSchema(assertion: AssertionOn<'jsonSchema'>, document: Document): Finding | null {
  if (document.json === null) return { where: 'the content', actual: notJson(document) };
  const violation = compileSchema(assertion.schema)(document.json.value);
  return violation === null ? null : { where: 'the content', actual: violation };
}

function inspectTlsVersion(
  { op, value }: AssertionOn<'tls.version'>,
  actual: string | null,
): Finding | null {
  const rank = TLS_VERSIONS.findIndex((version) => version === actual);
  const holds = rank >= 0 && compare(op, rank, TLS_VERSIONS.indexOf(value));
  return holds ? null : { where: 'the TLS version', actual: actual ?? 'missing' };
}

/** Names are compared without case or trailing dot. */
function inspectAnswers(
  { op, value }: AssertionOn<'dns.answers'>,
  answers: readonly string[],
): Finding | null {
  const one = normalAnswer(value);
  const normal = answers.map(normalAnswer);
  const listed = [...new Set(value.split(',').map(normalAnswer))].toSorted().join(',');
  const same = [...new Set(normal)].toSorted().join(',') === listed;
  // Users write patterns for the output of `dig`, which has the trailing dot.
  const matchesEither = (answer: string): boolean =>
    matches(value, answer) || matches(value, `${answer}.`);
  const holds = {
    '==': () => same,
    '!=': () => !same,
    contains: () => normal.includes(one),
    'not contains': () => !normal.includes(one),
    matches: () => answers.some(matchesEither),
    'not matches': () => !answers.some(matchesEither),
  }[op]();
  return holds
    ? null
    : { where: 'the answers', actual: answers.length === 0 ? 'none' : answers.join(', ') };
}

function normalAnswer(text: string): string {
  return text
    .trim()
    .toLowerCase()
    .replace(/\.(?=\s|$)/g, '');
}

export function daysLeft(expiresAtMs: number | null): number | null {
  return expiresAtMs === null ? null : Math.floor((expiresAtMs - Date.now()) / DAY_MS);
}

function notJson(document: Document): string {
  return document.text === '' ? 'empty' : `not JSON: ${document.text.slice(0, MAX_ACTUAL_CHARS)}`;
}

function show(value: JSONValue | undefined): string {
  return JSON.stringify(value).slice(0, MAX_ACTUAL_CHARS);
}
