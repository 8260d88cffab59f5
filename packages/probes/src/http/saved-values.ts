/** Values that a journey saves from responses for its later steps. */
import type { JourneyStep, SavedValue } from '@trustmonitor/protocol';
import { capture, type JSONValue, select } from '../assertions/engines.ts';
import { ProbeFailure } from '../failure.ts';
import type { Run } from '../run.ts';
import type { Cookies } from './cookies.ts';

export interface Saved {
  readonly text: string;
  /** With its JSON type. */
  readonly value: string | number | boolean;
}

export type SavedValues = ReadonlyMap<string, Saved>;

const MAX_CHARS = 65_536;

/** Skips missing values, which an assertion reports. */
export function savedFrom(
  { save = {} }: JourneyStep,
  run: Run,
  cookies: Cookies,
  url: URL,
): [name: string, saved: Saved][] {
  return Object.entries(save).flatMap(([name, where]): [string, Saved][] => {
    const found = find(where, run, cookies, url);
    if (found === null) return [];
    const text = typeof found === 'string' ? found : JSON.stringify(found);
    const part = where.matches === undefined ? text : capture(where.matches, text);
    if (part === null) return [];
    if (part.length > MAX_CHARS) {
      const detail = `the value to save as ${name} has ${part.length} characters, more than ${MAX_CHARS}`;
      throw new ProbeFailure('assertion_failed', detail);
    }
    const isPlain = typeof found === 'number' || typeof found === 'boolean';
    return [[name, { text: part, value: isPlain && where.matches === undefined ? found : part }]];
  });
}

function find(where: SavedValue, run: Run, cookies: Cookies, url: URL): JSONValue {
  switch (where.from) {
    case 'json': {
      const { json } = run.document;
      return json === null ? null : (select(where.path, json.value)[0] ?? null);
    }
    case 'header':
      return run.answer.headers.get(where.name) ?? null;
    case 'cookie':
      return cookies.valueOf(where.name, url);
    case 'body':
      return run.document.text === '' ? null : run.document.text;
  }
}

/** A request that is echoed in JSON, and quoted by an assertion, is JSON in JSON in JSON. */
const JSON_DEPTH = 3;

/** The forms in which text may be echoed: raw, and encoded for URLs, HTML and JSON. */
export function spellingsOf(text: string): string[] {
  const html = text
    .replaceAll('&', '&amp;')
    .replaceAll('<', '&lt;')
    .replaceAll('>', '&gt;')
    .replaceAll('"', '&quot;');
  const spellings = new Set([text, encodeURIComponent(text), html]);
  let quoted = text;
  for (let depth = 0; depth < JSON_DEPTH; depth += 1) {
    quoted = JSON.stringify(quoted).slice(1, -1);
    spellings.add(quoted);
  }
  return [...spellings];
}
