/** Builds the receipts for agents' batches. */
import { decodeBase64, decodeUtf8, digestOf, type OpenedBatch } from '@trustmonitor/evidence';
import {
  Batch,
  Envelope,
  parserOf,
  type Receipt,
  type TrustMonitorError,
} from '@trustmonitor/protocol';

const MAX_REASON = 300;

/** Sent only after COMMIT: the agent may forget the batch. */
export function committed(opened: OpenedBatch): Receipt {
  return receipt(opened, 'committed', '');
}

/** A permanent rejection: the agent sets the batch aside instead of resending it. */
export function refused(opened: OpenedBatch, reason: string): Receipt {
  return receipt(opened, 'refused', reason.slice(0, MAX_REASON));
}

const envelopes = parserOf(Envelope);
const payloads = parserOf(Batch);

/**
 * Like `refused`, for a message that failed verification. The batch is identified from its
 * unverified header, and the receipt goes to the publisher, `agent`. Null if the header is
 * unreadable.
 */
export function refusedUnopened(
  agent: string,
  message: Uint8Array,
  { code, message: why }: TrustMonitorError,
): Receipt | null {
  try {
    const end = message.indexOf(0x0a);
    const head = decodeUtf8(end < 0 ? message : message.subarray(0, end));
    const payload = decodeBase64(envelopes.parseJson(head).payload);
    const { seq } = payloads.parseJson(decodeUtf8(payload));
    const batch = digestOf(payload);
    const reason = `${code}: ${why}`.slice(0, MAX_REASON);
    return { v: 1, agent, seq, batch, status: 'refused', reason };
  } catch {
    return null;
  }
}

function receipt(opened: OpenedBatch, status: Receipt['status'], reason: string): Receipt {
  const { agent, seq } = opened.batch;
  return { v: 1, agent, seq, batch: opened.digest, status, reason, compression: true };
}
