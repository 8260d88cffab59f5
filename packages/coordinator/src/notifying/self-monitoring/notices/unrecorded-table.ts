/** Outages that were notified before they could be recorded. */
import type { Queryable } from '../../../platform/store/database.ts';
import { selectLastRounds } from '../../../platform/store/rounds/index.ts';
import type { FiringNotice } from './notices.ts';

/**
 * Those of the `open` notices whose outage may last: only a later round in which the monitor is not
 * down ends one, and only without an open incident. A recovery must not mean that we can write again.
 */
export async function findLastingOutages(
  db: Queryable,
  open: readonly FiringNotice[],
): Promise<FiringNotice[]> {
  const outages = open.filter(({ topic }) => topic === 'outage.unrecorded');
  if (outages.length === 0) return [];
  const { rows } = await db.query<{ id: string; hasIncident: boolean }>(
    `select m.id, exists (select from incident where monitor = m.id and resolved_at is null) as "hasIncident"
       from monitor m join monitor_revision r on r.monitor = m.id and r.revision = m.revision
      where m.id = any ($1) and m.deleted_at is null and (r.definition ->> 'enabled')::boolean`,
    [outages.map(({ subject }) => subject)],
  );
  const watched = new Set(rows.map(({ id }) => id));
  const rounds = await selectLastRounds(
    db,
    rows.flatMap(({ id, hasIncident }) => (hasIncident ? [] : id)),
  );
  const well = rounds.filter(({ verdict }) => verdict !== 'down' && verdict !== 'unknown');
  const wellAtMs = new Map(well.map(({ monitor, openedAtMs }) => [monitor, openedAtMs]));
  return outages.filter(
    ({ subject, sinceMs }) => watched.has(subject) && (wellAtMs.get(subject) ?? 0) <= sinceMs,
  );
}
