/** What a client's, a group's or an SLA's report covers: each monitor, for the time that it was theirs. */
import type { Span } from '@trustmonitor/evidence';
import { listWantedTraits } from '@trustmonitor/protocol';
import type { Queryable } from '../database.ts';
import { selectOutlets, type Outlet, type OutletKey } from '../outlets-table.ts';
import {
  selectClientTenures,
  selectGroupTenures,
  selectTenuresWith,
  type StoredTenure,
} from './tenures-table.ts';
import { Tenures, type Tenure } from './tenures.ts';

/** The subject of one signed report. A monitor that left and came back has two. */
export interface Part {
  readonly monitor: string;
  readonly period: Span;
}

/** With what its client called the monitor. */
type NamedPart = Part & Pick<StoredTenure, 'name' | 'createdAtMs'>;

/** By monitor, and then by time. */
function cutParts(tenures: readonly StoredTenure[], period: Span): NamedPart[] {
  const parts: NamedPart[] = [];
  let previous: StoredTenure | undefined;
  for (const one of tenures) {
    const { id: monitor, name, createdAtMs } = one;
    // The millisecond of a move has both revisions, so it is in neither part.
    const fromMs = Math.max(period.fromMs, (one.beganAtMs ?? -Infinity) + 1);
    const toMs = Math.min(period.toMs, one.endedAtMs ?? Infinity);
    const follows = previous?.id === monitor && previous.lastRevision === one.revision - 1;
    if (toMs < fromMs || (!follows && toMs <= Math.max(fromMs, createdAtMs))) continue;
    const start = follows ? parts.pop()?.period : undefined;
    parts.push({ monitor, name, createdAtMs, period: { fromMs: start?.fromMs ?? fromMs, toMs } });
    previous = one;
  }
  return parts;
}

/** Those that had no monitor yet get the ones that were created for them since, of which nothing was measured. */
function cutOrForesee(tenures: readonly StoredTenure[], period: Span): NamedPart[] {
  const parts = cutParts(tenures, period);
  if (parts.length > 0) return parts;
  return tenures
    .filter(({ beganAtMs, endedAtMs }) => beganAtMs === null && endedAtMs === null)
    .map(({ id, name, createdAtMs }) => ({ monitor: id, name, createdAtMs, period }));
}

export const selectGroupParts = async (db: Queryable, groupId: string, period: Span) =>
  cutOrForesee(await selectGroupTenures(db, groupId), period);

export const selectClientParts = async (db: Queryable, client: string, period: Span) =>
  cutOrForesee(await selectClientTenures(db, client), period);

/** The tenures that the outlet covers as it is given, by monitor and then by time. */
export async function selectOutletTenures(db: Queryable, outlet: Outlet): Promise<Tenure[]> {
  const found = await selectTenuresWith(db, listWantedTraits(outlet.selectors), outlet.key);
  const ids = [...new Set(found.map(({ id }) => id))];
  const tenures = await Tenures.read(db, ids, [outlet]);
  return ids.flatMap((id) => tenures.list(id)).filter((one) => one.outlets.includes(outlet.key));
}

export async function selectOutletParts(db: Queryable, key: OutletKey, period: Span) {
  const [outlet] = await selectOutlets(db, key);
  return outlet === undefined ? [] : cutParts(await selectOutletTenures(db, outlet), period);
}
