/** Saves and deletes one SLO that spans several monitors. */
import type { Slo } from '@trustmonitor/protocol';
import { TrustMonitorError } from '@trustmonitor/protocol';
import { removeSlo, requireSloChannels, writeSlo, claimSlo } from './write.ts';
import { shareLock } from '../../platform/store/advisory-locks.ts';
import { selectChannels } from '../../platform/store/channels.ts';
import { lockSlos, selectSlo, type StoredSlo } from './slos-table.ts';
import { notFound } from '../../platform/runtime/input-errors.ts';
import type { Actor } from '../../platform/store/audit.ts';
import type { Database, Queryable } from '../../platform/store/database.ts';
import { requireOwnChannels, type Reach } from '../../platform/teams/index.ts';
import { requireCallees } from '../on-call/own-alerts.ts';

/** `check` sees the stored one under its lock, and throws to refuse. */
export function saveSlo(
  database: Database,
  definition: Slo,
  { actor, reach }: { readonly actor: Actor; readonly reach: Reach },
  check: (stored: StoredSlo | null) => void,
): Promise<void> {
  return database.transaction(async (tx) => {
    await shareLock(tx, 'telling');
    await lockSlos(tx);
    const stored = await selectSlo(tx, definition.id);
    const claim = await admitSlo(tx, reach, definition, stored);
    check(stored);
    await writeSlo(tx, { definition, owner: null, claim }, stored, actor);
  });
}

/** Returns its teams. Throws for monitors or recipients that the caller cannot choose. */
export async function admitSlo(db: Queryable, reach: Reach, slo: Slo, stored: StoredSlo | null) {
  const claim = await claimSlo(db, reach, slo);
  requireOwnChannels(reach, slo.alerts, stored?.definition.alerts);
  requireSloChannels(slo, await selectChannels(db));
  await requireCallees(db, reach, slo.alerts, stored?.definition.alerts);
  return claim;
}

export function deleteSlo(
  database: Database,
  id: string,
  actor: Actor,
  owner?: string,
): Promise<void> {
  return database.transaction(async (tx) => {
    await lockSlos(tx);
    const stored = await selectSlo(tx, id);
    if (stored === null) throw noSlo(id);
    if (stored.owner !== owner) requireUnowned(stored);
    await removeSlo(tx, stored, actor);
  });
}

/** The next apply would undo a change to an SLO from a file. */
export function requireUnowned(stored: StoredSlo | null): void {
  if (stored === null || stored.owner === null) return;
  const { definition, owner } = stored;
  throw new TrustMonitorError('conflict', `${definition.id} was applied by "${owner}"`, {
    hint: 'Change or remove it in the file that defines it, and apply that file.',
  });
}

export function noSlo(id: string): TrustMonitorError {
  const hint = "A monitor's own objective is monitor:ID; it is written with the monitor.";
  return notFound(`objective ${id}`, hint);
}
