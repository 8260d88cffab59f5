/**
 * Gives tenures and audiences to what a release without them wrote.
 * Each client keeps exactly the past that the earlier release shows it, so a monitor has
 * changed hands only where that release noted a move.
 */
import { lock } from '../advisory-locks.ts';
import type { Database, Queryable } from '../database.ts';
import {
  listNamedGroups,
  listOutletsOf,
  selectOutlets,
  type Outlet,
  type OutletKey,
} from '../outlets-table.ts';
import { SELECTABLE, type TeamMonitor } from '../selectable-table.ts';
import { epochMs } from '../sql-time.ts';
import { recordAudiences } from './audiences.ts';
import { endEmptyGroups, insertEndedGroup, joinGroups } from './groups-table.ts';
import { beginTenure, selectTenures, upsertTenures, type TenureRow } from './tenures-table.ts';

interface NotedMove {
  readonly revision: number;
  readonly atMs: number;
  /** The name of the group that the monitor had before. */
  readonly group: string | null;
  readonly clients: readonly OutletKey[];
  readonly losers: readonly OutletKey[];
}

interface Unrecorded extends TeamMonitor {
  readonly revision: number;
  readonly atMs: number;
  readonly deletedAtMs: number | null;
  /** Since its latest tenure began, oldest first. */
  readonly moves: readonly NotedMove[];
  /** The pages that have shown something of it, and until when. */
  readonly shown: readonly { readonly key: OutletKey; readonly untilMs: number }[];
}

async function selectUnrecorded(db: Queryable): Promise<Unrecorded[]> {
  const { rows } = await db.query<Unrecorded>(
    `with latest as (select distinct on (monitor) * from tenure order by monitor, revision desc),
     shown as (select monitor, json_agg(json_build_object('key', 'status_page/' || page, 'untilMs', ${epochMs('shown_until')})) as pages
                 from published_monitor group by monitor),
     moved as (
       select v.monitor, json_agg(json_build_object(
                'revision', v.revision, 'atMs', ${epochMs('later.created_at')}, 'group', old.definition -> 'group',
                'clients', v.clients, 'losers', v.losers) order by v.revision) as moves
         from monitor_move v
         join monitor_revision later using (monitor, revision)
         join monitor_revision old on old.monitor = v.monitor and old.revision = v.revision - 1
         left join latest t on t.monitor = v.monitor
        where v.revision > coalesce(t.last_revision + 1, t.revision, 0) group by v.monitor)
     select ${SELECTABLE}, m.revision, ${epochMs('r.created_at')} as "atMs", ${epochMs('m.deleted_at')} as "deletedAtMs",
            coalesce(moved.moves, '[]') as moves, coalesce(shown.pages, '[]') as shown
       from monitor m
       join monitor_revision r on r.monitor = m.id and r.revision = m.revision
       left join latest t on t.monitor = m.id
       left join monitor_group g on g.id = t.group_id
       left join moved on moved.monitor = m.id
       left join shown on shown.monitor = m.id
      where t.monitor is null or moved.moves is not null or t.last_revision < m.revision
         or t.ended_at is null and (m.deleted_at is not null or g.name is distinct from r.definition ->> 'group')`,
  );
  return rows;
}

interface Today {
  readonly outlets: readonly Outlet[];
  readonly findGroupId: (name: string | null) => string | null;
  /** The key, or if its outlet is gone, one that no later outlet has. */
  readonly keep: (key: OutletKey) => OutletKey;
}

/** Today's group of that name is the one that the monitor left only if an outlet of both shows it. */
async function findLeftGroup(tx: Queryable, move: NotedMove, is: Unrecorded, today: Today) {
  const { group } = move;
  if (group === null) return null;
  const isSame =
    group === is.group ||
    today.outlets.some(
      (one) => move.losers.includes(one.key) && listNamedGroups(one).includes(group),
    );
  return isSame ? today.findGroupId(group) : insertEndedGroup(tx, group);
}

async function adoptMonitor(
  tx: Queryable,
  is: Unrecorded,
  latest: TenureRow | undefined,
  today: Today,
): Promise<TenureRow[]> {
  const { id, deletedAtMs } = is;
  const selecting = listOutletsOf(today.outlets, is);
  const begin = (revision: number, beganAtMs: number | null) =>
    beginTenure({ id, revision, beganAtMs, groupId: null, client: null });
  let open = latest ?? begin(1, null);
  if (open.lastRevision !== null) open = begin(open.lastRevision + 1, is.moves[0]?.atMs ?? is.atMs);
  const rows: TenureRow[] = [];
  for (const move of is.moves) {
    const hasReturned = move.losers.every((key) => selecting.includes(key));
    const clients = [...move.clients.map(today.keep), ...(hasReturned ? selecting : [])];
    rows.push({
      ...open,
      groupId: open.groupId ?? (await findLeftGroup(tx, move, is, today)),
      lastRevision: move.revision - 1,
      endedAtMs: move.atMs,
      outlets: [...open.outlets, ...clients],
    });
    open = begin(move.revision, move.atMs);
  }
  const shown = is.shown.filter(({ untilMs }) => untilMs > (open.beganAtMs ?? 0));
  const dropped = shown.map(({ key }) => key).filter((key) => !selecting.includes(key));
  const end = {
    lastRevision: is.revision,
    endedAtMs: deletedAtMs,
    outlets: [...open.outlets, ...selecting],
  };
  return [
    ...rows,
    {
      ...open,
      groupId: today.findGroupId(is.group),
      dropped: [...open.dropped, ...dropped],
      ...(deletedAtMs !== null && end),
    },
  ];
}

async function adoptMonitors(tx: Queryable, monitors: readonly Unrecorded[]): Promise<void> {
  const outlets = await selectOutlets(tx);
  const today: Today = {
    outlets,
    findGroupId: await joinGroups(
      tx,
      monitors.flatMap((one) => [one, ...one.moves]),
    ),
    keep: (key) => (outlets.some((one) => one.key === key) ? key : `${key}/deleted`),
  };
  const stored = await selectTenures(
    tx,
    monitors.map(({ id }) => id),
  );
  const latest = new Map(stored.map((one) => [one.id, one]));
  const rows: TenureRow[] = [];
  for (const one of monitors)
    rows.push(...(await adoptMonitor(tx, one, latest.get(one.id), today)));
  await upsertTenures(tx, rows, null);
  await endEmptyGroups(tx);
}

/** Call it when monitors have their teams. */
export function adoptEarlierWrites(database: Database): Promise<void> {
  return database.transaction(async (tx) => {
    await lock(tx, 'migrations');
    const monitors = await selectUnrecorded(tx);
    if (monitors.length > 0) await adoptMonitors(tx, monitors);
    await recordAudiences(tx, null);
  });
}
