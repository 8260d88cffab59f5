/** What belongs to the client of a group, and what it shares with others. */
import { isEverything, isSelected, selectsMonitors, type Uuid7 } from '@trustmonitor/protocol';
import { selectSharedIncidents } from '../../alerting/incidents/proof-links-table.ts';
import { listUsers } from '../../recipients/channels/recipient-users.ts';
import { CHANNELS } from '../../recipients/channels/resource.ts';
import { selectLiveWindows } from '../../history/maintenance/maintenance-table.ts';
import { WINDOWS } from '../../history/maintenance/resource.ts';
import { selectOne } from '../../platform/resources/index.ts';
import { notFound } from '../../platform/runtime/input-errors.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { selectMonitors, type StoredMonitor } from '../../platform/store/monitors.ts';
import { selectSelectable, type TeamMonitor } from '../../platform/store/selectable-table.ts';
import { Tenures, selectGroupId } from '../../platform/store/tenures/index.ts';
import { selectReportLinks, type ReportLink } from '../../publishing/reports/links-table.ts';
import { selectRunningSlas, type StoredSla } from '../../publishing/reports/sla-table.ts';
import {
  listConfined,
  nameReferrer,
  readReferrers,
  type Referrer,
} from '../references/referrers.ts';

export interface OwnPart extends Referrer {
  readonly owner: string | null;
  readonly subscribers: number;
}

export interface FoundClient {
  readonly groupId: string;
  readonly monitors: readonly StoredMonitor[];
  /** Those that select this group and nothing else, in an order in which they can be deleted. */
  readonly own: readonly OwnPart[];
  readonly shared: readonly Referrer[];
  /** The ids of other windows that name a monitor which the group had when they were written. */
  readonly leftWindows: readonly string[];
  readonly monitorSlas: readonly StoredSla[];
  readonly reportLinks: readonly ReportLink[];
  /** The incidents of its time whose evidence is shared. */
  readonly proofLinks: readonly Uuid7[];
}

function relate(referrer: Referrer, group: string, monitors: readonly TeamMonitor[]) {
  const selectors = listConfined(referrer).filter(selectsMonitors);
  const selected = monitors.filter((one) =>
    selectors.some((selector) => isSelected(one, selector)),
  );
  const named = selectors.flatMap(({ groups = [] }) => groups);
  if (!named.includes(group) && selected.every((one) => one.group !== group)) return 'none';
  const isOwn =
    selected.every((one) => one.group === group) &&
    named.every((name) => name === group) &&
    !selectors.some(isEverything);
  return isOwn ? 'own' : 'shared';
}

async function sortReferrers(db: Queryable, group: string, monitors: readonly TeamMonitor[]) {
  const { all, audiences } = await readReferrers(db);
  const [own, shared] = [[] as OwnPart[], [] as Referrer[]];
  // Channels are last, because a page or an SLA may send its mail through one.
  for (const referrer of all.toReversed()) {
    const { resource, id } = referrer;
    const relation = relate(referrer, group, monitors);
    if (relation === 'none') continue;
    const gone = own.map(nameReferrer);
    const users = resource === CHANNELS ? await listUsers(db, id) : [];
    if (relation === 'shared' || users.some((user) => !gone.includes(`${user.kind}/${user.id}`))) {
      shared.push(referrer);
      continue;
    }
    const subscribers = audiences.reduce(
      (sum, { page, count }) =>
        nameReferrer(referrer) === `status_page/${page}` ? sum + count : sum,
      0,
    );
    own.push({
      ...referrer,
      subscribers,
      owner: (await selectOne(db, resource, id))?.owner ?? null,
    });
  }
  return { own, shared };
}

async function findLeftWindows(
  db: Queryable,
  groupId: string,
  monitors: readonly TeamMonitor[],
  listed: readonly Referrer[],
): Promise<string[]> {
  const known = listed.flatMap(({ resource, id }) => (resource === WINDOWS ? id : []));
  const named = (await selectLiveWindows(db)).flatMap(
    ({ definition: { id, selector }, createdAtMs }) =>
      known.includes(id) || selector.monitors === undefined
        ? []
        : monitors.flatMap((one) =>
            isSelected(one, selector) ? { id, monitor: one.id, createdAtMs } : [],
          ),
  );
  const tenures = await Tenures.readMoved(db, [...new Set(named.map(({ monitor }) => monitor))]);
  const left = named.filter(
    ({ monitor, createdAtMs }) => tenures.at(monitor, createdAtMs)?.groupId === groupId,
  );
  return [...new Set(left.map(({ id }) => id))];
}

/** A link is the client's if all that it shows was the group's. */
async function findLinks(db: Queryable, groupId: string) {
  const [links, incidents] = [await selectReportLinks(db), await selectSharedIncidents(db)];
  const ids = [
    ...links.flatMap(({ monitors }) => monitors),
    ...incidents.map(({ monitor }) => monitor),
  ];
  const tenures = await Tenures.read(db, [...new Set(ids)]);
  const wasOwn = (id: string, atMs: number): boolean => tenures.at(id, atMs)?.groupId === groupId;
  const isOwn = ({ group, monitors, parts, to, at }: ReportLink): boolean => {
    if (group === null) return wasOwn(monitors[0] ?? '', Date.parse(to) - 1);
    return parts === null
      ? monitors.every((id) => wasOwn(id, Date.parse(at)))
      : parts.every(({ monitor, period }) => wasOwn(monitor, period.toMs - 1));
  };
  return {
    reportLinks: links.filter(isOwn),
    proofLinks: incidents.flatMap(({ id, monitor, openedAtMs }) =>
      wasOwn(monitor, openedAtMs) ? id : [],
    ),
  };
}

/** Also of a group whose monitors are gone already. Throws `not_found`. */
export async function findClient(db: Queryable, group: string): Promise<FoundClient> {
  const groupId = await selectGroupId(db, group);
  if (groupId === null)
    throw notFound(
      `group ${group}`,
      '`trustmonitor monitors` lists the monitors with their groups.',
    );
  const all = await selectSelectable(db);
  const referrers = await sortReferrers(db, group, all);
  const ids = all.flatMap((one) => (one.group === group ? one.id : []));
  const slas = await selectRunningSlas(db);
  const tenures = await Tenures.read(
    db,
    slas.map(({ monitor }) => monitor),
  );
  return {
    groupId,
    monitors: await selectMonitors(db, ids),
    ...referrers,
    leftWindows: await findLeftWindows(db, groupId, all, [...referrers.own, ...referrers.shared]),
    monitorSlas: slas.filter(({ monitor }) => tenures.at(monitor, Infinity)?.groupId === groupId),
    ...(await findLinks(db, groupId)),
  };
}
