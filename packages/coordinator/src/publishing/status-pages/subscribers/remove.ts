/** An operator removes a subscriber. */
import type { Uuid7 } from '@trustmonitor/protocol';
import { TrustMonitorError } from '@trustmonitor/protocol';
import { insertAudit, type Actor } from '../../../platform/store/audit.ts';
import { deleteSubscriber } from '../tables/subscribers-table.ts';
import type { Database } from '../../../platform/store/database.ts';

export function removeSubscriber(
  database: Database,
  page: string,
  subscriber: Uuid7,
  actor: Actor,
): Promise<void> {
  return database.transaction(async (tx) => {
    const address = await deleteSubscriber(tx, page, subscriber);
    if (address === null) {
      throw new TrustMonitorError('not_found', `${page} has no subscriber ${subscriber}`);
    }
    // The audit log is permanent, so it keeps only enough of an email address to recognise it.
    const detail = { subscriber, address: address.replace(/^(.)[^@]*@/u, '$1…@') };
    await insertAudit(tx, { actor, action: 'status_page.unsubscribed', subject: page, detail });
  });
}
