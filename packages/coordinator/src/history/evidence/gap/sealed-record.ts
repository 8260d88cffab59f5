/** Witnesses keep incident records encrypted: an agent's operator need not know other regions' monitors. */
import { digestOf, payloadOf } from '@trustmonitor/evidence';
import {
  Envelope,
  MAX_SEALED_RECORD,
  PAYLOAD_TYPES,
  isTrustMonitorError,
  parserOf,
  type SealedRecord,
} from '@trustmonitor/protocol';
import type { SecretBox } from '../../../platform/runtime/secret-box.ts';

/** No monitor has this name. */
const OWNER = '(log)';
const parser = parserOf(Envelope, 'message.malformed');

export function sealRecord(box: SecretBox, digest: string, envelope: Envelope): string | null {
  const sealed = box.seal(OWNER, digest, JSON.stringify(envelope));
  return sealed.length <= MAX_SEALED_RECORD ? sealed : null;
}

/** Null if it is damaged or was not kept. */
export function openRecord(box: SecretBox, { digest, sealed }: SealedRecord): Envelope | null {
  if (sealed === null) return null;
  try {
    const envelope = parser.parseJson(box.open(OWNER, digest, sealed));
    return digestOf(payloadOf(envelope, PAYLOAD_TYPES.record)) === digest ? envelope : null;
  } catch (error) {
    if (isTrustMonitorError(error)) return null;
    throw error;
  }
}
