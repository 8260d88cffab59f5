/** Finds monitors for pickers and the palette. The server searches, so a large network is never loaded whole. */
import { route } from '@trustmonitor/client';
import type { MonitorUptime, Selector } from '@trustmonitor/protocol';
import { MAX_SEARCH_CHARS } from '../model/list-query.ts';
import { LIST_REFRESH } from './overview.ts';
import { useLastSeen, useResource } from './resource.ts';

const FIRST_MONITORS = 200;
const MAX_FOUND = 50;
/** What a selector can name. */
const MAX_NAMED = 64;
const NONE: readonly MonitorUptime[] = [];

/** The first monitors, which are all of a small network, and the names of all groups. */
export function useFirstMonitors() {
  const path = route('/v1/uptime', { sort: 'group', limit: FIRST_MONITORS, totals: true });
  const { data } = useResource(path, LIST_REFRESH);
  return {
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

export function useNamedMonitors(ids: readonly string[]): readonly MonitorUptime[] {
  const monitors = [...new Set(ids)].slice(0, MAX_NAMED);
  return useSelected(monitors.length === 0 ? null : { monitors }, MAX_NAMED)?.data ?? NONE;
}

/** Looks up the names of these. A pattern, and the id of a deleted monitor, stay as they are. */
export function useNamesOf(ids: readonly string[]): (id: string) => string {
  const named = useNamedMonitors(ids.filter((id) => !id.includes('*')));
  return (id) => named.find(({ monitor }) => monitor === id)?.name ?? id;
}

/** Each monitor once. */
export const joinMonitors = (...lists: (readonly MonitorUptime[])[]): MonitorUptime[] => [
  ...new Map(lists.flat().map((one) => [one.monitor, one])).values(),
];
