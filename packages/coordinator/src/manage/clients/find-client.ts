/** What belongs to a client, and what it shares with others. A group without a client is removed like one. */
import { selectClients, type StoredClient } from '../../platform/store/clients-table.ts';
import { requireClient } from '../../platform/clients/index.ts';
import {
  findClientGroup,
  isEverything,
  isSelected,
  selectsMonitors,
  type ClientRemovalInput,
  type OfClient,
  type Uuid7,
} from '@trustmonitor/protocol';
import { selectSharedIncidents } from '../../alerting/incidents/proof-links-table.ts';
import { listUsers } from '../../recipients/channels/recipient-users.ts';
import { CHANNELS } from '../../recipients/channels/resource.ts';
import { selectLiveWindows } from '../../history/maintenance/maintenance-table.ts';
import { WINDOWS } from '../../history/maintenance/resource.ts';
import { selectOne } from '../../platform/resources/index.ts';
import { invalidInput, notFound } from '../../platform/runtime/input-errors.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { selectMonitors, type StoredMonitor } from '../../platform/store/monitors.ts';
import { selectSelectable, type TeamMonitor } from '../../platform/store/selectable-table.ts';
import { Tenures, selectGroupId, type Tenure } from '../../platform/store/tenures/index.ts';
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

interface Target {
  readonly client: StoredClient | null;
  readonly group: string | undefined;
  readonly groupId: string | null;
}

const isOwnMonitor = ({ client, group }: Target, one: TeamMonitor): boolean =>
  client === null
    ? one.group === group && one.client === null
    : one.client === client.definition.id;

const isOwnTenure = ({ client, groupId }: Target, one: Tenure | undefined): boolean =>
  client === null
    ? one?.groupId === groupId && one.client === null
    : one?.client === client.definition.id;

export interface FoundClient extends Target {
  readonly monitors: readonly StoredMonitor[];
  /** Those that are the client's, or nobody's and select only its monitors, in an order in which they can be deleted. */
  readonly own: readonly OwnPart[];
  readonly shared: readonly Referrer[];
  /** The ids of other windows that name a monitor which the client had when they were written. */
  readonly leftWindows: readonly string[];
  readonly monitorSlas: readonly StoredSla[];
  readonly reportLinks: readonly ReportLink[];
  /** The incidents of its time whose evidence is shared. */
  readonly proofLinks: readonly Uuid7[];
}

function relate(referrer: Referrer, target: Target, monitors: readonly TeamMonitor[]) {
  const [{ client }, { group = '' }] = [referrer.definition as OfClient, target];
  if (typeof client === 'string') return client === target.client?.definition.id ? 'own' : 'none';
  const selectors = listConfined(referrer).filter(selectsMonitors);
  const selected = monitors.filter((one) =>
    selectors.some((selector) => isSelected(one, selector)),
  );
  const named = selectors.flatMap(({ groups = [] }) => groups);
  if (!named.includes(group) && !selected.some((one) => isOwnMonitor(target, one))) return 'none';
  const isOwn =
    selected.every((one) => isOwnMonitor(target, one)) &&
    named.every((name) => name === group) &&
    !selectors.some(isEverything);
  return isOwn ? 'own' : 'shared';
}

async function sortReferrers(db: Queryable, target: Target, monitors: readonly TeamMonitor[]) {
  const { all, audiences } = await readReferrers(db);
  const [own, shared] = [[] as OwnPart[], [] as Referrer[]];
  // Channels are last, because a page or an SLA may send its mail through one.
  for (const referrer of all.toReversed()) {
    const { resource, id } = referrer;
    const relation = relate(referrer, target, monitors);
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
  target: Target,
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
  const left = named.filter(({ monitor, createdAtMs }) =>
    isOwnTenure(target, tenures.at(monitor, createdAtMs)),
  );
  return [...new Set(left.map(({ id }) => id))];
}

/** A link is the client's if all that it shows was that client's. */
async function findLinks(db: Queryable, target: Target) {
  const [links, incidents] = [await selectReportLinks(db), await selectSharedIncidents(db)];
  const ids = [
    ...links.flatMap(({ monitors }) => monitors),
    ...incidents.map(({ monitor }) => monitor),
  ];
  const tenures = await Tenures.read(db, [...new Set(ids)]);
  const wasOwn = (id: string, atMs: number): boolean => isOwnTenure(target, tenures.at(id, atMs));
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

async function findTarget(db: Queryable, input: ClientRemovalInput): Promise<Target> {
  if ((input.client === undefined) === (input.group === undefined))
    throw invalidInput('/client', 'name either a client or a group', 'Such as "client": "bakery".');
  const client =
    input.client === undefined
      ? (await selectClients(db)).find(
          ({ definition }) => findClientGroup(definition) === input.group,
        )
      : await requireClient(db, input.client);
  const group = client === undefined ? input.group : findClientGroup(client.definition);
  const groupId = group === undefined ? null : await selectGroupId(db, group);
  if (client !== undefined || groupId !== null) return { client: client ?? null, group, groupId };
  throw notFound(`group ${group}`, '`trustmonitor clients` lists the clients.');
}

/** Also of one whose monitors are gone already. Throws `not_found`. */
export async function findClient(db: Queryable, input: ClientRemovalInput): Promise<FoundClient> {
  const target = await findTarget(db, input);
  const all = await selectSelectable(db);
  const referrers = await sortReferrers(db, target, all);
  const ids = all.flatMap((one) => (isOwnMonitor(target, one) ? one.id : []));
  const slas = await selectRunningSlas(db);
  const tenures = await Tenures.read(
    db,
    slas.map(({ monitor }) => monitor),
  );
  return {
    ...target,
    monitors: await selectMonitors(db, ids),
    ...referrers,
    leftWindows: await findLeftWindows(db, target, all, [...referrers.own, ...referrers.shared]),
    monitorSlas: slas.filter(({ monitor }) => isOwnTenure(target, tenures.at(monitor, Infinity))),
    ...(await findLinks(db, target)),
  };
}
