/** Creates, replaces, edits or deletes one monitor: one transaction each, with its audit entry. */
import { TrustMonitorError } from '@trustmonitor/protocol';
import { requireOwnEscalation } from '../../alerting/routing/escalations.ts';
import { requireDependencies } from '../../alerting/routing/dependencies.ts';
import { changeSigned, type SignedChangeDeps } from '../../alerting/incidents/signed-change.ts';
import type { SecretBox } from '../../platform/runtime/secret-box.ts';
import { found } from '../../platform/runtime/input-errors.ts';
import { shareLock } from '../../platform/store/advisory-locks.ts';
import type { Actor } from '../../platform/store/audit.ts';
import { selectChannels } from '../../platform/store/channels.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { lockMonitor, selectMonitor, type StoredMonitor } from '../../platform/store/monitors.ts';
import type { PreparedMonitor } from './monitor-secrets.ts';
import { removeMonitors, requireChannels, writeMonitor } from './monitors.ts';
import { requireWritable, takenId, type Reach } from '../../platform/teams/index.ts';
import { requireCallees } from '../../alerting/on-call/own-alerts.ts';

export interface MonitorChangeDeps extends SignedChangeDeps {
  readonly secretBox: SecretBox;
  readonly loop: { monitorsChanged(ids: readonly string[]): void };
}

export interface Editor {
  readonly actor: Actor;
  /** The monitors that they may write. */
  readonly reach: Reach;
}

/** Throws if the monitor is not as the caller expects. It is called under the monitor's lock. */
export type Precondition = (stored: StoredMonitor | null) => void;

export async function requireMonitor(db: Queryable, id: string): Promise<StoredMonitor> {
  return found(await selectMonitor(db, id), `monitor ${id}`);
}

/** Throws `monitor.exists`. */
export function createMonitor(
  deps: MonitorChangeDeps,
  prepared: PreparedMonitor,
  by: Editor,
): Promise<void> {
  const { id } = prepared.definition;
  return replaceMonitor(deps, prepared, by, (stored) => {
    if (stored === null) return;
    throw new TrustMonitorError('monitor.exists', `there is a monitor ${id} already`, {
      where: '/id',
      hint: `Change it with PUT /v1/monitors/${id}, or choose another id.`,
    });
  });
}

/** Creates it if it does not exist. */
export async function replaceMonitor(
  deps: MonitorChangeDeps,
  prepared: PreparedMonitor,
  { actor, reach }: Editor,
  precondition: Precondition,
): Promise<void> {
  const { id } = prepared.definition;
  await changeSigned(deps, actor, async (tx, { closings }) => {
    await shareLock(tx, 'telling');
    await requireReferences(tx, prepared, reach);
    await lockMonitor(tx, id);
    // Another team may have taken the id before it was locked.
    await requireWritable(tx, reach, prepared.definition);
    precondition(await selectMonitor(tx, id));
    await writeMonitor(tx, prepared, deps.secretBox, { actor, closings, reach });
  });
  deps.loop.monitorsChanged([id]);
}

/** `edit` makes the new revision from the locked one. Throws `not_found`. */
export async function editMonitor(
  deps: MonitorChangeDeps,
  id: string,
  { actor, reach }: Editor,
  edit: (stored: StoredMonitor) => PreparedMonitor,
): Promise<void> {
  await changeSigned(deps, actor, async (tx, { closings }) => {
    await shareLock(tx, 'telling');
    await lockMonitor(tx, id);
    const prepared = edit(await requireMonitor(tx, id));
    await requireReferences(tx, prepared, reach);
    await writeMonitor(tx, prepared, deps.secretBox, { actor, closings, reach });
  });
  deps.loop.monitorsChanged([id]);
}

/** Also closes its open incident. Throws `not_found`. */
export async function deleteMonitor(
  deps: MonitorChangeDeps,
  id: string,
  { actor, reach }: Editor,
  precondition: Precondition,
): Promise<void> {
  await changeSigned(deps, actor, async (tx, change) => {
    await requireDependencies(tx, { written: [], removed: [id], reach });
    await lockMonitor(tx, id);
    const stored = await requireMonitor(tx, id);
    if (!reach.has(stored)) throw takenId(id);
    precondition(stored);
    await removeMonitors(tx, [stored], change);
  });
  deps.loop.monitorsChanged([id]);
}

/** Checks that the monitor's channels and dependencies exist, and are within reach. */
async function requireReferences(tx: Queryable, prepared: PreparedMonitor, reach: Reach) {
  await requireWritable(tx, reach, prepared.definition);
  await requireOwnEscalation(tx, reach, prepared.definition);
  requireChannels(prepared, await selectChannels(tx));
  const { id, alerts } = prepared.definition;
  await requireCallees(tx, reach, alerts, (await selectMonitor(tx, id))?.definition.alerts);
  await requireDependencies(tx, { written: [prepared.definition], removed: [], reach });
}
