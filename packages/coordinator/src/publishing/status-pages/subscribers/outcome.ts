/** Records what became of a message to a subscriber. Only the receiver's permanent refusal suspends. */
import type { Outcome } from '../../../recipients/channels/mail/queue.ts';
import { insertAudit, SYSTEM } from '../../../platform/store/audit.ts';
import type { Database } from '../../../platform/store/database.ts';
import {
  markFailed,
  markHeld,
  markIdle,
  markSent,
  markSuspended,
} from '../tables/subscribers-table.ts';

/** `sentUntil` is the subscriber's cursor after this outcome. */
export async function recordOutcome(
  database: Database,
  { page, secret }: { readonly page: string; readonly secret: string },
  outcome: Outcome,
  sentUntil: Date,
): Promise<void> {
  if (outcome.state === 'held') return markHeld(database, secret, outcome.error);
  if (outcome.state === 'sent') return markSent(database, secret, sentUntil);
  if (outcome.state === 'refused') {
    // The page's quiet span may move on before the next attempt.
    await markIdle(database, [secret], sentUntil);
    return markFailed(database, secret, outcome);
  }
  await database.transaction(async (tx) => {
    const subscriber = await markSuspended(tx, secret, outcome.error);
    if (subscriber === null) return;
    const action = 'status_page.subscriber_suspended';
    await insertAudit(tx, { actor: SYSTEM, action, subject: page, detail: { subscriber } });
  });
}
