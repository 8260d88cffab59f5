/** Lays out the overview's list, with group headers and the monitors of expanded groups, from the totals alone. */
import type { ListTotals, ShownState } from '@trustmonitor/protocol';
import { sumCounts, toCountMap, type Slice } from '../model/list-query.ts';

export interface GroupItem extends Slice {
  readonly is: 'group';
  /** Null for the monitors without a group. */
  readonly group: string | null;
  readonly name: string;
  readonly isFolded: boolean;
  readonly counts: ReadonlyMap<ShownState, number>;
}

export type ListItem = GroupItem | { readonly is: 'monitor'; readonly offset: number };

export interface Layout {
  /** How many lines the list has. */
  readonly count: number;
  readonly isHeader: (line: number) => boolean;
  readonly itemAt: (line: number) => ListItem;
  /** Whether the monitors of this group have no lines. */
  readonly hides: (group: string | null) => boolean;
}

/** The heading for ungrouped monitors, if there are groups. */
const OTHERS = 'Other monitors';

export function layOut(
  total: number,
  groups: ListTotals['groups'] = [],
  folded: ReadonlySet<string>,
): Layout {
  const hasHeaders = groups.some(({ name }) => name !== null);
  const hides = (group: string | null): boolean => hasHeaders && folded.has(group ?? OTHERS);
  const headers = new Map<number, GroupItem>();
  let [line, offset] = [0, 0];
  for (const { name: group, states } of hasHeaders ? groups : []) {
    const [limit, isFolded, counts] = [sumCounts(states), hides(group), toCountMap(states)];
    headers.set(line, {
      is: 'group',
      group,
      name: group ?? OTHERS,
      isFolded,
      counts,
      offset,
      limit,
    });
    line += 1 + (isFolded ? 0 : limit);
    offset += limit;
  }
  const inOrder = [...headers];
  return {
    count: hasHeaders ? line : total,
    isHeader: (at) => headers.has(at),
    hides,
    itemAt(at) {
      const [headerAt, header] = inOrder.findLast(([one]) => one <= at) ?? [-1];
      if (headerAt === at && header !== undefined) return header;
      return { is: 'monitor', offset: (header?.offset ?? 0) + at - headerAt - 1 };
    },
  };
}

const KEY = 'folded';

export function foldedGroups(): ReadonlySet<string> {
  try {
    const stored: unknown = JSON.parse(window.localStorage.getItem(KEY) ?? '[]');
    return new Set(Array.isArray(stored) ? stored.map(String) : []);
  } catch {
    return new Set();
  }
}

export const rememberFolded = (names: ReadonlySet<string>): void =>
  window.localStorage.setItem(KEY, JSON.stringify([...names]));
