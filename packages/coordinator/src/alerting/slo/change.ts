/** Why an SLO that spans several monitors cannot be written alone. */
import { type Slo, TrustMonitorError } from '@trustmonitor/protocol';
import { requireSloChannels, claimSlo } from './write.ts';
import { selectChannels } from '../../platform/store/channels.ts';
import type { StoredSlo } from './slos-table.ts';
import { notFound } from '../../platform/runtime/input-errors.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { requireOwnChannels, type Reach } from '../../platform/teams/index.ts';
import { requireCallees } from '../../recipients/on-call/own-alerts.ts';

/** Returns its teams. Throws for monitors or recipients that the caller cannot choose. */
export async function admitSlo(db: Queryable, reach: Reach, slo: Slo, stored: StoredSlo | null) {
  const claim = await claimSlo(db, reach, slo);
  requireOwnChannels(reach, slo.alerts, stored?.definition.alerts);
  requireSloChannels(slo, await selectChannels(db));
  await requireCallees(db, reach, slo.alerts, stored?.definition.alerts);
  return claim;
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
  const hint = "A monitor's own SLO is monitor:ID; it is written with the monitor.";
  return notFound(`SLO ${id}`, hint);
}
