/** Verifies a file with the browser's cryptography and clock. */
import {
  nobleVerifier,
  readProof,
  type Authorities,
  type Proof,
  type Trust,
} from '@trustmonitor/evidence';

export const verifyFile = (bytes: Uint8Array, trust: Trust, authorities?: Authorities): Proof =>
  readProof(bytes, trust, { verifier: nobleVerifier, authorities, nowMs: Date.now() });
