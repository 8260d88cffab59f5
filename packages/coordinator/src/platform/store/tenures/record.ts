/** Begins and ends tenures as monitors are written and deleted. */
import { isEndedKey, listClientsOf, selectClients } from '../clients.ts';
import type { Queryable } from '../database.ts';
import { SELECTABLE, type TeamMonitor } from '../selectable-table.ts';
import { epochMs } from '../sql-time.ts';
import { joinGroups } from './groups-table.ts';
import { settleGroups } from './settle-groups.ts';
import { beginTenure, selectTenures, upsertTenures, type TenureRow } from './tenures-table.ts';
import { undoMove } from './undo.ts';

interface Revised extends TeamMonitor {
  readonly revision: number;
  readonly atMs: number;
  /** As of the revision before. Null for the first. */
  readonly before: Pick<TeamMonitor, 'name' | 'group' | 'labels'> | null;
}

/** Those without a present tenure, or whose group or labels have changed. */
async function selectRevised(db: Queryable, ids: readonly string[]): Promise<Revised[]> {
  const { rows } = await db.query<Revised>(
    `select ${SELECTABLE}, m.revision, ${epochMs('r.created_at')} as "atMs",
            case when old.revision is not null then jsonb_build_object(
              'name', old.definition -> 'name', 'group', old.definition -> 'group',
              'labels', coalesce(old.definition -> 'labels', '{}')) end as before
       from monitor m
       join monitor_revision r on r.monitor = m.id and r.revision = m.revision
       left join monitor_revision old on old.monitor = m.id and old.revision = m.revision - 1
      where m.id = any($1::text[])
        and ((r.definition -> 'group', r.definition -> 'labels') is distinct from (old.definition -> 'group', old.definition -> 'labels')
             or not exists (select from tenure where monitor = m.id and ended_at is null))`,
    [ids],
  );
  return rows;
}

/** Call it after these monitors have got a new revision, and before they get their new teams. */
export async function recordRevisions(tx: Queryable, ids: readonly string[]): Promise<void> {
  const revised = await selectRevised(tx, ids);
  if (revised.length === 0) return;
  const known = revised.flatMap(({ id, before }) => (before === null ? [] : id));
  const earlier = known.length === 0 ? [] : await selectTenures(tx, known);
  const byMonitor = Map.groupBy(earlier, ({ id }) => id);
  const clients = earlier.length === 0 ? [] : await selectClients(tx);
  const findGroupId = await joinGroups(
    tx,
    revised.map(({ id, group }) => ({ group, origin: byMonitor.get(id)?.at(-1)?.groupId ?? null })),
  );
  const rows: TenureRow[] = [];
  for (const is of revised) {
    const [{ id, revision, atMs }, own] = [is, byMonitor.get(is.id) ?? []];
    const [groupId, last] = [findGroupId(is.group), own.at(-1)];
    if (last?.endedAtMs === null) {
      const was = { ...is, ...is.before };
      const had = listClientsOf(clients, was);
      const kept = listClientsOf(clients, is);
      const losers = had.filter((key) => !kept.includes(key));
      const isRelabelled = Object.entries(was.labels).some(
        ([label, value]) => is.labels[label] !== value,
      );
      // A client that was deleted cannot say by which label it had the monitor.
      const isLost = isRelabelled && (losers.length > 0 || last.clients.some(isEndedKey));
      if (groupId === last.groupId && !isLost) continue;
      const reopened = await undoMove(tx, own, { ...is, groupId, clients: kept });
      if (reopened !== null) {
        rows.push(reopened);
        continue;
      }
      const end = { lastRevision: revision - 1, endedAtMs: atMs, formerTeams: is.teams };
      rows.push({ ...last, ...end, clients: [...last.clients, ...had] });
    }
    rows.push(beginTenure({ id, revision, groupId, beganAtMs: last === undefined ? null : atMs }));
  }
  await upsertTenures(tx, rows);
  if (rows.length > 0 && earlier.length > 0) await settleGroups(tx);
}

export interface Deletion {
  readonly id: string;
  readonly revision: number;
  readonly atMs: number;
}

export async function recordDeletions(tx: Queryable, all: readonly Deletion[]): Promise<void> {
  if (all.length === 0) return;
  const deletions = new Map(all.map((one) => [one.id, one]));
  const [tenures, clients] = [
    await selectTenures(tx, [...deletions.keys()]),
    await selectClients(tx),
  ];
  const rows = tenures.flatMap((one) => {
    const deletion = deletions.get(one.id);
    if (deletion === undefined || one.endedAtMs !== null) return [];
    const end = { lastRevision: deletion.revision, endedAtMs: deletion.atMs };
    return { ...one, ...end, clients: [...one.clients, ...listClientsOf(clients, one)] };
  });
  await upsertTenures(tx, rows);
  await settleGroups(tx);
}
