/** Turns an agent's message into verified results or a rejection. */
import {
  openBatch,
  type KeySource,
  type OpenedBatch,
  type TrustedKeyRing,
} from '@trustmonitor/evidence';
import { nodeVerifier } from '@trustmonitor/evidence/node';
import { TrustMonitorError, isTrustMonitorError } from '@trustmonitor/protocol';

/** A raw batch message with its arrival time on the coordinator's clock. */
export interface ReceivedBatch {
  /** The publisher that the broker authorised, taken from the subject. */
  readonly agent: string;
  /** The shard it was sent to, as specified by its jobs (`chooseResultShard`). */
  readonly shard: number;
  readonly message: Uint8Array;
  readonly arrivedAtMs: number;
}

export interface VerifiedBatch {
  readonly accepted: true;
  readonly received: ReceivedBatch;
  readonly shard: number;
  readonly arrivedAtMs: number;
  readonly opened: OpenedBatch;
}

interface RejectedBatch {
  readonly accepted: false;
  readonly shard: number;
  readonly received: ReceivedBatch;
  readonly error: TrustMonitorError;
}

export type CheckedBatch = VerifiedBatch | RejectedBatch;

/**
 * Verifies one batch: signature, canonical bytes, tree head, and each result against the signing
 * key. See `isPermanent` for how rejections are handled.
 *
 * Freshness is checked later against the result's round. Duplicates are caught by the engine and
 * the table's primary key.
 */
export function verifyBatch(
  received: ReceivedBatch,
  keys: KeySource & Pick<TrustedKeyRing, 'isTrusted'>,
): CheckedBatch {
  try {
    const opened = openBatch(received.message, keys, nodeVerifier);
    requireSender(opened, received.agent);
    requireTrusted(opened, keys);
    const { shard, arrivedAtMs } = received;
    return { accepted: true, received, shard, arrivedAtMs, opened };
  } catch (cause) {
    const error = isTrustMonitorError(cause)
      ? cause
      : new TrustMonitorError('internal', 'the batch cannot be opened', { cause });
    return { accepted: false, shard: received.shard, received, error };
  }
}

/** Rejects batches signed with a revoked key. */
function requireTrusted({ key }: OpenedBatch, keys: Pick<TrustedKeyRing, 'isTrusted'>): void {
  if (keys.isTrusted(key)) return;
  throw new TrustMonitorError('batch.invalid', `key ${key.kid} is revoked`);
}

/** The broker knows the sender by its NKey, the signature by its vote key: they must agree. */
function requireSender(opened: OpenedBatch, sender: string): void {
  if (opened.key.agent !== sender) {
    throw new TrustMonitorError(
      'message.malformed',
      `${sender} sent a batch signed by ${opened.key.agent ?? 'nobody'}`,
    );
  }
}

/**
 * Whether resending the same bytes can never succeed. An unknown key may be in the next key ring,
 * and a newer message version is readable after an upgrade, so those batches stay in the agent's
 * spool.
 */
export function isPermanent(error: TrustMonitorError): boolean {
  return error.code !== 'key.unknown' && error.code !== 'message.version';
}
