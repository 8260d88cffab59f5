/** Finds monitors for pickers and the palette. The server searches, so a large network is never loaded whole. */
import { route } from '@trustmonitor/client';
import type { MonitorUptime, Selector } from '@trustmonitor/protocol';
import { MAX_SEARCH_CHARS } from '../model/list-query.ts';
import { selectorBatches } from '../model/selector.ts';
import { get } from './client.ts';
import { LIST_REFRESH } from './overview.ts';
import { useLastSeen, useRead, useResource } from './resource.ts';

const FIRST_MONITORS = 200;
const MAX_FOUND = 50;
/** Of each selector. */
const MAX_MATCHING = 500;
const NONE: readonly MonitorUptime[] = [];

/** The first monitors, which are all of a small network, and the names of all groups. */
export function useFirstMonitors() {
  const path = route('/v1/uptime', { sort: 'group', limit: FIRST_MONITORS, totals: true });
  const read = useResource(path, LIST_REFRESH);
  const { data } = read;
  return {
    read,
    monitors: data?.data ?? NONE,
    groups: data?.totals?.groups?.flatMap(({ name }) => name ?? []) ?? [],
    hasMore: data !== null && data.total > data.data.length,
  };
}

/** Those that have all words of `text`. Null while they load, and empty without a text. */
export function useFound(text: string): readonly MonitorUptime[] | null {
  const search = text.trim().slice(0, MAX_SEARCH_CHARS);
  const path = route('/v1/uptime', { search, sort: 'name', limit: MAX_FOUND });
  const { data } = useResource(search === '' ? null : path);
  return search === '' ? NONE : (data?.data ?? null);
}

/** The first `limit` monitors of a selector, and their `total`. The last answer stays while the next loads. */
export function useSelected(selector: Selector | null, limit: number) {
  const path = route('/v1/uptime', { selector: JSON.stringify(selector), limit });
  const read = useResource(selector && path);
  const last = useLastSeen(read);
  return selector === null || read.error !== null ? null : last;
}

/** The monitors of any of these selectors. The last answer stays while the next loads, and is not complete. */
export function useMatching(selectors: readonly Selector[]) {
  const asked = [...new Set(selectors.map((one) => JSON.stringify(one)))];
  const read = useRead(asked.length === 0 ? null : `matching ${asked.join()}`, async (signal) => {
    const paths = asked.map((selector) => route('/v1/uptime', { selector, limit: MAX_MATCHING }));
    const pages = await Promise.all(paths.map((path) => get(path, signal)));
    return {
      monitors: joinMonitors(...pages.map(({ data }) => data)),
      isCut: pages.some(({ data, total }) => total > data.length),
    };
  });
  const last = useLastSeen(read);
  const { monitors = NONE, isCut = false } = (asked.length > 0 ? last : null) ?? {};
  const isLoaded = asked.length === 0 || read.data !== null;
  return { monitors, isCut, isComplete: isLoaded && !isCut, error: read.error };
}

export function useNamedMonitors(ids: readonly string[]): readonly MonitorUptime[] {
  return useMatching(selectorBatches([...new Set(ids)]).map((monitors) => ({ monitors }))).monitors;
}

/** Looks up the names of these. A pattern, and the id of a deleted monitor, stay as they are. */
export function useNamesOf(ids: readonly string[]): (id: string) => string {
  const named = useNamedMonitors(ids.filter((id) => !id.includes('*')));
  const names = new Map(named.map(({ monitor, name }) => [monitor, name]));
  return (id) => names.get(id) ?? id;
}

/** Each monitor once. */
export const joinMonitors = (...lists: (readonly MonitorUptime[])[]): MonitorUptime[] => [
  ...new Map(lists.flat().map((one) => [one.monitor, one])).values(),
];
