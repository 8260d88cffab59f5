/**
 * Decides what has become of groups that have no monitor left.
 *
 *     all its monitors went to one new name, and exactly its clients followed -> it was renamed
 *     a client names it and no other group                                    -> it waits for its next monitor
 *     otherwise                                                               -> it ends, and its name is free
 */
import { listNamedGroups, selectClients, type Client } from '../clients.ts';
import type { Queryable } from '../database.ts';
import { endGroup, lockEmptyGroups, mergeGroups, selectSuccessions } from './groups-table.ts';

/** Call it after monitors have left their groups, or clients have changed. */
export async function settleGroups(tx: Queryable): Promise<void> {
  const [successions, empty] = [await selectSuccessions(tx), await lockEmptyGroups(tx)];
  if (successions.length + empty.length === 0) return;
  const clients = await selectClients(tx);
  const listNaming = (name: string): Client[] =>
    clients.filter((client) => listNamedGroups(client).includes(name));
  for (const one of successions) {
    const followers = listNaming(one.to).map(({ key }) => key);
    const isRename =
      listNaming(one.from).length === 0 &&
      followers.length === one.leavers.length &&
      followers.every((key) => one.leavers.includes(key));
    if (isRename) await mergeGroups(tx, one);
  }
  for (const name of empty) {
    if (listNaming(name).every((client) => listNamedGroups(client).length > 1))
      await endGroup(tx, name);
  }
}
