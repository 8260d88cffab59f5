/** The outbox in PostgreSQL, which all coordinators share. */
import type { Queryable } from '../../platform/store/database.ts';
import { selectLastDelivered } from '../../recipients/channels/deliveries-table.ts';
import * as table from '../../recipients/channels/outbox-table.ts';
import { insertQuestions } from '../../recipients/channels/questions-table.ts';
import { insertReceipts } from '../../recipients/channels/receipts-table.ts';
import { recordChatMessage } from './chat-thread.ts';
import type { Outcome, OutboxStore } from './outbox-store.ts';

/** `onFollowUps` is called when they are stored, so that their readers can start. */
export function postgresOutbox(
  db: Queryable,
  onFollowUps?: (outcome: Outcome) => void,
): OutboxStore {
  return {
    add: (messages) => table.insertOutboxInOrder(db, messages),
    hasWaiting: () => table.hasWaitingMessages(db),
    listDue: () => table.selectOutboxDue(db),
    claim: (...args) => table.claimOutbox(db, ...args),
    renew: (...args) => table.renewClaim(db, ...args),
    release: (...args) => table.releaseClaim(db, ...args),
    markDelivered: (id) => table.markDelivered(db, id),
    markFailed: (...args) => table.markFailed(db, ...args),
    hurry: (ids) => table.hurryMessages(db, ids),
    async keepFollowUps(id, outcome) {
      const { receipts, questions, chat, post } = outcome;
      if (receipts !== undefined) await insertReceipts(db, id, receipts);
      if (questions !== undefined) await insertQuestions(db, id, questions);
      if (chat && post) await recordChatMessage(db, id, chat, post);
      onFollowUps?.(outcome);
    },
    listPassers: (row) => table.selectPassers(db, row),
    listKeysToldLater: (id) => table.selectKeysToldLater(db, id),
    listEarlier: (...args) => table.selectEarlierMessages(db, ...args),
    listLastWords: (...args) => selectLastDelivered(db, ...args),
  };
}
