/** Keys of certificates that OpenSSL accepts, and for which Chromium offers no signature algorithm. */
import type { X509Certificate } from 'node:crypto';
import type { Run } from '../run.ts';

/** By Node's name of the curve, or else of the key's type. */
const UNSUPPORTED: Readonly<Record<string, string>> = {
  secp521r1: 'ECDSA on P-521',
  ed25519: 'Ed25519',
  ed448: 'Ed448',
};

export function findUnsupportedKey(certificate: X509Certificate): string | undefined {
  try {
    const { asymmetricKeyType = '', asymmetricKeyDetails } = certificate.publicKey;
    return UNSUPPORTED[asymmetricKeyDetails?.namedCurve ?? asymmetricKeyType];
  } catch {
    // A key that OpenSSL cannot read has failed the handshake already.
    return undefined;
  }
}

export function warnOfUnsupportedKeys({ handshakes, warn }: Run): void {
  for (const { issued } of handshakes) {
    const { subject, unsupportedKey: key } = issued;
    if (key !== undefined)
      warn(
        'cert_key_unsupported',
        `the key of ${subject} is ${key}, which Chromium does not support`,
      );
  }
}
