/** Searches, counts and sorts all monitors, so that a caller loads only those that it shows. */
import type { Span } from '@trustmonitor/evidence';
import {
  compareGroups,
  isSelected,
  matchSearch,
  SHOWN_STATES,
  type Hold,
  type ListSort,
  type ListTotals,
  type Selector,
  type ShownState,
  type StateCounts,
} from '@trustmonitor/protocol';
import { partsOf } from '../../platform/runtime/parts.ts';
import { startSlices } from '../../platform/runtime/yield.ts';
import type { Queryable } from '../../platform/store/database.ts';
import type { Reach } from '../../platform/teams/index.ts';
import { Catalog, compare, type Entry } from './catalog.ts';
import { Figures, type FigureLookup } from './figures.ts';
import { readPresent, type Present } from './present.ts';

export interface ListQuestion {
  readonly reach: Reach;
  /** Which silences the caller may see; null for none. */
  readonly silences: Reach | null;
  /** Null for all monitors. */
  readonly among: ReadonlySet<string> | null;
  /** Null for those without one. */
  readonly group?: string | null | undefined;
  readonly search?: string | undefined;
  readonly selector?: Selector | undefined;
  readonly shown?: readonly ShownState[] | undefined;
  readonly is?: Hold | undefined;
  readonly sort: ListSort;
  readonly period: Span;
  readonly nowMs: number;
}

export interface Listed {
  /** All that match, in order. */
  readonly entries: readonly Entry[];
  readonly totals: ListTotals;
}

/** The matching monitors of each state, by name. */
type ByState = ReadonlyMap<ShownState, readonly Entry[]>;

export class Listing {
  readonly #database: Queryable;
  readonly #catalog: Catalog;
  readonly #figures: Figures;

  constructor(database: Queryable, reader: Queryable) {
    this.#database = database;
    this.#catalog = new Catalog(database);
    this.#figures = new Figures(database, reader);
  }

  async list(question: ListQuestion): Promise<Listed> {
    const { sort, silences, period, nowMs } = question;
    const catalog = await this.#catalog.read();
    const present = await readPresent(this.#database, silences, nowMs);
    const { byName, byState, all } = await sift(catalog, present, question);
    const totals = { all, states: countStates(byState) };
    switch (sort) {
      case 'id':
        return { totals, entries: byName.sort((a, b) => compare(a.id, b.id)) };
      case 'name':
        return { totals, entries: byName };
      case '-name':
        return { totals, entries: byName.reverse() };
      case 'state':
        return { totals, entries: [...byState.values()].flat() };
      case 'group': {
        const { entries, groups } = sortByGroup(byState);
        return { entries, totals: { ...totals, groups } };
      }
      case 'uptime':
      case '-uptime':
      case 'latency':
      case '-latency': {
        const figure = sort.endsWith('uptime') ? 'uptime' : 'latency';
        const lookUp = await this.#figures.read({ figure, period, nowMs }, byName, catalog);
        return { totals, entries: sortByFigure(byName, lookUp, sort.startsWith('-') ? -1 : 1) };
      }
    }
  }

  close(): void {
    this.#catalog.clear();
  }
}

/** One pass counts all monitors within reach, and keeps those that match. */
async function sift(catalog: readonly Entry[], present: Present, question: ListQuestion) {
  const { reach, among, group, search = '', selector, shown, is } = question;
  const hasWords = matchSearch(search);
  const all = { total: 0, states: {} as StateCounts, flapping: 0, silenced: 0 };
  const byName: Entry[] = [];
  const byState = new Map(SHOWN_STATES.map((state) => [state, [] as Entry[]]));
  const pause = startSlices();
  for (const some of partsOf(catalog)) {
    await pause();
    for (const entry of some) {
      if (!reach.has(entry)) continue;
      const state = present.state(entry);
      const holds = { flapping: present.flapping(entry), silenced: present.silenced(entry) };
      all.total += 1;
      all.states[state] = (all.states[state] ?? 0) + 1;
      all.flapping += Number(holds.flapping);
      all.silenced += Number(holds.silenced);
      const isMatch =
        (among?.has(entry.id) ?? true) &&
        (group === undefined || entry.group === group) &&
        (shown?.includes(state) ?? true) &&
        (is === undefined || holds[is]) &&
        hasWords(entry.searchText) &&
        (selector === undefined || isSelected(entry, selector));
      if (!isMatch) continue;
      byName.push(entry);
      byState.get(state)?.push(entry);
    }
  }
  return { byName, byState, all };
}

function countStates(byState: ByState): StateCounts {
  return Object.fromEntries(
    [...byState].flatMap(([state, { length }]) => (length > 0 ? [[state, length]] : [])),
  );
}

/** Within a group, the worst come first. */
function sortByGroup(byState: ByState) {
  const byGroup = new Map<string | null, Map<ShownState, readonly Entry[]>>();
  for (const [state, entries] of byState) {
    for (const [group, own] of Map.groupBy(entries, (entry) => entry.group))
      byGroup.set(group, (byGroup.get(group) ?? new Map<ShownState, Entry[]>()).set(state, own));
  }
  const sorted = [...byGroup].sort(([a], [b]) => compareGroups(a, b));
  return {
    entries: sorted.flatMap(([, own]) => [...own.values()].flat()),
    groups: sorted.map(([name, own]) => ({ name, states: countStates(own) })),
  };
}

/** Equal figures keep their order, and monitors without one come last in both directions. */
function sortByFigure(entries: readonly Entry[], lookUp: FigureLookup, sign: 1 | -1): Entry[] {
  return entries
    .map((entry) => ({ entry, key: sign * (lookUp(entry.id) ?? sign * Infinity) }))
    .sort((a, b) => compare(a.key, b.key))
    .map(({ entry }) => entry);
}
