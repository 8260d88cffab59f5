/** The monitors that are selected in a list, also those whose rows are not loaded. */
import {
  joinSearchText,
  matchSearch,
  shownState,
  type MonitorUptime,
  type SilenceResource,
} from '@trustmonitor/protocol';
import { useMemo, useState } from 'react';
import { readRows, type Listed } from '../api/listing.ts';
import { silenceOf } from '../api/overview.ts';
import type { ListQuery, Slice } from '../model/list-query.ts';
import type { Period } from '../model/period.ts';
import { useAction } from '../parts/act.tsx';

type Test = (monitor: MonitorUptime) => boolean;

export function useSelection(listed: Listed, period: Period, silences: readonly SilenceResource[]) {
  const { query, rows, total } = listed;
  const [picked, setPicked] = useState<ReadonlyMap<string, MonitorUptime>>(new Map());
  const loading = useAction();
  // An action never reaches a monitor that the filters hide.
  const chosen = useMemo(() => {
    const loaded = new Map([...rows.values()].map((one) => [one.monitor, one]));
    if (loaded.size === total) return [...loaded.values()].filter((one) => picked.has(one.monitor));
    const isShown = matchQuery(query, silences);
    return [...picked].flatMap(([id, one]) => loaded.get(id) ?? (isShown(one) ? one : []));
  }, [picked, query, rows, total, silences]);
  const set = (some: readonly MonitorUptime[], isOn: boolean): void =>
    setPicked((before) => {
      const next = new Map(before);
      for (const one of some) {
        if (isOn) next.set(one.monitor, one);
        else next.delete(one.monitor);
      }
      return next;
    });
  /** Loads the slice first, unless its rows are there. */
  const setSlice = (slice: Slice, isOn: boolean, test: Test = () => true): void => {
    const isInside = (at: number): boolean => at >= slice.offset && at < slice.offset + slice.limit;
    const loaded = [...rows].flatMap(([at, one]) => (isInside(at) ? one : []));
    if (loaded.length === slice.limit) set(loaded.filter(test), isOn);
    else loading.run(async () => set((await readRows(query, period, slice)).filter(test), isOn));
  };
  return {
    chosen,
    has: (id: string): boolean => picked.has(id),
    set,
    setSlice,
    clear: () => setPicked(new Map()),
    error: loading.error,
  };
}

/** As the server filters. */
function matchQuery(
  { text, states, group, hold }: ListQuery,
  silences: readonly SilenceResource[],
): Test {
  const hasWords = matchSearch(text);
  return (one) =>
    (states.length === 0 || states.includes(shownState(one))) &&
    (group === null || (one.group ?? '') === group) &&
    (hold === null || (hold === 'flapping' ? one.flapping : silenceOf(one, silences)) !== null) &&
    (text === '' || hasWords(joinSearchText(one)));
}
