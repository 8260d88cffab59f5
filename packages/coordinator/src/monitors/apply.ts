/** Monitors as code: previews a plan, or applies it atomically. */
import type { MonitorChange, OwnerName } from '@trustmonitor/protocol';
import {
  requireDependencies,
  requireUnneeded,
  type DependencyChange,
} from '../alerts/dependencies.ts';
import type { PreparedMonitor } from './monitor-secrets.ts';
import {
  changeOf,
  removeMonitors,
  writeLocked,
  storedOf,
  type Writer,
  type Writing,
} from './monitors.ts';
import type { SecretBox } from '../runtime/secret-box.ts';
import { lockById } from '../store/advisory-locks.ts';
import { insertAudits, type AuditEntry } from '../store/audit.ts';
import type { Queryable } from '../store/database.ts';
import { lockMonitors, selectMonitors } from '../store/monitors.ts';
import { selectOwnedBeside, selectOwners, updateOwners } from './ownership-table.ts';
import { prunes, requireWritable, type Ownership } from './ownership.ts';
import { partsOf } from './parts.ts';

export interface PreparedPlan extends Ownership {
  /** In file order, with unique ids. */
  readonly monitors: readonly PreparedMonitor[];
}

/** A dry run, which throws the same errors. For `box`, see `changeOf`. */
export async function planChanges(
  db: Queryable,
  plan: PreparedPlan,
  box: SecretBox | null,
): Promise<MonitorChange[]> {
  const { owners, pruned } = await survey(db, plan);
  await requireUnneeded(db, dependencyChange(plan, pruned));
  const written: MonitorChange[] = [];
  for (const part of partsOf(plan.monitors)) {
    const stored = await storedOf(db, part);
    for (const monitor of part) {
      const id = idOf(monitor);
      const action = changeOf(monitor, stored.get(id) ?? null, box);
      written.push({ id, action, previousOwner: owners.get(id) ?? null });
    }
  }
  return [...written, ...pruned.map((id) => deletion(id, plan.owner))];
}

/**
 * Applies the plan; roll back after any error. Throws `monitor.owned` for another owner's monitors,
 * and `monitor.needed` for deleting a dependency.
 */
export async function applyChanges(
  tx: Queryable,
  plan: PreparedPlan,
  box: SecretBox,
  by: Writer,
  onWritten: (count: number) => void = () => undefined,
): Promise<MonitorChange[]> {
  // Serialises plans of one owner, so that neither prunes what the other adds.
  await lockById(tx, 'owner', plan.owner);
  const { pruned } = await survey(tx, plan);
  await requireDependencies(tx, dependencyChange(plan, pruned));
  const monitors = new Map(plan.monitors.map((monitor) => [idOf(monitor), monitor]));
  const paused = plan.monitors.filter(({ definition }) => !definition.enabled).map(idOf);
  await by.closings.expect([...paused, ...pruned]);
  const locked = await lockMonitors(tx, [...monitors.keys(), ...pruned]);
  const changes = new Map<string, MonitorChange>();
  for (const part of partsOf(plan.monitors)) {
    const written = await writePart(tx, part, plan, { ...by, locked, box });
    for (const change of written) changes.set(change.id, change);
    onWritten(changes.size);
  }
  for (const part of partsOf(pruned)) {
    for (const id of await prune(tx, part, plan, by)) changes.set(id, deletion(id, plan.owner));
  }
  return [...monitors.keys(), ...pruned].flatMap((id) => changes.get(id) ?? []);
}

async function writePart(
  tx: Queryable,
  monitors: readonly PreparedMonitor[],
  plan: PreparedPlan,
  writing: Writing,
): Promise<MonitorChange[]> {
  const { owner } = plan;
  const ids = monitors.map(idOf);
  // Check again under the lock: owners may have changed since the survey.
  const owners = await selectOwners(tx, ids);
  requireWritable(plan, [...owners.values()], () => '/id');
  const actions = await writeLocked(tx, monitors, writing);
  await updateOwners(tx, ids, owner);
  const changes = ids.map((id): MonitorChange => {
    const previousOwner = owners.get(id) ?? null;
    return { id, action: actions.get(id) ?? 'unchanged', previousOwner };
  });
  const entries = changes
    .filter(({ previousOwner }) => previousOwner !== owner)
    .map(({ id, previousOwner }): AuditEntry => {
      const detail = { owner, previousOwner };
      return { actor: writing.actor, action: 'monitor.owner_changed', subject: id, detail };
    });
  await insertAudits(tx, entries);
  return changes;
}

/** Returns the deleted ids. Skips monitors deleted or taken over since the survey. */
async function prune(
  tx: Queryable,
  ids: readonly string[],
  plan: Ownership,
  by: Writer,
): Promise<string[]> {
  const stored = (await selectMonitors(tx, ids)).filter(({ owner }) => prunes(plan, owner));
  await removeMonitors(tx, stored, by, { prunedBy: plan.owner });
  return stored.map(({ definition }) => definition.id);
}

function dependencyChange({ monitors }: PreparedPlan, pruned: readonly string[]): DependencyChange {
  return { written: monitors.map(({ definition }) => definition), removed: pruned };
}

/** The current owners of the plan's monitors, and the ids that it would prune. */
async function survey(db: Queryable, plan: PreparedPlan) {
  const ids = plan.monitors.map(idOf);
  const owners = await selectOwners(db, ids);
  const inOrder = ids.map((id) => owners.get(id) ?? null);
  requireWritable(plan, inOrder, (i) => `/monitors/${i}/id`);
  const pruned = plan.prune ? await selectOwnedBeside(db, plan.owner, ids) : [];
  return { owners, pruned };
}

const deletion = (id: string, owner: OwnerName): MonitorChange => ({
  id,
  action: 'delete',
  previousOwner: owner,
});

const idOf = ({ definition }: PreparedMonitor): string => definition.id;
