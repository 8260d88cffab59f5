/** Signers whose private key is a node:crypto KeyObject. */
import {
  createPrivateKey,
  createPublicKey,
  generateKeyPairSync,
  hkdfSync,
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
  return signerOf(generateKeyPairSync('ed25519').privateKey);
}

/** What precedes the 32 bytes of an Ed25519 private key in PKCS#8 (RFC 8410, section 10.3). */
const PKCS8_PREFIX = Buffer.from('302e020100300506032b657004220420', 'hex');

/** The same signer for the same random secret and label, by HKDF-SHA-256. */
export function deriveSigner(secret: string, label: string): NodeSigner {
  const key = Buffer.concat([PKCS8_PREFIX, Buffer.from(hkdfSync('sha256', secret, '', label, 32))]);
  return signerOf(createPrivateKey({ key, format: 'der', type: 'pkcs8' }));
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
