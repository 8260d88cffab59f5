/** Reads what an assignment needs, and stores what it implies. */
import {
  CLIENT_KIND,
  selectsMonitors,
  type Client,
  type OfClient,
  type Selectable,
  type Selector,
} from '@trustmonitor/protocol';
import { isDeepStrictEqual } from 'node:util';
import { auditedFields, type Assigned, type Run } from '../resources/index.ts';
import { invalidInput } from '../runtime/input-errors.ts';
import { COORDINATOR_VERSION, selectCoordinatorsBelow } from '../store/upgrade.ts';
import { digestOfState } from '../runtime/state-digest.ts';
import { insertAudit, type Actor } from '../store/audit.ts';
import {
  freeClientId,
  selectClients,
  selectFormerClients,
  selectUndeclaredClients,
  upsertClient,
} from '../store/clients-table.ts';
import type { Queryable } from '../store/database.ts';
import {
  selectOutlets,
  updateOutletClients,
  type Outlet,
  type OutletKey,
} from '../store/outlets-table.ts';
import { selectSelectable } from '../store/selectable-table.ts';
import { renameGroup, takeUnowned } from '../store/tenures/index.ts';
import { Assignment, type Change, type WrittenOutlet } from './assignment.ts';
import { ClientFinder, findRule, hasRule, isPicked, withOwner } from './rules.ts';

const listClients = async (db: Queryable): Promise<Client[]> =>
  (await selectClients(db)).map(({ definition }) => definition);

/** The previous release knows no clients, and would show all that an outlet selects. */
async function requireNoOlderPeer(
  db: Queryable,
  { outlets }: Change,
  clients: readonly Client[],
): Promise<void> {
  const wide = outlets.find(
    (one) =>
      typeof one.client === 'string' &&
      !isPicked(one) &&
      !clients.some(
        (client) => client.id === one.client && hasRule(client, findRule(one.selectors)),
      ) &&
      one.selectors.length > 0,
  );
  const [older] = wide === undefined ? [] : await selectCoordinatorsBelow(db, COORDINATOR_VERSION);
  if (wide === undefined || older === undefined) return;
  throw invalidInput(
    wide.where,
    `the coordinator ${older} runs an earlier release, which would not limit ${wide.key} to its client`,
    "Upgrade that coordinator first, or select only the client's group.",
  );
}

/** Throws `input.invalid`. */
export async function readAssignment(db: Queryable, change: Change): Promise<Assignment> {
  const clients = await listClients(db);
  await requireNoOlderPeer(db, change, [...change.clients, ...clients]);
  const isPruning = clients.length > 0 && change.pruned.size > 0;
  const isWhole = isPruning || change.clients.length + change.outlets.length > 0;
  const ids = clients.length === 0 ? [] : change.monitors.map(({ id }) => id);
  const undeclared = isWhole ? await selectUndeclaredClients(db) : new Map<string, boolean>();
  const outlets = isWhole ? await selectOutlets(db) : [];
  return new Assignment(
    {
      clients,
      monitors: await selectSelectable(db, isWhole ? null : ids),
      outlets,
      undeclared: new Set(undeclared.keys()),
      formerClients: isWhole ? await selectFormerClients(db) : new Map(),
    },
    { ...change, outlets: change.outlets.map((one) => reopenClient(one, outlets, undeclared)) },
  );
}

/** An edit repeats the client that it has read. If that came of a mistyped group, the corrected selector decides again. */
function reopenClient(
  outlet: WrittenOutlet,
  stored: readonly Outlet[],
  wasUsed: ReadonlyMap<string, boolean>,
): WrittenOutlet {
  const { client, ...open } = outlet;
  if (typeof client !== 'string' || wasUsed.get(client) !== false) return outlet;
  const before = stored.find(({ key }) => key === outlet.key);
  const isCorrected =
    before?.client === client && !isDeepStrictEqual(before.selectors, outlet.selectors);
  return isCorrected && findRule(outlet.selectors) !== undefined ? open : outlet;
}

/** A new selector takes the monitors and outlets that match it and have no client. Hold the lock `telling`, which keeps them as they are. */
export async function writeClient(
  tx: Queryable,
  { before, after }: { readonly before: Client | null; readonly after: Client },
  { actor, isDeclared }: { readonly actor: Actor; readonly isDeclared: boolean },
): Promise<void> {
  if (before === null) await freeClientId(tx, after.id);
  await upsertClient(tx, after, isDeclared);
  if (isDeepStrictEqual(before, after)) return;
  if (!isDeepStrictEqual(before?.selector, after.selector)) {
    await takeUnowned(tx, after);
    const outlets = (await selectOutlets(tx)).filter(
      ({ client, selectors }) => client === null && hasRule(after, findRule(selectors)),
    );
    await updateOutletClients(
      tx,
      outlets.map(({ key }) => ({ key, client: after.id })),
    );
  }
  await insertAudit(tx, {
    actor,
    action: 'client.written',
    subject: after.id,
    detail: auditedFields(CLIENT_KIND, before && { definition: before }, { definition: after }),
    before: before && digestOfState(before),
    after: digestOfState(after),
  });
}

/** Call it before the monitors and outlets are written. */
export async function storeAssignment(
  tx: Queryable,
  { implied, renamedGroups }: Assignment,
  actor: Actor,
): Promise<void> {
  for (const [from, to] of renamedGroups) await renameGroup(tx, from, to);
  for (const one of implied) await writeClient(tx, one, { actor, isDeclared: false });
}

export const describeOutlet = (
  key: OutletKey,
  { client, listed }: OfClient & { readonly listed?: boolean },
  selectors: readonly Selector[],
  where: string,
): WrittenOutlet => ({
  key,
  selectors: selectors.filter(selectsMonitors),
  claim: null,
  isListed: key.startsWith('status_page/') && listed !== false,
  ...(client !== undefined && { client }),
  where,
});

/** Completes a status page, an SLA or a limited channel that is written alone. Throws `input.invalid`. */
export async function assignOutlet<Item extends OfClient>(
  tx: Queryable,
  item: Item,
  { key, selectors }: { readonly key: OutletKey; readonly selectors: readonly Selector[] },
  run: Run,
): Promise<Assigned<Item>> {
  const assignment = await readAssignment(tx, {
    isFile: false,
    clients: [],
    monitors: [],
    outlets: [describeOutlet(key, item, selectors, '/client')],
    pruned: new Set(),
    mayWrite: (monitor) => run.reach.has({ teams: monitor.teams ?? [] }),
  });
  return {
    item: withOwner(item, assignment.outlets.get(key) ?? null),
    ...(assignment.implied.length > 0 && {
      writeImplied: (actor: Actor) => storeAssignment(tx, assignment, actor),
    }),
  };
}

/** Returns what completes monitors that are written without a file. That throws `input.invalid`. */
export async function assignMonitors(db: Queryable) {
  const finder = new ClientFinder(await listClients(db));
  return <T extends Selectable>(monitor: T, stored: Selectable | undefined): T =>
    withOwner(monitor, finder.find(monitor, stored, '/client'));
}
