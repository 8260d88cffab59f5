/** Signers whose private key is a node:crypto KeyObject. */
import {
  createPrivateKey,
  createPublicKey,
  generateKeyPairSync,
  sign,
  type KeyObject,
} from 'node:crypto';
import { keyIdOf } from '../ed25519/public-key.ts';
import { plainBytes } from './bytes.ts';
import type { Signer } from '../ed25519/types.ts';

/** A signer that can be written to a key file. */
export interface NodeSigner extends Signer {
  readonly privateKey: KeyObject;
}

/** A signer with a new key from the operating system's randomness. */
export function generateSigner(): NodeSigner {
  // A generated key object shares a lock with its job. Node 20 deadlocks if it collects that job during an export as JWK.
  const { privateKey } = generateKeyPairSync('ed25519', {
    publicKeyEncoding: { type: 'spki', format: 'pem' },
    privateKeyEncoding: { type: 'pkcs8', format: 'pem' },
  });
  return signerOf(createPrivateKey(privateKey));
}

export function signerOf(privateKey: KeyObject): NodeSigner {
  const { x = '' } = createPublicKey(privateKey).export({ format: 'jwk' });
  const publicKey = plainBytes(Buffer.from(x, 'base64url'));
  return {
    kid: keyIdOf(publicKey),
    publicKey,
    privateKey,
    sign: (message) => plainBytes(sign(null, message, privateKey)),
  };
}
