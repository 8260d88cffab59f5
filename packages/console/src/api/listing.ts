/** A list of monitors of which only the rows on the screen are loaded. The server searches, sorts and counts. */
import { route } from '@trustmonitor/client';
import type { ListTotals, MonitorUptime } from '@trustmonitor/protocol';
import { useCallback, useState } from 'react';
import { FIRST_PAGE, toParameters, type ListQuery, type Slice } from '../model/list-query.ts';
import { periodKey, periodQuery, type Period } from '../model/period.ts';
import { serverNow } from '../model/server-time.ts';
import { get } from './client.ts';
import { LIST_REFRESH } from './overview.ts';
import { useLastSeen, useRead, type Resource } from './resource.ts';

export interface Listed {
  /** What it answers. The page may have moved on to another. */
  readonly query: ListQuery;
  /** How many monitors match. */
  readonly total: number;
  readonly totals: ListTotals;
  /** The loaded rows, by their offset in the list. */
  readonly rows: ReadonlyMap<number, MonitorUptime>;
}

export interface Listing extends Resource<Listed> {
  readonly period: Period;
  /** Loads these rows instead of the present ones. */
  readonly show: (slices: readonly Slice[]) => void;
}

/** In a large network some monitor changes all the time, so its events are gathered for longer: 4 s for 200,000. */
const SETTLE_MS_PER_MONITOR = 0.02;

export function useListing(query: ListQuery, period: Period, first = FIRST_PAGE): Listing {
  const [slices, setSlices] = useState(first);
  const [settleMs, setSettleMs] = useState(0);
  const read = useRead(
    `listing ${JSON.stringify([query, slices])}${periodKey(period)}`,
    async (signal) => {
      const listed = await readListed(query, period, slices, signal);
      setSettleMs(listed.totals.all.total * SETTLE_MS_PER_MONITOR);
      return listed;
    },
    { ...LIST_REFRESH, settleMs },
  );
  const show = useCallback((next: readonly Slice[]) => {
    setSlices((before) => (JSON.stringify(before) === JSON.stringify(next) ? before : next));
  }, []);
  return { ...read, data: useLastSeen(read), period, show };
}

async function readListed(
  query: ListQuery,
  period: Period,
  slices: readonly Slice[],
  signal: AbortSignal,
): Promise<Listed> {
  const asked = { ...toParameters(query), ...periodQuery(period, serverNow()) };
  const pages = await Promise.all(
    slices.map((slice, i) =>
      get(route('/v1/uptime', { ...asked, ...slice, totals: i === 0 }), signal),
    ),
  );
  const { total = 0, totals } = pages[0] ?? {};
  if (totals === undefined)
    throw new Error('The server did not count the monitors. Reload the page.');
  // A monitor that moves between two requests could be on both pages.
  const places = new Map<string, [number, MonitorUptime]>();
  for (const [i, { offset }] of slices.entries()) {
    for (const [n, row] of pages[i]?.data.entries() ?? [])
      places.set(row.monitor, [offset + n, row]);
  }
  return { query, total, totals, rows: new Map(places.values()) };
}

/** All that match, or a slice of them, for an action that needs more rows than are loaded. */
export async function readRows(
  query: ListQuery,
  period: Period,
  slice?: Slice,
): Promise<readonly MonitorUptime[]> {
  const asked = { ...toParameters(query), ...periodQuery(period, serverNow()), ...slice };
  return (await get(route('/v1/uptime', asked))).data;
}
