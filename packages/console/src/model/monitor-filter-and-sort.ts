/** Sorts, groups and counts monitors that are loaded. */
import {
  compareGroups,
  SHOWN_STATES,
  shownState,
  type MonitorResource,
  type MonitorUptime,
  type ShownState,
} from '@trustmonitor/protocol';

export type Listed = Pick<MonitorUptime, 'name' | 'group' | 'state' | 'planned'>;

export function stateOf({ enabled, shown, planned }: MonitorResource): ShownState {
  if (!enabled) return 'paused';
  if (planned === true) return 'maintenance';
  return shown.state ?? 'pending';
}

const ALPHABET = new Intl.Collator('en', { numeric: true });
export const byName = (a: { readonly name: string }, b: { readonly name: string }): number =>
  ALPHABET.compare(a.name, b.name);
const rankOf = (listed: Listed): number => SHOWN_STATES.indexOf(shownState(listed));

/** The worst first, then by name. */
export function inOrder<T extends Listed>(monitors: readonly T[]): T[] {
  return monitors.toSorted((a, b) => rankOf(a) - rankOf(b) || byName(a, b));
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
    .toSorted((a, b) => compareGroups(a.name, b.name));
}
