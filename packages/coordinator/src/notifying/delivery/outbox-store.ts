/**
 * What the sender needs of the place where messages wait: PostgreSQL (`postgres-outbox.ts`), or memory while that cannot be
 * written (`memory-outbox.ts`). One test holds both to this contract.
 *
 *     waiting -- it is due, and has its turn (`turns.ts`) --> claimed
 *     claimed -- it is released, fails, or the claim ends --> waiting
 *     claimed -- it arrives, or fails for the last time ----> delivered, or given up
 */
import type { Delivery } from '@trustmonitor/channels';
import type { OutboxError } from '../../recipients/channels/outbox-errors.ts';
import type {
  Claim,
  ClaimedRow,
  ClaimLimits,
  EarlierMessage,
  Failure,
  NewMessage,
  Passer,
  Renewal,
} from '../../recipients/channels/outbox-table.ts';
import type { ChatDraft } from './chat-thread.ts';

export type Outcome = Delivery & { readonly chat?: ChatDraft | undefined };

export interface OutboxStore {
  /** In this order. Also retries at once the messages that the new ones have to wait for. */
  add(messages: readonly NewMessage[]): Promise<void>;
  hasWaiting(): Promise<boolean>;
  /** The channels with a message that has its turn, and when the earliest of each is due. */
  listDue(): Promise<{ channel: string; dueInMs: number }[]>;
  /** The channel's next due message, which is due again after `claimSeconds`. Null if none is due. */
  claim(channel: string, claimSeconds: number, limits?: ClaimLimits): Promise<ClaimedRow | null>;
  /** False if the claim was lost. */
  renew(claim: Claim, renewal: Renewal): Promise<boolean>;
  /** Does not count the attempt. The message yields its turn while it waits. */
  release(claim: Claim, afterSeconds?: number, note?: OutboxError): Promise<void>;
  markDelivered(id: string): Promise<void>;
  markFailed(claim: Claim, failure: Failure): Promise<void>;
  /** Makes these due, unless they are being sent. */
  hurry(ids: readonly string[]): Promise<void>;
  /** Keeps what the service has returned: receipts, questions, and a chat's post. Can be repeated. */
  keepFollowUps(id: string, outcome: Outcome): Promise<void>;
  /** The later messages that were tried before this one. */
  listPassers(row: ClaimedRow): Promise<Passer[]>;
  /** The keys of this message that later ones to its channel have too. */
  listKeysToldLater(id: string): Promise<string[]>;
  /** The messages to its channel before this one that have one of the keys. */
  listEarlier(id: string, keys: readonly string[]): Promise<EarlierMessage[]>;
  /** What the channel's other messages, delivered or on their way, said about these monitors: ungrouped, oldest event first. */
  listLastWords(
    channel: string,
    monitors: readonly string[],
    exceptId?: string,
  ): Promise<unknown[]>;
}
