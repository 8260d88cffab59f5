/** Which status updates explain an outage: its own, and those of its incident group that have it in their audience. */
import type { StatusUpdate, Uuid7 } from '@trustmonitor/protocol';
import type { Queryable } from '../../../platform/store/database.ts';
import { selectWithUpdated, type GroupPlace } from '../tables/groups-table.ts';
import { selectAudiences, selectUpdates } from '../tables/updates-table.ts';
import {
  Tenures,
  clampToOutage,
  decideAudience,
  explains,
  type Reader,
  type Tenure,
} from '../../../platform/store/tenures/index.ts';

interface GroupUpdates {
  /** By incident. */
  readonly groups: ReadonlyMap<Uuid7, string>;
  /** By group, oldest first. */
  readonly updates: ReadonlyMap<string, readonly StatusUpdate[]>;
}

/** Without a reader, the outages have their own updates from all their tenures. */
export async function readGroupUpdates(
  db: Queryable,
  outages: readonly Uuid7[],
  reader: Reader | null,
): Promise<GroupUpdates> {
  if (outages.length === 0) return { groups: new Map(), updates: new Map() };
  return (await openGroupUpdates(db, outages))(outages, reader);
}

/** Returns what gives any of these outages their updates, for any reader. */
export async function openGroupUpdates(db: Queryable, outages: readonly Uuid7[]) {
  const all = await selectWithUpdated(db, outages);
  const places = new Map(all.map((one) => [one.id, one]));
  const groups = new Map(all.map(({ id, group }) => [id, group]));
  const written = await selectUpdates(db, [...groups.keys()]);
  const updated = new Set(written.map(({ incident }) => groups.get(incident)));
  const concerned = all.filter(({ group }) => updated.has(group));
  const tenures = await Tenures.read(db, [...new Set(concerned.map(({ monitor }) => monitor))]);
  const audiences = await selectAudiences(
    db,
    written.map(({ id }) => id),
  );
  return (some: readonly Uuid7[], reader: Reader | null): GroupUpdates => {
    const asked = new Set(some);
    const own = Map.groupBy(
      some.flatMap((id) => places.get(id) ?? []),
      ({ group }) => group,
    );
    const isWanted = ({ id, incident, at }: StatusUpdate): boolean => {
      const [member, atMs, audience] = [places.get(incident), Date.parse(at), audiences.get(id)];
      if (member === undefined) return false;
      const isRead = (outage: GroupPlace): boolean =>
        reader === null || tenures.isFor(reader, outage.monitor, clampToOutage(outage, atMs));
      if (asked.has(incident) && isRead(member)) return true;
      return (own.get(member.group) ?? []).some((outage) => {
        const tenure = tenures.at(outage.monitor, clampToOutage(outage, atMs));
        if (audience === undefined || tenure === undefined || !isRead(outage)) return false;
        return explains(audience, tenure, outage.dependency === member.monitor);
      });
    };
    const updates = written.filter(isWanted);
    return {
      groups,
      updates: Map.groupBy(updates, ({ incident }) => groups.get(incident) ?? incident),
    };
  };
}

/** That of an update which is written now. */
export const findLastTenure = (tenures: Tenures, outage: GroupPlace): Tenure | undefined =>
  tenures.at(outage.monitor, clampToOutage(outage, Infinity));

/** Whether an update on `member`, written now, would explain this outage of its group. */
export function isReachedBy(tenures: Tenures, member: GroupPlace, outage: GroupPlace): boolean {
  const [own, tenure] = [findLastTenure(tenures, member), findLastTenure(tenures, outage)];
  if (outage === member || own === undefined || tenure === undefined) return outage === member;
  const audience = decideAudience(tenures, own, [tenure]);
  return explains(audience, tenure, outage.dependency === member.monitor);
}

/** Whether an update on `incident`, written now, would explain one of these outages on the page. */
export async function wouldExplain(
  db: Queryable,
  incident: Uuid7,
  outages: readonly Uuid7[],
  page: string,
): Promise<boolean> {
  const all = await selectWithUpdated(db, [incident, ...outages]);
  const member = all.find(({ id }) => id === incident);
  const tenures = await Tenures.read(db, [...new Set(all.map(({ monitor }) => monitor))]);
  return all.some(
    (one) =>
      one.group === member?.group &&
      outages.includes(one.id) &&
      tenures.isFor({ page }, one.monitor, clampToOutage(one, Infinity)) &&
      isReachedBy(tenures, member, one),
  );
}
