/** The clients whose outages are in an incident group, and which of them have no status update yet. */
import type { AffectedClient, Uuid7 } from '@trustmonitor/protocol';
import { selectClients } from '../../../platform/store/clients-table.ts';
import type { Queryable } from '../../../platform/store/database.ts';
import { Tenures } from '../../../platform/store/tenures/index.ts';
import { selectMembers, selectWithUpdated } from '../tables/groups-table.ts';
import { findLastTenure, isReachedBy, openGroupUpdates } from './group-updates.ts';

export async function readAffectedClients(
  db: Queryable,
  incident: Uuid7,
): Promise<AffectedClient[]> {
  const clients = await selectClients(db);
  if (clients.length === 0) return [];
  const ids = (await selectMembers(db, [incident])).map(({ id }) => id);
  const members = (await selectWithUpdated(db, ids)).toSorted((a, b) => a.fromMs - b.fromMs);
  const tenures = await Tenures.read(db, [...new Set(members.map(({ monitor }) => monitor))]);
  const byClient = Map.groupBy(members, (one) => findLastTenure(tenures, one)?.client);
  const [asked, readUpdates] = [
    members.find(({ id }) => id === incident),
    await openGroupUpdates(db, ids),
  ];
  return clients.flatMap(({ definition: { id, name } }) => {
    const own = byClient.get(id) ?? [];
    const [first] = own;
    if (first === undefined || asked === undefined) return [];
    const updates = own.flatMap((one) => [
      ...readUpdates([one.id], { asOfMs: one.toMs ?? Infinity }).updates.values(),
    ]);
    return {
      id,
      name,
      incident: first.id,
      updates: new Set(updates.flat()).size,
      reached: own.some((one) => isReachedBy(tenures, asked, one)),
    };
  });
}
