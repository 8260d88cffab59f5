/**
 * A signed report holds the whole of each outage and maintenance that it touches. So where one lasted through a move, the
 * next client's report of that monitor begins when it has ended.
 */
import { MAX_MAINTENANCE, MAX_REPORTED, uuid7Time } from '@trustmonitor/protocol';
import { selectOccurrencesWithin } from '../../history/maintenance/occurrences-table.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { selectIncident } from '../../platform/store/incidents.ts';
import { Tenures, isGuarded, type Part } from '../../platform/store/tenures/index.ts';
import { selectIncidentsWithin } from './reports-table.ts';

/** From the move to the end of what the monitor brought along, which is Infinity while it lasts. Null if that is nothing. */
export async function findInherited(db: Queryable, tenures: Tenures, { monitor, period }: Part) {
  const reader = { asOfMs: period.toMs - 1, fromMs: period.fromMs };
  const foreign = tenures.listForeign(reader, monitor, { fromMs: 0, toMs: reader.asOfMs });
  const fromMs = foreign.at(-1)?.toMs;
  const concerned = [...foreign, tenures.at(monitor, reader.asOfMs)];
  // Between pages alone, nothing is withheld.
  if (fromMs === undefined || !concerned.some((one) => one && isGuarded(one))) return null;
  const move = { fromMs, toMs: fromMs + 1 };
  const ends = (
    await selectOccurrencesWithin(
      db,
      monitor,
      { fromMs: fromMs + 1, toMs: fromMs + 2 },
      MAX_MAINTENANCE,
    )
  )
    .filter(({ id }) => uuid7Time(id) < fromMs)
    .map(({ endsAtMs }) => endsAtMs);
  for (const { id } of await selectIncidentsWithin(db, monitor, move, MAX_REPORTED)) {
    const resolvedAtMs = (await selectIncident(db, id))?.resolvedAtMs ?? Infinity;
    // The stored time may have a fraction of a millisecond.
    ends.push(resolvedAtMs + 1);
  }
  return ends.length === 0 ? null : { fromMs, toMs: Math.max(...ends) };
}

/** A part of which nothing would be left stays as it is, and documents leave it out. */
export async function beginAfterInherited<T extends Part>(
  db: Queryable,
  parts: readonly T[],
): Promise<T[]> {
  const tenures = await Tenures.readMoved(
    db,
    parts.map(({ monitor }) => monitor),
  );
  const cut: T[] = [];
  for (const part of parts) {
    const fromMs = (await findInherited(db, tenures, part))?.toMs ?? -Infinity;
    const isWithin = fromMs > part.period.fromMs && fromMs < part.period.toMs;
    cut.push(isWithin ? { ...part, period: { ...part.period, fromMs } } : part);
  }
  return cut;
}
