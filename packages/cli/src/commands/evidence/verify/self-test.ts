/** A verifier whose cryptography fails, as in OpenSSL's FIPS mode, would call every file forged. */
import { nodeVerifier } from '@trustmonitor/evidence/node';
import { TrustMonitorError } from '@trustmonitor/protocol';

/** Test 1 of RFC 8032, section 7.1, which signs the empty message. */
const KEY = 'd75a980182b10ab7d54bfed3c964073a0ee172f3daa62325af021a68f707511a';
const SIGNATURE =
  'e5564300c360ac729086e2cc806e828a84877f1eb8e5d974d873e065224901555fb8821590a33bacc61e39701cf9b46bd25bf5f0595bbe24655141438e7a100b';

export function requireWorkingSignatures(): void {
  let cause: unknown;
  try {
    const [key, signature] = [Uint8Array.fromHex(KEY), Uint8Array.fromHex(SIGNATURE)];
    if (nodeVerifier.verify(key, new Uint8Array(), signature)) return;
  } catch (error) {
    cause = error;
  }
  throw new TrustMonitorError('config.invalid', 'this Node.js cannot check Ed25519 signatures', {
    hint: 'run the verifier without FIPS mode, or with Node.js from nodejs.org',
    cause,
  });
}
