/** The reverse of setting up a client. It is one transaction, and ends the client and its group, so that nobody inherits them. */
import { markClientRemoved, selectClientEndMs } from '../../platform/store/clients-table.ts';
import {
  TrustMonitorError,
  type ClientRemoval,
  type ClientRemovalInput,
} from '@trustmonitor/protocol';
import { forgetDestinations } from '../../recipients/channels/former-table.ts';
import { CHANNELS } from '../../recipients/channels/resource.ts';
import { endProofLink } from '../../alerting/incidents/share-proof.ts';
import { changeSigned } from '../../alerting/incidents/signed-change.ts';
import { removeOne, type Run } from '../../platform/resources/index.ts';
import { found } from '../../platform/runtime/input-errors.ts';
import { insertAudit } from '../../platform/store/audit.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { endGroup, selectGroupEndMs } from '../../platform/store/tenures/index.ts';
import { lockClaims } from '../../platform/teams/review.ts';
import { endReportLink } from '../../publishing/reports/links.ts';
import { SLAS } from '../../publishing/sla/change-sla.ts';
import { applyBulk, type Caller } from '../monitors/bulk.ts';
import type { MonitorChangeDeps } from '../monitors/change.ts';
import { describeParts, readReporting } from './describe-removal.ts';
import { findClient, type FoundClient } from './find-client.ts';

/** When its last monitor left; null while it has one. */
async function findEndMs(db: Queryable, { client, groupId }: FoundClient): Promise<number | null> {
  if (client !== null) return selectClientEndMs(db, client.definition.id);
  return groupId === null ? null : selectGroupEndMs(db, groupId);
}

export async function previewRemoval(
  db: Queryable,
  input: ClientRemovalInput,
  nowMs: number,
): Promise<ClientRemoval> {
  const client = await findClient(db, input);
  const { email, listLastReports } = await readReporting(db, client, nowMs);
  const lastReports = listLastReports((await findEndMs(db, client)) ?? nowMs);
  return { dryRun: true, ...describeParts(client, input), lastReports, email };
}

function requireUnowned({ removed, kept }: Pick<ClientRemoval, 'removed' | 'kept'>): void {
  const held = [...removed, ...kept].find(({ owner }) => owner !== null);
  if (held === undefined) return;
  const message = `the ${held.kind.replace('_', ' ')} ${held.id} belongs to the owner "${held.owner}"`;
  throw new TrustMonitorError('monitor.owned', message, {
    hint: 'Nothing was changed. Set includeOwned, and take the client out of that file before it is applied again.',
  });
}

/** Throws `not_found` and `monitor.owned`. */
export async function removeClient(
  deps: MonitorChangeDeps,
  input: ClientRemovalInput,
  run: Run,
  { actor, requireScope, confirm }: Caller,
): Promise<ClientRemoval> {
  const { deleteMonitors = false, includeOwned = false } = input;
  const { ids, ...removal } = await changeSigned(deps, actor, async (tx, change) => {
    const by = { ...change, requireScope };
    await lockClaims(tx);
    const client = await findClient(tx, input);
    const { group } = client;
    const subject = group ?? client.client?.definition.id ?? '';
    const parts = describeParts(client, input);
    if (!includeOwned) requireUnowned(parts);
    for (const { resource } of client.own) requireScope(resource.kind.scopes.write);
    if (client.reportLinks.length + client.proofLinks.length > 0) requireScope('incidents:write');
    const { email, listLastReports } = await readReporting(tx, client, run.nowMs);
    const monitors = client.monitors.map(({ definition }) => definition.id);
    // The monitors go first, so that their tenures end while the SLA still applies.
    for (const [was, some] of Map.groupBy(client.monitors, ({ definition }) => definition.group)) {
      const edit = deleteMonitors
        ? { action: 'delete' as const }
        : { action: 'move' as const, group: was === group ? null : was, client: null };
      await applyBulk(
        tx,
        some.map(({ definition }) => definition.id),
        { ...edit, includeOwned: true },
        run,
        by,
      );
    }
    const check = <Stored>(stored: Stored | null): Stored => found(stored, `part of ${subject}`);
    const removing = { run, by, check, isRecipient: true };
    for (const { monitor } of client.monitorSlas)
      await removeOne(tx, SLAS, { ...removing, id: monitor });
    for (const { resource, id } of client.own) {
      await removeOne(tx, resource, { ...removing, id });
      if (resource === CHANNELS) await forgetDestinations(tx, id);
    }
    for (const { id } of client.reportLinks) await endReportLink(tx, id, actor);
    for (const id of client.proofLinks) await endProofLink(tx, id, actor);
    if (client.client !== null) await markClientRemoved(tx, client.client.definition.id);
    if (group !== undefined) await endGroup(tx, group);
    await insertAudit(tx, {
      actor,
      action: 'client.removed',
      subject,
      detail: { deleteMonitors },
    });
    await confirm(tx);
    const lastReports = listLastReports((await findEndMs(tx, client)) ?? run.nowMs);
    return { ids: monitors, dryRun: false, ...parts, lastReports, email };
  });
  deps.loop.monitorsChanged(ids);
  return removal;
}
