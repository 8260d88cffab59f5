/** Filters, sorts and groups the monitor list. Filters come from the URL. */
import type { MonitorResource, MonitorUptime } from '@trustmonitor/protocol';
import { RANGES, type RangeName } from './bars.ts';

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

export type Listed = Pick<
  MonitorUptime,
  'monitor' | 'name' | 'type' | 'address' | 'port' | 'group' | 'labels' | 'state' | 'planned'
>;

/** Planned work is shown as such, whatever its checks say. */
export const shownState = ({ state, planned }: Pick<Listed, 'state' | 'planned'>): ShownState =>
  planned === true && state !== 'paused' ? 'maintenance' : state;

export interface Filters {
  readonly text: string;
  readonly states: readonly ShownState[];
  readonly group: string | null;
  readonly range: RangeName;
}

/** Ignores invalid values. */
export function readFilters(query: URLSearchParams, usual: RangeName = '1h'): Filters {
  const range = query.get('range') ?? '';
  const states = (query.get('state') ?? '').split(',');
  return {
    text: query.get('q') ?? '',
    states: SHOWN_STATES.filter((state) => states.includes(state)),
    group: query.get('group'),
    range: Object.hasOwn(RANGES, range) && range !== '7d' ? (range as RangeName) : usual,
  };
}

/** Why alerts are held back. It is no state: a monitor that is up can be flapping and silenced. */
export const HOLDS = ['flapping', 'silenced'] as const;
export type Hold = (typeof HOLDS)[number];

export const readHold = (query: URLSearchParams): Hold | null =>
  HOLDS.find((hold) => hold === query.get('is')) ?? null;

export function stateOf({ enabled, shown, planned }: MonitorResource): ShownState {
  if (!enabled) return 'paused';
  if (planned === true) return 'maintenance';
  return shown.state ?? 'pending';
}

/** Returns a predicate, so that the search text is parsed once for thousands of monitors. */
export function matcherOf({ text, states, group }: Filters): (listed: Listed) => boolean {
  const words = text.toLowerCase().split(/\s+/).filter(Boolean);
  return (listed) => {
    if (states.length > 0 && !states.includes(shownState(listed))) return false;
    if (group !== null && (listed.group ?? '') !== group) return false;
    if (words.length === 0) return true;
    const haystack = textOf(listed);
    return words.every((word) => haystack.includes(word));
  };
}

function textOf({ monitor, name, type = '', address = '', port, group, labels }: Listed): string {
  const pairs = Object.entries(labels).map(([key, value]) => `${key}=${value}`);
  return [monitor, name, type, [address, port ?? []].flat().join(':'), group ?? '', ...pairs]
    .join(' ')
    .toLowerCase();
}

const ALPHABET = new Intl.Collator('en', { numeric: true });
const rankOf = (listed: Listed): number => SHOWN_STATES.indexOf(shownState(listed));

/** The worst first, then by name. */
export function inOrder<T extends Listed>(monitors: readonly T[]): T[] {
  return monitors.toSorted((a, b) => rankOf(a) - rankOf(b) || ALPHABET.compare(a.name, b.name));
}

export function countStates(
  monitors: readonly Pick<Listed, 'state' | 'planned'>[],
): Map<ShownState, number> {
  const counts = new Map<ShownState, number>();
  for (const state of monitors.map(shownState)) counts.set(state, (counts.get(state) ?? 0) + 1);
  return counts;
}

export interface Group<T extends Listed> {
  /** Null for ungrouped monitors. */
  readonly name: string | null;
  readonly monitors: readonly T[];
}

/** Sorted by name, with ungrouped monitors last. */
export function groupsOf<T extends Listed>(monitors: readonly T[]): Group<T>[] {
  const groups = new Map<string | null, T[]>();
  for (const monitor of inOrder(monitors)) {
    const own = groups.get(monitor.group);
    if (own === undefined) groups.set(monitor.group, [monitor]);
    else own.push(monitor);
  }
  return [...groups]
    .map(([name, members]) => ({ name, monitors: members }))
    .toSorted((a, b) =>
      a.name === null || b.name === null
        ? Number(a.name === null) - Number(b.name === null)
        : ALPHABET.compare(a.name, b.name),
    );
}
