/** When a message of the outbox is tried again. */
import type { FailedDelivery } from '@trustmonitor/channels';
import { retryInSeconds } from '../../recipients/channels/delivery-backoff.ts';
import { isFormerAddress } from '../../recipients/channels/former-table.ts';
import type { ClaimedRow } from '../../recipients/channels/outbox-table.ts';

/**
 * After a partial delivery, failed recipients are retried for about 15 minutes, longer than
 * greylisting takes. An address that still fails then is most likely dead.
 */
const MAX_ATTEMPTS_IN_PART = 10;

/** The delay in seconds; null to give up. */
export function nextTryOf(
  row: ClaimedRow,
  delivery: FailedDelivery,
  random = Math.random,
): number | null {
  const { recipients, attempts, unconfirmed } = row;
  // It may have been replaced because it is dead, and nobody can repair it.
  if (isFormerAddress(row.channel) && attempts >= MAX_ATTEMPTS_IN_PART) return null;
  if (delivery.refusedFor === undefined || delivery.retry === 'unconfirmed')
    return retryInSeconds(attempts, delivery, unconfirmed, random);
  // The first partial failure is always retried, regardless of earlier attempts.
  if (recipients !== null && attempts >= MAX_ATTEMPTS_IN_PART) return null;
  return retryInSeconds(attempts, { ...delivery, retry: 'soon' }, 0, random);
}
