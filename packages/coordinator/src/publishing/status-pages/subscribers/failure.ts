/** Records a message that a subscriber did not get. Only the receiver's permanent refusal suspends. */
import { cleanText } from '@trustmonitor/protocol';
import { RecipientRefused } from '../../../alerting/channels/send-mail.ts';
import { errorText } from '../../../platform/runtime/errors.ts';
import { insertAudit, SYSTEM } from '../../../platform/store/audit.ts';
import type { Database } from '../../../platform/store/database.ts';
import { markFailed, markSuspended } from '../tables/subscribers-table.ts';
import { backOffSeconds } from '../../../alerting/channels/delivery-backoff.ts';

const MAX_ERROR = 400;

export async function recordFailure(
  database: Database,
  {
    page,
    secret,
    failures = 0,
  }: { readonly page: string; readonly secret: string; readonly failures?: number },
  cause: unknown,
): Promise<void> {
  const error = cleanText(errorText(cause).slice(0, MAX_ERROR));
  const blame = cause instanceof RecipientRefused ? cause.blame : null;
  if (blame !== 'gone') {
    const retryInSeconds = backOffSeconds(failures + 1, 'slowly');
    return markFailed(database, secret, { error, isOurs: blame === null, retryInSeconds });
  }
  await database.transaction(async (tx) => {
    const subscriber = await markSuspended(tx, secret, error);
    if (subscriber === null) return;
    const action = 'status_page.subscriber_suspended';
    await insertAudit(tx, { actor: SYSTEM, action, subject: page, detail: { subscriber } });
  });
}
