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
    if (!(await deleteSubscriber(tx, page, subscriber))) {
      throw new TrustMonitorError('not_found', `${page} has no subscriber ${subscriber}`);
    }
    const detail = { subscriber };
    await insertAudit(tx, { actor, action: 'status_page.unsubscribed', subject: page, detail });
  });
}
