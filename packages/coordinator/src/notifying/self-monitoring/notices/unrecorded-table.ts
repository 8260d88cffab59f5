/** Outages that were notified before they could be recorded. */
import { isFiring } from '@trustmonitor/alerting/routing';
import { selectCarried } from '../../../messages/carried-table.ts';
import { ALERT } from '../../../platform/store/alert-state.ts';
import type { Queryable } from '../../../platform/store/database.ts';
import { selectLastRounds } from '../../../platform/store/rounds/index.ts';
import { keyOf, type FiringNotice } from './notices.ts';

/**
 * Those of the `open` notices whose outage may last: only a later round in which the monitor is not
 * down ends one, and only without an open incident. A recovery must not mean that we can write again.
 * If its key at a pager has passed to a member of its group that still waits for its incident, that member's outage counts too.
 */
export async function findLastingOutages(
  db: Queryable,
  open: readonly FiringNotice[],
): Promise<FiringNotice[]> {
  const outages = open.filter(({ topic }) => topic === 'outage.unrecorded');
  if (outages.length === 0) return [];
  const heirs = await selectHeirs(db);
  const listMonitors = (one: FiringNotice) => [one.subject, ...(heirs.get(keyOf(one)) ?? [])];
  const { rows } = await db.query<{ id: string; hasIncident: boolean }>(
    `select m.id, exists (select from incident where monitor = m.id and resolved_at is null) as "hasIncident"
       from monitor m join monitor_revision r on r.monitor = m.id and r.revision = m.revision
      where m.id = any ($1) and m.deleted_at is null and (r.definition ->> 'enabled')::boolean`,
    [outages.flatMap(listMonitors)],
  );
  const watched = new Set(rows.map(({ id }) => id));
  const rounds = await selectLastRounds(
    db,
    rows.flatMap(({ id, hasIncident }) => (hasIncident ? [] : id)),
  );
  const well = rounds.filter(({ verdict }) => verdict !== 'down' && verdict !== 'unknown');
  const wellAtMs = new Map(well.map(({ monitor, openedAtMs }) => [monitor, openedAtMs]));
  return outages.filter((one) =>
    listMonitors(one).some((id) => watched.has(id) && (wellAtMs.get(id) ?? 0) <= one.sinceMs),
  );
}

/** By the keys that were passed on in memory: the monitors that have them, until the router has taken those up. */
async function selectHeirs(db: Queryable): Promise<Map<string, string[]>> {
  const heirs = new Map<string, string[]>();
  for (const { carried } of await selectCarried(db)) {
    const { monitor, state } = carried;
    for (const { knownAs } of state.receivers.filter(isFiring))
      if (knownAs !== undefined && monitor !== null)
        heirs.set(knownAs, [...(heirs.get(knownAs) ?? []), monitor]);
  }
  return heirs;
}

/** Whether an alert of the router goes on under the notice's key at this pager, and so will close it. */
export async function isTakenOver(
  db: Queryable,
  notice: FiringNotice,
  channel: string,
): Promise<boolean> {
  const { rows } = await db.query(
    `select from alert where ended_at is null and ${ALERT.isFiringUnder('$1::text', '$2::text')} limit 1`,
    [channel, keyOf(notice)],
  );
  return rows.length > 0;
}
