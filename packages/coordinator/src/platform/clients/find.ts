/** Finds a client by its id or its group. */
import { findClientGroup, type Client } from '@trustmonitor/protocol';
import { notFound } from '../runtime/input-errors.ts';
import { selectClients, selectEndedClients, type StoredClient } from '../store/clients-table.ts';
import type { Queryable } from '../store/database.ts';
import { selectGroupEndMs, selectGroupId } from '../store/tenures/index.ts';

function requireAmong(all: readonly StoredClient[], id: string): StoredClient {
  const found = all.find(({ definition }) => definition.id === id);
  if (found === undefined) throw notFound(`client ${id}`, '`trustmonitor clients` lists them.');
  return found;
}

/** Throws `not_found`. */
export const requireClient = async (db: Queryable, id: string): Promise<StoredClient> =>
  requireAmong(await selectClients(db), id);

/** Also one that has ended. Throws `not_found`. */
export const requireAnyClient = async (db: Queryable, id: string): Promise<Client> =>
  requireAmong([...(await selectClients(db)), ...(await selectEndedClients(db))], id).definition;

/** Or the last that had the group, until its name is used again. */
export async function findClientOfGroup(db: Queryable, group: string): Promise<Client | null> {
  const isOwner = ({ definition }: StoredClient): boolean => findClientGroup(definition) === group;
  const present = (await selectClients(db)).find(isOwner);
  if (present !== undefined) return present.definition;
  const [ended, groupId] = [
    (await selectEndedClients(db)).find(isOwner),
    await selectGroupId(db, group),
  ];
  if (ended === undefined || groupId === null) return null;
  const emptiedAtMs = (await selectGroupEndMs(db, groupId)) ?? Infinity;
  return emptiedAtMs <= ended.removedAtMs ? ended.definition : null;
}
