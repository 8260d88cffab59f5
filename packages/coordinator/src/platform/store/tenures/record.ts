/** Begins and ends tenures as monitors are written and deleted. */
import { isSelected, listWantedTraits, type Client } from '@trustmonitor/protocol';
import type { Queryable } from '../database.ts';
import { listOutletsOf, selectOutlets, type Outlet } from '../outlets-table.ts';
import { SELECTABLE, type TeamMonitor } from '../selectable-table.ts';
import { epochMs } from '../sql-time.ts';
import { endEmptyGroups, joinGroups, selectGroupId } from './groups-table.ts';
import {
  beginTenure,
  selectTenures,
  selectTenuresWith,
  updateTenureClients,
  upsertTenures,
  type TenureRow,
} from './tenures-table.ts';
import { Tenures } from './tenures.ts';

interface Revised extends TeamMonitor {
  readonly client: string | null;
  readonly revision: number;
  readonly atMs: number;
  /** As of the revision before. Null for the first. */
  readonly before: Pick<TeamMonitor, 'name' | 'group' | 'labels'> | null;
}

/** Those without a present tenure, or whose client, group or labels have changed. */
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
             or not exists (select from tenure where monitor = m.id and ended_at is null and client is not distinct from m.client))`,
    [ids],
  );
  return rows;
}

const hadNoClient = (own: readonly TenureRow[]): boolean =>
  own.every(({ client }) => client === null);

/** The rows to write. `stored` are the monitor's tenures, oldest first. */
function revise(
  is: Revised,
  groupId: string | null,
  stored: readonly TenureRow[],
  outlets: readonly Outlet[],
): TenureRow[] {
  const { id, revision, atMs, client } = is;
  const own = hadNoClient(stored) ? stored.map((one) => ({ ...one, client })) : stored;
  const [past, last] = [own.slice(0, -1), own.at(-1)];
  const next = beginTenure({ id, revision, groupId, client, beganAtMs: last ? atMs : null });
  if (last?.endedAtMs !== null) return [...own, next];
  const was = { ...is, ...is.before, client: stored.at(-1)?.client ?? null };
  const [had, has] = [listOutletsOf(outlets, was), listOutletsOf(outlets, is)];
  const isKept = had.every((key) => has.includes(key));
  const isRelabelled = Object.entries(was.labels).some(
    ([name, value]) => is.labels[name] !== value,
  );
  const isFirstGroup = past.length === 0 && last.groupId === null;
  const goesOn = groupId === last.groupId ? isKept || !isRelabelled : isKept && isFirstGroup;
  if (goesOn && client === last.client) return [...past, { ...last, groupId }];
  const end = { lastRevision: revision - 1, endedAtMs: atMs, formerTeams: is.teams };
  return [...past, { ...last, ...end, outlets: [...last.outlets, ...had] }, next];
}

/** Call it after these monitors have got a new revision and their clients, and before they get their new teams. */
export async function recordRevisions(tx: Queryable, ids: readonly string[]): Promise<void> {
  const revised = await selectRevised(tx, ids);
  if (revised.length === 0) return;
  const known = revised.flatMap(({ id, before }) => (before === null ? [] : id));
  const earlier = known.length === 0 ? [] : await selectTenures(tx, known);
  const byMonitor = Map.groupBy(earlier, ({ id }) => id);
  const outlets = earlier.length === 0 ? [] : await selectOutlets(tx);
  const findGroupId = await joinGroups(tx, revised);
  await upsertTenures(
    tx,
    revised.flatMap((is) => revise(is, findGroupId(is.group), byMonitor.get(is.id) ?? [], outlets)),
  );
  if (earlier.length > 0) await endEmptyGroups(tx);
}

/** The tenures that these stored monitors would have if they were written so. It writes nothing. */
export async function foreseeRevisions(
  db: Queryable,
  edited: readonly TeamMonitor[],
): Promise<Tenures> {
  const ids = edited.map(({ id }) => id);
  const byMonitor = Map.groupBy(await selectTenures(db, ids), ({ id }) => id);
  const outlets = await selectOutlets(db);
  const groupIds = new Map<string | null, string>();
  for (const name of new Set(edited.flatMap(({ group }) => group ?? [])))
    groupIds.set(name, (await selectGroupId(db, name)) ?? name);
  const all = edited.flatMap((monitor) => {
    const stored = byMonitor.get(monitor.id) ?? [];
    const before = stored.at(-1);
    if (before === undefined) return [];
    const next = { revision: before.revision + 1, atMs: Number.MAX_SAFE_INTEGER, before };
    const is = { ...monitor, client: monitor.client ?? null, ...next };
    const rows = revise(is, groupIds.get(is.group) ?? null, stored, outlets);
    const { name, group, labels, teams } = monitor;
    return rows.map((row) =>
      row.endedAtMs === null
        ? { ...before, ...row, name, group, labels, teams }
        : { ...before, ...row, isHandedOn: true },
    );
  });
  return new Tenures(all, outlets);
}

/** Gives the client the tenures that its selector matches and that have no client, and the past of those who never had one. */
export async function takeUnowned(tx: Queryable, { id: client, selector }: Client): Promise<void> {
  if (selector === undefined) return;
  const found = await selectTenuresWith(tx, listWantedTraits([selector]), null);
  const isTaken = (one: (typeof found)[number]) => one.client === null && isSelected(one, selector);
  const all = await selectTenures(tx, [...new Set(found.filter(isTaken).map(({ id }) => id))]);
  const taken = [...Map.groupBy(all, ({ id }) => id).values()].flatMap((own) =>
    hadNoClient(own) ? own.slice(0, own.findLastIndex(isTaken) + 1) : own.filter(isTaken),
  );
  await updateTenureClients(
    tx,
    taken.map((one) => ({ ...one, client })),
  );
}

export interface Deletion {
  readonly id: string;
  readonly revision: number;
  readonly atMs: number;
}

export async function recordDeletions(tx: Queryable, all: readonly Deletion[]): Promise<void> {
  if (all.length === 0) return;
  const deletions = new Map(all.map((one) => [one.id, one]));
  const [tenures, outlets] = [
    await selectTenures(tx, [...deletions.keys()]),
    await selectOutlets(tx),
  ];
  const rows = tenures.flatMap((one) => {
    const deletion = deletions.get(one.id);
    if (deletion === undefined || one.endedAtMs !== null) return [];
    const end = { lastRevision: deletion.revision, endedAtMs: deletion.atMs };
    return { ...one, ...end, outlets: [...one.outlets, ...listOutletsOf(outlets, one)] };
  });
  await upsertTenures(tx, rows);
  await endEmptyGroups(tx);
}
