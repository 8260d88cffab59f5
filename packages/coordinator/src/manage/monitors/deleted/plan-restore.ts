/**
 * Works out how deleted monitors would return. It writes nothing, so what is offered and what is done cannot differ.
 *
 * A monitor returns with its last check, unchanged, so its secrets go only where they went before. What it names may
 * have gone since. A monitor that it needs is restored with it, a recipient or a dependency is left out, and one that
 * could not be checked returns paused. Each of these gets a note.
 */
import {
  IMPORT_OWNER,
  RESTORABLE_DAYS,
  decodeCheck,
  dependencyIdsOf,
  isTrustMonitorError,
  parseRecipient,
  type Monitor,
} from '@trustmonitor/protocol';
import {
  faultyDependencies,
  type FaultyDependency,
} from '../../../notifying/routing/dependencies.ts';
import { listMemberIds } from '../../../notifying/routing/members.ts';
import type { Run } from '../../../platform/resources/index.ts';
import { listSome } from '../../../platform/runtime/text.ts';
import { mapInSlices } from '../../../platform/runtime/yield.ts';
import { selectChannels, whyNotRoutable } from '../../../platform/store/channels.ts';
import type { Queryable } from '../../../platform/store/database.ts';
import { selectRegionTeams } from '../../../platform/store/private-regions.ts';
import { calleesOf } from '../../../recipients/on-call/callees.ts';
import { selectRotations } from '../../../recipients/on-call/rotations-table.ts';
import { unknownCallees } from '../../../recipients/on-call/rotations.ts';
import { requireKept, type PreparedMonitor } from '../monitor-secrets.ts';
import { requireCheckable } from '../monitors.ts';
import { selectDeletedMonitors, type Deleted } from './deleted-table.ts';

export type Restoring = Pick<Run, 'box' | 'members' | 'reach'>;

export interface Return extends PreparedMonitor {
  readonly deleted: Deleted;
  definition: Monitor;
  secrets: PreparedMonitor['secrets'];
  readonly notes: string[];
  /** Why it cannot be restored. */
  obstacle: string | null;
}

/** Those of `ids` that are deleted and within reach, and the deleted monitors that they need, by id. */
export async function planRestore(
  db: Queryable,
  ids: readonly string[],
  run: Restoring,
): Promise<Map<string, Return>> {
  const plan = await collectNeeded(db, ids, run);
  const regionTeams = await selectRegionTeams(db);
  await mapInSlices(plan.values(), (one) => {
    one.obstacle = findObstacle(one, regionTeams) ?? openSecrets(one, run);
    pauseIfUncheckable(one, run);
  });
  await dropMissingRecipients(db, [...plan.values()]);
  await settleDependencies(db, plan, run);
  return withoutUnneeded(plan, ids);
}

/** A monitor that is refused brings no other along. */
function withoutUnneeded(plan: ReadonlyMap<string, Return>, ids: readonly string[]) {
  const wanted = new Set(ids);
  for (const id of wanted) {
    const one = plan.get(id);
    if (one?.obstacle === null) for (const needed of listNeeded(one.definition)) wanted.add(needed);
  }
  return new Map(plan.entries().filter(([id]) => wanted.has(id)));
}

const listNeeded = (monitor: Monitor): string[] => [
  ...dependencyIdsOf(monitor),
  ...listMemberIds({ ...monitor, rule: decodeCheck(monitor.check).rule ?? null }),
  ...(monitor.vendor === undefined ? [] : [monitor.vendor]),
];

/** The monitors of a plan, before anything is checked. */
export async function collectNeeded(db: Queryable, ids: readonly string[], { reach }: Restoring) {
  const plan = new Map<string, Return>();
  const neededBy = new Map<string, string>();
  for (let wanted = ids; wanted.length > 0;) {
    const found = await selectDeletedMonitors(db, wanted);
    const added = [...found].filter(
      ([id, one]) => reach.has(one) && !(one.isExpired && neededBy.has(id)),
    );
    for (const [id, one] of added) plan.set(id, beginReturn(one, neededBy.get(id)));
    const next = new Set<string>();
    for (const [id, { definition, isExpired }] of added) {
      for (const needed of isExpired ? [] : listNeeded(definition)) {
        if (plan.has(needed) || neededBy.has(needed)) continue;
        neededBy.set(needed, id);
        next.add(needed);
      }
    }
    wanted = [...next];
  }
  return plan;
}

function beginReturn(deleted: Deleted, neededBy: string | undefined): Return {
  const { definition, group, client, owner, wasDown } = deleted;
  const notes = [
    neededBy !== undefined && `${neededBy} needs it.`,
    group !== definition.group && `Its group ${definition.group} has been renamed to ${group}.`,
    client?.isGone === true && `Its client ${client.name} was removed, so it has no client.`,
    wasDown && 'Its incident stays closed. If it still fails, a new one opens.',
    owner !== null &&
      owner !== IMPORT_OWNER &&
      `A monitors file (${owner}) manages it. If the file does not list it, apply --prune deletes it again.`,
  ];
  return {
    deleted,
    // An explicit null keeps it from a newer client whose selector it matches.
    definition: { ...definition, group, client: client?.isGone === false ? client.id : null },
    secrets: {},
    notes: notes.filter((note) => note !== false),
    obstacle: null,
  };
}

function findObstacle({ deleted }: Return, regionTeams: ReadonlyMap<string, string>) {
  if (deleted.isExpired) return `It was deleted more than ${RESTORABLE_DAYS} days ago.`;
  const foreign = deleted.definition.regions.find((region) => {
    const team = regionTeams.get(region);
    return team !== undefined && !deleted.teams.includes(team);
  });
  return foreign === undefined ? null : `Its region ${foreign} belongs to another team.`;
}

/** Returns why they cannot be read, or null. */
function openSecrets(one: Return, { box }: Restoring): string | null {
  try {
    one.secrets = box.openAll(one.definition.id, one.deleted.sealedSecrets);
    requireKept(one, null, { isAdmin: false });
    return null;
  } catch (error) {
    if (isTrustMonitorError(error, 'key.invalid'))
      return 'Its secrets were encrypted with another key. Restore TM_SECRET_KEY_FILE from a backup.';
    if (isTrustMonitorError(error, 'input.invalid')) return 'Its secrets have been erased.';
    throw error;
  }
}

function pause(one: Return, why: string): void {
  one.definition = { ...one.definition, enabled: false };
  one.notes.push(`It returns paused, because ${why}. Edit it, and then resume it.`);
}

/** Other regions are not chosen for it, because their agents would get its secrets. */
function pauseIfUncheckable(one: Return, { members }: Restoring): void {
  try {
    if (one.definition.enabled) requireCheckable(one.definition, members);
  } catch (error) {
    if (!isTrustMonitorError(error)) throw error;
    pause(one, error.message);
  }
}

async function dropMissingRecipients(db: Queryable, all: readonly Return[]): Promise<void> {
  const names = new Set(
    all.flatMap(({ definition }) => (definition.alerts ?? []).map(({ notify }) => notify)),
  );
  if (names.size === 0) return;
  const channels = await selectChannels(db);
  const rotations = (await selectRotations(db)).map(({ definition }) => definition.id);
  const callees = calleesOf([...names].map((notify) => ({ notify })));
  const unknown = await unknownCallees(db, callees, rotations);
  const isMissing = (name: string): boolean =>
    parseRecipient(name).kind === 'channel'
      ? whyNotRoutable(name, channels) !== null
      : callees.some(
          (one) => one.name === name && unknown.some((at) => at.pointer === one.pointer),
        );
  const missing = new Set(names.values().filter(isMissing));
  for (const one of all) {
    const { kept = [], lost } = Object.groupBy(one.definition.alerts ?? [], ({ notify }) =>
      missing.has(notify) ? 'lost' : 'kept',
    );
    if (lost === undefined) continue;
    // An empty list would notify nobody.
    one.definition = { ...one.definition, alerts: kept.length === 0 ? null : kept };
    const gone = listSome([...new Set(lost.map(({ notify }) => notify))]);
    const instead = kept.length === 0 ? ', so its alerts follow the routing rules' : '';
    one.notes.push(`It cannot notify ${gone} any more${instead}.`);
  }
}

/** A monitor that is refused may be needed by another, so this repeats until nothing changes. */
async function settleDependencies(
  db: Queryable,
  plan: ReadonlyMap<string, Return>,
  { reach }: Restoring,
): Promise<void> {
  for (let isSettled = false; !isSettled;) {
    const returning = [...plan.values()].filter(({ obstacle }) => obstacle === null);
    const written = returning.map(({ definition }) => definition);
    const faults = await faultyDependencies(db, { written, removed: [], reach });
    const byMonitor = Map.groupBy(faults, ({ monitor }) => monitor);
    // Settling one fault moves the pointers of the monitor's others.
    const changed = returning.filter((one) =>
      byMonitor.get(one.definition.id)?.some((fault) => settleFault(one, fault)),
    );
    isSettled = changed.length === 0;
  }
}

/** Returns whether it changed anything. */
function settleFault(one: Return, { pointer, detail }: FaultyDependency): boolean {
  const { vendor, ...others } = one.definition;
  const [, field, position] = pointer.split('/');
  if (field === 'vendor') {
    one.definition = others;
    one.notes.push(`It returns without its vendor ${vendor}: ${detail}.`);
  } else if (field === 'dependsOn') {
    const { dependsOn = [], ...independent } = one.definition;
    const lost = dependsOn[Number(position)];
    // A selector may match nothing, as it may for a monitor that exists.
    if (typeof lost !== 'string') return false;
    const kept = dependsOn.filter((other) => other !== lost);
    one.definition = { ...independent, ...(kept.length > 0 && { dependsOn: kept }) };
    one.notes.push(`It returns without its dependency on ${lost}: ${detail}.`);
  } else if (field !== 'type' && position === undefined) {
    pause(one, 'too few monitors match its members');
  } else {
    one.obstacle = `It cannot have its members: ${detail}.`;
  }
  return true;
}
