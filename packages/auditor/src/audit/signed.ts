/** Verifies a logged document against its leaf and the key rings. */
import { encodeHex, verifySoleSignature, type TrustedKeyRing } from '@trustmonitor/evidence';
import { nodeVerifier } from '@trustmonitor/evidence/node';
import { TrustMonitorError, type Envelope, type KeyRole } from '@trustmonitor/protocol';
import type { LoggedLeaf } from './leaf.ts';

/** Requires a single signature by the leaf's key, which must have `role` and not be revoked. */
export function openSigned(
  { index, signatures }: LoggedLeaf,
  envelope: Envelope,
  role: KeyRole,
  ring: TrustedKeyRing,
): { readonly payload: Uint8Array; readonly kid: string } {
  const { payload, key } = verifySoleSignature(
    envelope,
    envelope.payloadType,
    (kid) => ring.find(kid),
    nodeVerifier,
  );
  if (key.role !== role) throw refused(`signed by a key for ${key.role}, not for ${role}`);
  if (encodeHex(key.publicKey) !== signatures[0]?.publicKey) {
    throw refused('the leaf names another key than the one that signed');
  }
  if (key.revokedAtLogSize !== null && index >= key.revokedAtLogSize) {
    throw refused(`its key was revoked at log size ${key.revokedAtLogSize}`);
  }
  return { payload, kid: key.kid };
}

export const refused = (message: string): TrustMonitorError =>
  new TrustMonitorError('key.unknown', message);
