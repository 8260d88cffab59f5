/**
 * A key ring is dated by the machine that signs it, whose clock may be a little ahead. A record that is signed under
 * it before that date would never verify.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { decodeUtf8, payloadOf } from '@trustmonitor/evidence';
import { PAYLOAD_TYPES, type Envelope, type KeyRing } from '@trustmonitor/protocol';
import type { Clock } from '../../platform/runtime/clock.ts';

/** Shorter than the time after which our clients give up. */
const LONGEST_WAIT_MS = 20_000;

/** Resolves when the network's time has reached the date of the ring, if that is near. */
export async function awaitIssue(envelope: Envelope, clock: Clock): Promise<void> {
  const aheadMs = readIssuedMs(envelope) - clock();
  if (aheadMs > 0 && aheadMs <= LONGEST_WAIT_MS) await sleep(aheadMs + 1);
}

/** NaN if it cannot be read, which its verification reports. */
function readIssuedMs(envelope: Envelope): number {
  try {
    const ring = JSON.parse(decodeUtf8(payloadOf(envelope, PAYLOAD_TYPES.keyring))) as KeyRing;
    return Date.parse(ring.issuedAt);
  } catch {
    return NaN;
  }
}
