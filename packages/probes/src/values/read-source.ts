/** Reads one subject of a response as a value. */
import {
  PAGE_METRICS,
  type PageMetric,
  type Phases,
  type ValueSource,
} from '@trustmonitor/protocol';
import { daysLeft, listCountedWarnings } from '../assertions/evaluate-one.ts';
import { asTyped } from '../document.ts';
import { capture, select, sortMembers, withinTime, type JSONValue } from '../engines.ts';
import type * as Html from '../html/page.ts';
import type { Run } from '../run.ts';
import { timesWithin } from '../timing.ts';

/** A number with the unit of its measurement, or a text. */
export type Read = { readonly number: number; readonly unit: string } | string;

/** Loaded only for values that read HTML. */
export interface Markup {
  readonly page: Html.Page;
  readonly wordsOf: typeof Html.wordsOf;
}

const OF_CONTENT: ReadonlySet<string> = new Set(['body', 'json', 'text', 'css']);

export const readsContent = ({ word }: ValueSource): boolean => OF_CONTENT.has(word);
export const readsMarkup = ({ word }: ValueSource): boolean => word === 'text' || word === 'css';

/** Null if the response lacks it. Throws if an expression takes too long. */
export function readSource(source: ValueSource, run: Run, markup: Markup | null): Read | null {
  if (readsContent(source) && isCutOff(run)) return null;
  const found = find(source, run, markup);
  if (found === null || source.matches === undefined) return found;
  return capture(source.matches, typeof found === 'string' ? found : String(found.number));
}

/** The start of an HTTP body would differ from the whole. */
export const isCutOff = ({ answer, finalUrl }: Run): boolean =>
  finalUrl !== null && answer.contentBytes === null;

const measured = (number: number | null | undefined, unit = ''): Read | null =>
  typeof number === 'number' ? { number, unit } : null;

function find(source: ValueSource, run: Run, markup: Markup | null): Read | null {
  const { answer, document } = run;
  const { word, argument } = source;
  switch (source.subject) {
    case 'status':
      return measured(answer.status);
    case 'latency':
      return findLatency(word.split('.')[1] ?? 'total', run);
    case 'body':
      return document.text;
    case 'header':
      return word === 'header'
        ? (answer.headers.get(argument) ?? null)
        : findOnPage(source, run, markup);
    case 'json':
      return findInJson(argument, run);
    case 'jsonSchema':
      return null;
    case 'size':
      return measured(answer.contentBytes, 'B');
    case 'sha256':
      return answer.contentSha256;
    case 'cert.daysLeft':
      return measured(daysLeft(answer.certificateExpiresAtMs));
    case 'tls.version':
      return answer.tlsVersion;
    case 'tls.cipher':
      return answer.tlsCipher;
    case 'tls.keyExchange':
      return answer.keyExchange;
    case 'dns.answers':
      return joinAnswers(answer.dns?.answers ?? []);
    case 'dns.count':
      return measured(answer.dns?.answers.length);
    case 'dns.rcode':
      return answer.dns?.rcode ?? null;
    case 'loss':
      return measured(answer.lossPercent, '%');
    case 'warnings':
      return measured(listCountedWarnings(run).length);
    case 'page':
      return findPageMetric(word.slice('page.'.length) as PageMetric, run);
  }
}

/** The least, because a value has limits. */
function findLatency(phase: string, run: Run): Read | null {
  const us = timesWithin(run.bounds()).phases[`${phase}Us` as keyof Phases];
  return measured(us === null ? null : us / 1e6, 's');
}

function findPageMetric(metric: PageMetric, { answer }: Run): Read | null {
  const [found, { unit }] = [answer.page[metric], PAGE_METRICS[metric]];
  if (found === undefined) return null;
  if (unit === 'count') return measured(found.value);
  return measured(found.value / 1_000, unit === 'ms' ? 's' : '');
}

function findOnPage(
  { word, argument, attribute }: ValueSource,
  { finalUrl: url, document }: Run,
  markup: Markup | null,
): string | null {
  // The query may carry a token.
  if (word === 'url') return url && `${url.protocol}//${url.host}${url.pathname}`;
  if (markup === null) return null;
  if (word === 'text') {
    document.wordsOf = markup.wordsOf;
    return document.words;
  }
  const found = markup.page.find(argument, attribute);
  return found === null ? null : asTyped(found);
}

/** JSON's strings and numbers. */
const LITERALS = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.e+-]*/gi;
const LONG_INTEGER = /^-?\d{16,}$/;

/** A double would round a 64-bit id, and so hide its change. Such an integer is read as its digits. */
function findInJson(path: string, { answer, document }: Run): Read | null {
  if (document.json === null) return null;
  const read = fromJson(select(path, document.json.value));
  const text = typeof read === 'string' ? read : String(read?.number);
  if (answer.values !== null || !/\d{16}|\de\+/.test(text)) return read;
  const exact = document.text.replaceAll(LITERALS, (one) =>
    LONG_INTEGER.test(one) && !Number.isSafeInteger(Number(one)) ? `"${one}"` : one,
  );
  return fromJson(select(path, JSON.parse(exact) as JSONValue)) ?? read;
}

function fromJson(selected: JSONValue[]): Read | null {
  const value = selected.length > 1 ? selected : (selected[0] ?? null);
  if (value === null || typeof value === 'string') return value;
  if (typeof value === 'number') return measured(value);
  return withinTime('a JSON value', () => JSON.stringify(sortMembers(value)));
}

/** Resolvers rotate answers, and may change the case of names (RFC 4343). */
function joinAnswers(answers: readonly string[]): string {
  const isName = (one: string): boolean => /^(?:\d+ )*[\w-]+(?:\.[\w-]+)+\.?$/.test(one);
  const normal = answers.map((one) => (isName(one) ? one.toLowerCase() : one));
  return [...new Set(normal)].toSorted().join(', ');
}
