/**
 * The outbox's errors that code acts on. Code reads `error_code`, and `last_error` is only shown to people.
 * Any other failure has no code.
 */
import { failedDelivery, type FailedDelivery } from '@trustmonitor/channels';

/** Why a message is given up, although nobody misses it. */
const DROPPED = {
  withheld: 'withheld: the person may no longer see this alert',
  superseded: 'superseded: a newer message about the same alert was sent first',
  not_redialled: 'not answered, and not called again: the alert no longer waits for it',
  /** Also for the recovery of such a page. */
  not_owed: 'not sent: the alert was resolved or acknowledged before its page arrived',
} as const;

type DropReason = keyof typeof DROPPED;

/** `held`: a page waits for the end of a hold. `unanswered`: no person took the last call. */
export type OutboxErrorCode = DropReason | 'held' | 'unanswered';

export interface OutboxError {
  readonly error: string;
  readonly code?: OutboxErrorCode | undefined;
}

/** A failed delivery, with the reason if it was dropped on purpose. */
export interface Undelivered extends FailedDelivery {
  readonly code?: DropReason;
}

export const dropMessage = (code: DropReason): Undelivered => ({
  ...failedDelivery('never', DROPPED[code]),
  code,
});

export const HELD: OutboxError = {
  code: 'held',
  error: 'held: for example by a silence, maintenance or quiet hours',
};

/** The codes of messages that were given up, although nobody misses them. */
export const NOT_MISSED = Object.keys(DROPPED);

/** The codes of messages that were given up, and of which their reader knows nothing. */
export const NEVER_SENT: readonly OutboxErrorCode[] = ['not_owed', 'superseded'];

/** SQL: whether a message waits for its channel, and not for the end of a hold. */
export const IS_UNDELIVERED = `delivered_at is null and given_up_at is null and error_code is distinct from 'held'`;
