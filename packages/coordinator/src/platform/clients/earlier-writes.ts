/**
 * Works out the clients of what a release without them wrote. No outlet gets to show more than it did: an ended tenure
 * becomes a client's only if that client was shown it.
 */
import { isSelected, type Client, type Selectable } from '@trustmonitor/protocol';
import { randomUUID } from 'node:crypto';
import { hasRows } from '../store/has-rows.ts';
import { lock } from '../store/advisory-locks.ts';
import {
  freeClientId,
  markClientRemoved,
  selectClients,
  upsertClient,
} from '../store/clients-table.ts';
import type { Database, Queryable } from '../store/database.ts';
import {
  isPageKey,
  selectOutlets,
  selects,
  updateOutletClients,
  type Outlet,
  type OutletKey,
} from '../store/outlets-table.ts';
import { selectSelectable } from '../store/selectable-table.ts';
import { epochMs } from '../store/sql-time.ts';
import { Tenures, nameTenure, updateTenureClients, type Tenure } from '../store/tenures/index.ts';
import { Assignment, type WrittenOutlet } from './assignment.ts';
import { ClientFinder, findRule } from './rules.ts';

/** Those releases kept a deleted outlet under its key with a suffix. */
const isDeletedKey = (key: string): boolean => key.split('/').length > 2;

async function selectUnassigned(db: Queryable) {
  const { rows } = await db.query<{
    outlets: { key: OutletKey; atMs: number | null }[];
    tenures: string[];
    abandoned: string[];
  }>(
    `select (select coalesce(json_agg(outlet), '[]') from (
               select 'status_page/' || id as key, ${epochMs('updated_at')} as "atMs" from status_page where is_assigned is null
               union all select 'sla/' || id, null from sla where id is not null and is_assigned is null
               union all select 'channel/' || id, ${epochMs('updated_at')} from limited_channel where is_assigned is null
             ) as outlet) as outlets,
            array(select monitor || '/' || revision from tenure where is_assigned is null) as tenures,
            array(select name from monitor_group g
                   where ended_at is null and array_to_string(former_clients, ' ') ~ '/[^ ]+/'
                     and exists (select from tenure where group_id = g.id and ended_at is null and is_assigned is null)) as abandoned`,
  );
  const { outlets = [], tenures = [], abandoned = [] } = rows[0] ?? {};
  return {
    writtenAtMs: new Map(outlets.map(({ key, atMs }) => [key, atMs])),
    names: new Set(tenures),
    abandoned,
  };
}

/** A list that was picked from one group is that group's, although some of its monitors have left since. */
function describeEarlier(
  { client: _none, ...outlet }: Outlet,
  then: readonly Selectable[],
): WrittenOutlet {
  const isPicked =
    !outlet.isListed && outlet.selectors.every(({ monitors }) => monitors !== undefined);
  const picked = isPicked ? then.filter((one) => selects({ ...outlet, client: null }, one)) : [];
  const rule = findRule(picked.map(({ group }) => (group === null ? {} : { groups: [group] })));
  const isPage = isPageKey(outlet.key);
  return { ...outlet, ...(isPage && rule && { selectors: [rule] }), where: '' };
}

/** Among the present clients. A page that shows the monitor today, and did not have this tenure, must not get it. */
function findEarlierClient(
  tenure: Tenure,
  present: Tenure,
  clients: readonly Client[],
  outlets: readonly Outlet[],
) {
  const had = (one: Outlet): boolean => [...tenure.outlets, ...tenure.dropped].includes(one.key);
  const owners = new Set(outlets.filter(had).flatMap(({ client }) => client ?? []));
  const isOwner = ({ id, selector }: Client): boolean => {
    const own = outlets.filter(({ client }) => client === id);
    if (
      own.some(
        (one) => isPageKey(one.key) && !had(one) && selects({ ...one, client: null }, present),
      )
    )
      return false;
    const isMatch = selector !== undefined && isSelected(tenure, selector);
    // A label, unlike a group, may have been another client's before.
    return isMatch
      ? selector.groups !== undefined || owners.has(id)
      : tenure.group === null && owners.has(id);
  };
  return clients.find(isOwner)?.id ?? null;
}

/** Returns what gives the ended client of a tenure that was shown to outlets that are deleted. */
function makeEndedClients(tx: Queryable) {
  const ids = new Map<string, string>();
  return async ({ groupId, outlets }: Tenure): Promise<string | null> => {
    const deleted = outlets.find(isDeletedKey);
    if (deleted === undefined || !outlets.every((key) => isDeletedKey(key) || isPageKey(key)))
      return null;
    const known = ids.get(groupId ?? deleted);
    if (known !== undefined) return known;
    const { rows } = await tx.query<{ name: string }>(
      'select name from monitor_group where id = $1',
      [groupId],
    );
    const id = randomUUID();
    await upsertClient(tx, { id, name: rows[0]?.name ?? deleted.split('/')[1] ?? id }, false);
    await markClientRemoved(tx, id);
    ids.set(groupId ?? deleted, id);
    return id;
  };
}

interface Earlier extends Awaited<ReturnType<typeof selectUnassigned>> {
  readonly stored: readonly Outlet[];
  readonly monitors: readonly Selectable[];
  readonly tenures: Tenures;
  readonly known: readonly Client[];
}

/** Treats each outlet without a client as if it were written now. */
function assignPresent({
  writtenAtMs,
  names,
  abandoned,
  stored,
  monitors,
  tenures,
  known,
}: Earlier): Assignment {
  const finder = new ClientFinder(known);
  const isUnassigned = (one: Tenure | undefined) => one !== undefined && names.has(nameTenure(one));
  const listThen = (atMs: number | null | undefined): Selectable[] =>
    monitors.map((one) => ({ ...one, group: tenures.at(one.id, atMs ?? Infinity)?.group ?? null }));
  // The monitors of a client whose outlets were deleted stayed apart from those of others.
  const unread = abandoned.filter((name) =>
    monitors.every((one) => one.group !== name || stored.every((outlet) => !selects(outlet, one))),
  );
  return new Assignment(
    {
      clients: known,
      monitors: monitors.map((one) => {
        const present = tenures.at(one.id, Infinity);
        return {
          ...one,
          client: (isUnassigned(present) ? finder.listMatching(one)[0] : present?.client) ?? null,
        };
      }),
      outlets: stored.filter(({ key }) => !writtenAtMs.has(key)),
      formerClients: new Map(),
    },
    {
      isFile: false,
      clients: [],
      monitors: [],
      outlets: [
        ...stored.flatMap((one) =>
          writtenAtMs.has(one.key)
            ? describeEarlier(
                one,
                findRule(one.selectors) ? [] : listThen(writtenAtMs.get(one.key)),
              )
            : [],
        ),
        ...unread.map((name): WrittenOutlet => ({
          key: `sla/${name}/deleted`,
          selectors: [{ groups: [name] }],
          claim: null,
          isListed: false,
          where: '',
        })),
      ],
      pruned: new Set(),
      mayWrite: () => true,
    },
  );
}

async function assign(tx: Queryable): Promise<void> {
  const unassigned = await selectUnassigned(tx);
  const [stored, monitors] = [await selectOutlets(tx), await selectSelectable(tx)];
  const tenures = await Tenures.read(tx, null);
  const known = (await selectClients(tx)).map(({ definition }) => definition);
  const assignment = assignPresent({ ...unassigned, stored, monitors, tenures, known });
  for (const { after } of assignment.implied) {
    await freeClientId(tx, after.id);
    await upsertClient(tx, after, false);
  }
  const outlets = stored.map((one) => ({
    ...one,
    client: assignment.outlets.get(one.key) ?? null,
  }));
  await updateOutletClients(tx, outlets);
  const clients = [...known, ...assignment.implied.map(({ after }) => after)];
  const [findEnded, rows] = [makeEndedClients(tx), [] as Tenure[]];
  for (const one of tenures.listAll()) {
    const present = tenures.at(one.id, Infinity) ?? one;
    if (one.endedAtMs === null)
      rows.push({ ...one, client: assignment.monitors.get(one.id) ?? null });
    else if (unassigned.names.has(nameTenure(one)))
      rows.push({
        ...one,
        client: findEarlierClient(one, present, clients, outlets) ?? (await findEnded(one)),
      });
  }
  await updateTenureClients(tx, rows);
}

const UNASSIGNED = `select from tenure where is_assigned is null
  union all select from status_page where is_assigned is null
  union all select from sla where id is not null and is_assigned is null
  union all select from limited_channel where is_assigned is null
  union all select from ended_sla where tenures is null`;

/** Call it when monitors have their tenures, and again for as long as the previous release may run beside this one. */
export async function assignEarlierWrites(database: Database): Promise<void> {
  if (!(await hasRows(database, UNASSIGNED))) return;
  await database.transaction(async (tx) => {
    await lock(tx, 'telling');
    await assign(tx);
    await tx.query(
      `update ended_sla e set tenures = array(select monitor || '/' || revision from tenure where e.key = any(clients))
        where tenures is null`,
    );
  });
}
