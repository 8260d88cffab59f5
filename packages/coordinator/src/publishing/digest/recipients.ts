/** Changes who gets the weekly digest. */
import type { WeeklyDigest, WeeklyDigestInput } from '@trustmonitor/protocol';
import { isDeepStrictEqual } from 'node:util';
import { replaceRecipients, selectDigest } from './digest-table.ts';
import { insertAudit, type Actor } from '../../platform/store/audit.ts';
import type { Database } from '../../platform/store/database.ts';
import { requireEmailChannel } from '../../platform/store/channels.ts';

export async function setRecipients(
  database: Database,
  input: WeeklyDigestInput,
  actor: Actor,
): Promise<WeeklyDigest> {
  await requireEmailChannel(database, input.channel, '/channel');
  return database.transaction(async (tx) => {
    const before = await selectDigest(tx);
    await replaceRecipients(tx, input);
    const after = await selectDigest(tx);
    if (isDeepStrictEqual(before.spec, after.spec)) return after;
    await insertAudit(tx, { actor, action: 'digest.written', subject: 'digest', detail: input });
    return after;
  });
}

export function turnDigestOff(database: Database, actor: Actor): Promise<void> {
  return database.transaction(async (tx) => {
    await replaceRecipients(tx, null);
    await insertAudit(tx, { actor, action: 'digest.deleted', subject: 'digest' });
  });
}
