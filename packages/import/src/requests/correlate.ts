/**
 * Finds values that a recording received and later sent, such as a token or an order id. They differ
 * on each run, so they become saved values.
 */
import { escaped } from '../quoted.ts';
import { fieldsOf, mapTexts } from '../values.ts';
import type { Content, Recorded } from './recorded.ts';

export interface Exchange {
  readonly recorded: Recorded;
  /** The response body; null if it is not JSON. */
  readonly json: unknown;
  readonly headers: readonly (readonly [name: string, value: string])[];
}

/** Shorter values match by chance. */
const MIN_CHARS = 8;
/** An id in a URL may be short. */
const MIN_ID_CHARS = 3;

interface Source {
  readonly step: number;
  readonly name: string;
  readonly from: string;
  readonly value: string;
}

export function correlated(exchanges: readonly Exchange[]): Recorded[] {
  const saves = exchanges.map((): Record<string, string> => ({}));
  const names = new Map<string, string>();
  const known: Source[] = [];
  const steps = exchanges.map((exchange, step) => {
    const use = (text: string, isId = false): string =>
      known.reduce((whole, source) => {
        const { value, from } = source;
        const isThere = replaced(whole, value, '', isId) !== whole;
        if (!isThere) return whole;
        const name = nameFor(source, names);
        const save = saves[source.step];
        if (save !== undefined) save[name] = from;
        return replaced(whole, value, `{{${name}}}`, isId);
      }, text);
    const recorded = mapped(exchange.recorded, use);
    known.push(...sourcesIn(exchange, step));
    // Longest first: one may be a part of another.
    known.sort((a, b) => b.value.length - a.value.length || b.step - a.step);
    return recorded;
  });
  return steps.map((recorded, i) => ({ ...recorded, save: saves[i] ?? {} }));
}

/** A short value matches only as a whole URL segment. */
function replaced(text: string, value: string, by: string, isId: boolean): string {
  const part = new RegExp(`(^|[/?=&#])${escaped(value)}(?=$|[/?=&#])`, 'g');
  const replace = (piece: string): string => {
    if (value.length >= MIN_CHARS) return piece.replaceAll(value, () => by);
    return isId ? piece.replace(part, (_whole, before: string) => before + by) : piece;
  };
  // Leave existing references alone.
  return text
    .split(/(\{\{[^{}]*\}\})/)
    .map((piece, i) => (i % 2 === 1 ? piece : replace(piece)))
    .join('');
}

function nameFor({ name, from, step }: Source, names: Map<string, string>): string {
  const key = `${step} ${from}`;
  const given = names.get(key);
  if (given !== undefined) return given;
  const taken = new Set(names.values());
  const plain = name.replace(/\W+/g, '_') || 'value';
  let own = plain;
  for (let i = 2; taken.has(own); i += 1) own = `${plain}_${i}`;
  names.set(key, own);
  return own;
}

function mapped(recorded: Recorded, use: (text: string, isId?: boolean) => string): Recorded {
  const [, origin = '', rest = recorded.url] = /^(\w+:\/\/[^/?#]+)(.*)$/s.exec(recorded.url) ?? [];
  return {
    ...recorded,
    url: origin + use(rest, true),
    headers: recorded.headers.map(([name, value]) => [name, use(value)] as const),
    content: recorded.content && usedIn(recorded.content, use),
  };
}

function usedIn(content: Content, use: (text: string) => string): Content {
  if ('text' in content) return { text: use(content.text) };
  if ('form' in content)
    return { form: content.form.map(([name, value]) => [name, use(value)] as const) };
  return { json: mapTexts(content.json, use) };
}

function sourcesIn({ json, headers }: Exchange, step: number): Source[] {
  const location = headers.find(([name]) => name.toLowerCase() === 'location')?.[1] ?? '';
  const [, before = '', id = ''] =
    /^(.*\/)([^/?#]+)$/.exec(location.replace(/^\w+:\/\/[^/]+/, '')) ?? [];
  const from = `header(location) matches ${JSON.stringify(`${before.replace(/[^\w/-]/g, '.')}([^/?#]+)`)}`;
  const created = id.length >= MIN_ID_CHARS ? [{ step, name: 'id', from, value: id }] : [];
  return [...created, ...leaves(json, '$', 'value', step)];
}

const MAX_LEAVES = 2_000;

function leaves(value: unknown, path: string, name: string, step: number): Source[] {
  if (typeof value === 'string' || typeof value === 'number') {
    const text = String(value);
    const isDistinctive =
      text.length >= MIN_CHARS || (/id$/i.test(name) && text.length >= MIN_ID_CHARS);
    return isDistinctive ? [{ step, name, from: `json(${path})`, value: text }] : [];
  }
  if (Array.isArray(value)) {
    return value.slice(0, 20).flatMap((item, i) => leaves(item, `${path}[${i}]`, name, step));
  }
  return Object.entries(fieldsOf(value))
    .flatMap(([key, member]) => {
      const selector = /^[A-Za-z_]\w*$/.test(key) ? `.${key}` : `[${JSON.stringify(key)}]`;
      return leaves(member, path + selector, key, step);
    })
    .slice(0, MAX_LEAVES);
}
