/** Signs and verifies agents' traffic reports. */
import {
  Envelope,
  PAYLOAD_TYPES,
  parserOf,
  trafficReportParser,
  type TrafficReport,
} from '@trustmonitor/protocol';
import { canonicalBytes, canonicalText, parseCanonical } from '../canonical.ts';
import { signEnvelope, verifySoleSignature } from '../dsse.ts';
import type { SignatureVerifier, Signer } from '../ed25519/types.ts';
import { encodeUtf8 } from '../encoding/text.ts';
import { malformed } from '../errors.ts';
import { requireRole } from '../keyring/role.ts';
import type { KeySource, TrustedKey } from '../keyring/types.ts';
import { MAX_DEPTH, MAX_TRAFFIC_BYTES } from '../limits.ts';

const envelopeParser = parserOf(Envelope, 'message.malformed');
const limits = { maxBytes: MAX_TRAFFIC_BYTES, maxDepth: MAX_DEPTH };

export interface OpenedTraffic {
  readonly report: TrafficReport;
  readonly key: TrustedKey;
}

export function sealTraffic(report: TrafficReport, signer: Signer): Uint8Array {
  const envelope = signEnvelope(PAYLOAD_TYPES.traffic, canonicalBytes(report), signer);
  return encodeUtf8(canonicalText(envelope));
}

/**
 * Throws `input.too_large`, `message.malformed`, `message.version`, `key.unknown` (no such key, or not an
 * agent's vote key) or `signature.invalid`. Callers check revocation.
 */
export function openTraffic(
  message: Uint8Array,
  keys: KeySource,
  verifier: SignatureVerifier,
): OpenedTraffic {
  const envelope = envelopeParser.parse(
    parseCanonical(message, limits, 'the report'),
    'the envelope',
  );
  const { payload, key } = verifySoleSignature(
    envelope,
    PAYLOAD_TYPES.traffic,
    (kid) => keys.key(kid),
    verifier,
  );
  requireRole(key, 'agent-vote');
  const report = trafficReportParser.parse(parseCanonical(payload, limits, 'the report'));
  if (report.network !== keys.network || report.agent !== key.agent) {
    throw malformed(`the report names ${report.agent} of ${report.network}, its key does not`);
  }
  return { report, key };
}
