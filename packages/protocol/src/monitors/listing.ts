/** How lists show, search and order monitors. The server and the console must agree on it. */
import { normalizeText } from '../values/normalize.ts';

/** The worst first. */
export const SHOWN_STATES = [
  'down',
  'partial',
  'degraded',
  'unknown',
  'maintenance',
  'up',
  'pending',
  'paused',
] as const;
export type ShownState = (typeof SHOWN_STATES)[number];

/** Planned work is shown as such, whatever its checks say. */
export const shownState = ({
  state,
  planned,
}: {
  readonly state: ShownState;
  readonly planned?: boolean | undefined;
}): ShownState => (planned === true && state !== 'paused' ? 'maintenance' : state);

/** Why alerts are held back. It is no state: a monitor that is up can be flapping and silenced. */
export const HOLDS = ['flapping', 'silenced'] as const;
export type Hold = (typeof HOLDS)[number];

export const LIST_SORTS = [
  'id',
  'group',
  'state',
  'name',
  '-name',
  'uptime',
  '-uptime',
  'latency',
  '-latency',
] as const;
export type ListSort = (typeof LIST_SORTS)[number];

interface Searched {
  readonly monitor: string;
  readonly name: string;
  readonly type?: string | undefined;
  readonly address?: string | null | undefined;
  readonly port?: number | null | undefined;
  readonly group: string | null;
  readonly labels: Readonly<Record<string, string>>;
}

/** What a search looks in. */
export function joinSearchText(searched: Searched): string {
  const { monitor, name, type, address, port, group, labels } = searched;
  const pairs = Object.entries(labels).map(([key, value]) => `${key}=${value}`);
  const target = [address, port ?? []].flat().join(':');
  return [monitor, name, type, target, group, ...pairs].join(' ').toLowerCase();
}

/** Returns a test of `joinSearchText` for all words, so that the search is parsed once for thousands of monitors. */
export function matchSearch(search: string): (text: string) => boolean {
  const words = search.toLowerCase().split(/\s+/).filter(Boolean);
  return (text) => words.every((word) => text.includes(word));
}

/** Keys compare like their names, without case and accents, and with `Host 9` before `Host 10`. A collator would hold up a large sort. */
export const toSortKey = (name: string): string =>
  normalizeText(name, 'NFD')
    .replace(/\p{M}/gu, '')
    .toLowerCase()
    .replace(/\d+/g, (digits) => digits.padStart(12, '0'));

/** By name, and no group last. */
export function compareGroups(a: string | null, b: string | null): number {
  if (a === null || b === null) return Number(a === null) - Number(b === null);
  const [keyA, keyB] = [`${toSortKey(a)}\0${a}`, `${toSortKey(b)}\0${b}`];
  return Number(keyA > keyB) - Number(keyA < keyB);
}
