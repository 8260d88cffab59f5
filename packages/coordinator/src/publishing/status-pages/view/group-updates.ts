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
  const all = await selectWithUpdated(db, outages);
  const [asked, places] = [new Set(outages), new Map(all.map((one) => [one.id, one]))];
  const own = Map.groupBy(
    all.filter(({ id }) => asked.has(id)),
    ({ group }) => group,
  );
  const groups = new Map(all.map(({ id, group }) => [id, group]));
  const written = await selectUpdates(db, [...groups.keys()]);
  const updated = new Set(written.map(({ incident }) => groups.get(incident)));
  const concerned = all.filter(({ group }) => updated.has(group));
  const tenures = await Tenures.read(db, [...new Set(concerned.map(({ monitor }) => monitor))]);
  const audiences = await selectAudiences(
    db,
    written.map(({ id }) => id),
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
  const findTenure = (one: GroupPlace) => tenures.at(one.monitor, clampToOutage(one, Infinity));
  const own = member && findTenure(member);
  return all.some((one) => {
    if (one.group !== member?.group || !outages.includes(one.id)) return false;
    if (!tenures.isFor({ page }, one.monitor, clampToOutage(one, Infinity))) return false;
    const tenure = findTenure(one);
    if (one === member || own === undefined || tenure === undefined) return one === member;
    return explains(
      decideAudience(tenures, own, [tenure]),
      tenure,
      one.dependency === member.monitor,
    );
  });
}
