/** What a group's or an SLA's report covers: each monitor, for the time that it was theirs. */
import type { Span } from '@trustmonitor/evidence';
import { listWantedTraits } from '@trustmonitor/protocol';
import { selectClients, selects, type ClientKey } from '../clients.ts';
import type { Queryable } from '../database.ts';
import { selectClientTenures, selectGroupTenures, type StoredTenure } from './tenures-table.ts';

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

/** A group that had no monitor yet gets those that were created in it since, of which nothing was measured. */
export async function selectGroupParts(
  db: Queryable,
  groupId: string,
  period: Span,
): Promise<NamedPart[]> {
  const tenures = await selectGroupTenures(db, groupId);
  const parts = cutParts(tenures, period);
  if (parts.length > 0) return parts;
  return tenures
    .filter(({ beganAtMs, endedAtMs }) => beganAtMs === null && endedAtMs === null)
    .map(({ id, name, createdAtMs }) => ({ monitor: id, name, createdAtMs, period }));
}

export async function selectClientParts(db: Queryable, key: ClientKey, period: Span) {
  const [client] = await selectClients(db, key);
  const all = await selectClientTenures(db, key, listWantedTraits(client?.selectors ?? []));
  return cutParts(
    all.filter((one) =>
      one.endedAtMs === null ? selects(client, one) : one.clients.includes(key),
    ),
    period,
  );
}
