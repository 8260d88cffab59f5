/**
 * The structure of a JSON document: its keys and types. It does not depend on values, key order, or
 * the number of similar array elements.
 */
import { hash } from 'node:crypto';
import { BoundedCache } from '../cache.ts';

/** How many elements of an array are inspected. */
const MAX_ELEMENTS = 200;
/** Deeper levels are ignored. */
const MAX_DEPTH = 24;
const DIGEST_CHARS = 16;

/** Most servers send the same header names each time. */
const digests = new BoundedCache<string>(1_000);
const MAX_CACHED_CHARS = 1_000;

export function isJsonType(contentType: string): boolean {
  return /^[^;]*[/+]json\s*(;|$)/i.test(contentType);
}

export function jsonShapeOf(value: unknown): string {
  return shortDigest(encodeShape(value, 0));
}

/** A digest of the header names, independent of their order. */
export function headerNamesOf(headers: ReadonlyMap<string, string>): string {
  let names = '';
  for (const name of headers.keys()) names += `${name}\n`;
  return names.length > MAX_CACHED_CHARS ? digestOfNames(names) : digests.get(names, digestOfNames);
}

const digestOfNames = (names: string): string =>
  shortDigest(names.split('\n').slice(0, -1).sort().join('\n'));

/** 64 bits avoid chance collisions within one monitor. The digest is not used as proof. */
function shortDigest(text: string): string {
  return hash('sha256', text).slice(0, DIGEST_CHARS);
}

/** Keys are length-prefixed, to keep the encoding unambiguous. */
function encodeShape(value: unknown, depth: number): string {
  if (value === null) return 'null';
  if (typeof value !== 'object') return typeof value;
  if (depth === MAX_DEPTH) return '...';
  if (Array.isArray(value)) {
    const elements = new Set<string>();
    const count = Math.min(value.length, MAX_ELEMENTS);
    for (let i = 0; i < count; i += 1) elements.add(encodeShape(value[i], depth + 1));
    return `[${[...elements].sort().join('|')}]`;
  }
  let fields = '';
  for (const key of Object.keys(value).sort()) {
    const one = (value as Readonly<Record<string, unknown>>)[key];
    fields += `${key.length}:${key}=${encodeShape(one, depth + 1)},`;
  }
  return `{${fields}}`;
}
