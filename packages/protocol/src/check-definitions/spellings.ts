/**
 * The values of a signed definition that stand for something else, because released verifiers refuse a new field.
 * docs/evidence.md lists them for other verifiers.
 */
import { isAboutText, isAboutUrl, readHeaderNumber } from '../assertions/assertion-grammar.ts';
import { isObject } from '../values/objects.ts';
import { isRule } from './browser-rules.ts';
import { BUILT_IN_PREFIX } from './built-in.ts';
import { bypassesCache } from './cache.ts';
import type { CheckDefinition } from './check.ts';
import { isComposite } from './composite.ts';
import { redirectLimitOf } from './redirect-limit.ts';

export interface Spelling {
  /** Of the signed value, such as `http.maxRedirects`. */
  readonly path: string;
  /** The setting that it stands for, and its value. */
  readonly name: string;
  readonly value: string;
}

/** In the order of the definition's fields. */
export function listSpellings(check: CheckDefinition): Spelling[] {
  const found: Spelling[] = [];
  const visit = (keys: readonly string[], value: unknown): void => {
    const field = keys.filter((key) => !/^\d+$/.test(key)).join('.');
    const [inner, name, means] = readMeaning(field, value, check) ?? [];
    if (name !== undefined && means !== undefined)
      found.push({ path: [...keys, ...(inner ? [inner] : [])].join('.'), name, value: means });
    if (typeof value !== 'object' || value === null) return;
    for (const [key, member] of Object.entries(value)) visit([...keys, key], member);
  };
  visit([], check);
  return found;
}

type Meaning = readonly [inner: string, name: string, value: string];

function readMeaning(field: string, value: unknown, check: CheckDefinition): Meaning | undefined {
  const endsIn = (name: string): boolean => `.${field}`.endsWith(`.${name}`);
  if (endsIn('http.maxRedirects') && typeof value === 'number') {
    const limit = redirectLimitOf({ retries: check.retries, http: { maxRedirects: value } });
    return limit === value ? undefined : ['', 'maxRedirects', `${limit}`];
  }
  if (endsIn('browser.mask') && typeof value === 'string' && isRule(value)) {
    const [name = '', ...words] = value.slice(1).split(' ');
    return ['', name, words.join(' ')];
  }
  if (endsIn('plugin.name') && typeof value === 'string' && value.startsWith(BUILT_IN_PREFIX))
    return ['', 'type', value.slice(BUILT_IN_PREFIX.length)];
  if (field === 'heartbeat.periodMs' && isComposite(check)) return ['', 'type', 'composite'];
  if (!isObject(value)) return undefined;
  if (endsIn('http.headers') && bypassesCache({ headers: value as Record<string, string> }))
    return ['trustmonitor-cache', 'cache', 'bypass'];
  if (!endsIn('assertions')) return undefined;
  const assertion = value as CheckDefinition['assertions'][number];
  if (isAboutUrl(assertion)) return ['name', 'subject', 'url'];
  if (readHeaderNumber(assertion) !== null) return ['name', 'subject', 'number'];
  return isAboutText(assertion) ? ['name', 'subject', 'text'] : undefined;
}
