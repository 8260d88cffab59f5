/** Sets or deletes a monitor's SLA: one transaction each, with its audit entry. */
import { isDeepStrictEqual } from 'node:util';
import { requireTimezone, TrustMonitorError, type Sla } from '@trustmonitor/protocol';
import type { Clock } from '../../platform/runtime/clock.ts';
import { digestOfState } from '../../platform/runtime/state-digest.ts';
import { notFound } from '../../platform/runtime/input-errors.ts';
import { insertAudit, type Actor } from '../../platform/store/audit.ts';
import type { Database, Queryable } from '../../platform/store/database.ts';
import { selectMonitor } from '../../platform/store/monitors.ts';
import { requireSender } from '../documents/report/sender.ts';
import { selectRevisionsNumbered } from '../reports/history-table.ts';
import { startOfMonthIn } from '../reports/period.ts';
import { deleteSla, selectSla, upsertSla, type StoredSla } from '../reports/sla-table.ts';
import { requireEmailChannel } from '../../platform/store/channels.ts';

/** Called only if the recipients change, with the new ones. Throws if the caller may not do that. */
export type EmailGuard = (email: Sla['email']) => void;

export async function writeSla(
  { database, clock }: { readonly database: Database; readonly clock: Clock },
  id: string,
  sla: Sla,
  actor: Actor,
  guard: EmailGuard,
): Promise<void> {
  requireTimezone(sla.timezone, '/timezone');
  await database.transaction(async (tx) => {
    if ((await selectMonitor(tx, id)) === null) throw notFound(`monitor ${id}`);
    const stored = await selectSla(tx, id);
    if (!isDeepStrictEqual(stored?.definition.email, sla.email)) guard(sla.email);
    await requireEmailChannel(tx, sla.email?.channel, '/email/channel');
    await requireRevisions(tx, id, sla.agreedRevisions ?? []);
    if (sla.statusPage !== stored?.definition.statusPage)
      await requireSender(tx, [id], sla.statusPage);
    const [before, after] = [stored && digestOfState(stored.definition), digestOfState(sla)];
    if (before === after) return;
    await upsertSla(tx, id, sla, startOfMonthIn(clock(), sla.timezone));
    await insertAudit(tx, { actor, action: 'sla.updated', subject: id, before, after });
  });
}

export function removeSla(
  database: Database,
  id: string,
  actor: Actor,
  guard: EmailGuard,
): Promise<void> {
  return database.transaction(async (tx) => {
    const { definition } = await requireSla(tx, id);
    if (definition.email !== undefined) guard(undefined);
    const before = digestOfState(definition);
    await deleteSla(tx, id);
    await insertAudit(tx, { actor, action: 'sla.deleted', subject: id, before });
  });
}

async function requireRevisions(
  db: Queryable,
  id: string,
  agreed: readonly number[],
): Promise<void> {
  const known = (await selectRevisionsNumbered(db, id, agreed)).map(({ revision }) => revision);
  const unknown = agreed.findIndex((revision) => !known.includes(revision));
  if (unknown === -1) return;
  throw new TrustMonitorError('input.invalid', `${id} has no revision ${agreed[unknown]}`, {
    where: `/agreedRevisions/${unknown}`,
    hint: `Name one of its revisions, or agree to today's: trustmonitor sla set ${id} --agreed current`,
  });
}

export async function requireSla(db: Queryable, id: string): Promise<StoredSla> {
  const stored = await selectSla(db, id);
  if (stored !== null) return stored;
  throw new TrustMonitorError('not_found', `${id} has no SLA`, {
    hint: `Set one: trustmonitor sla set ${id} --credit 99.9=10`,
  });
}
