/**
 * Private keys under a passphrase: PKCS#8 EncryptedPrivateKeyInfo (RFC 5958) with PBES2 (RFC 8018):
 * PBKDF2 with HMAC-SHA-256, AES-256-CBC. `openssl pkey` and node:crypto read it.
 *
 * node:crypto writes this format too, but with a fixed 2,048 rounds.
 */
import { createCipheriv, pbkdf2Sync, randomBytes, type KeyObject } from 'node:crypto';
import { numberToVarBytesBE } from '@noble/curves/utils.js';
import { writeDer, TAG } from '../x509/der.ts';

/** OWASP's figure for PBKDF2 with HMAC-SHA-256. Its top bit is clear, as a positive DER integer requires. */
const ROUNDS = 600_000;
const SALT_BYTES = 16;
const IV_BYTES = 16;
const KEY_BYTES = 32;

const OID = {
  pbes2: [0x2a, 0x86, 0x48, 0x86, 0xf7, 0x0d, 0x01, 0x05, 0x0d],
  pbkdf2: [0x2a, 0x86, 0x48, 0x86, 0xf7, 0x0d, 0x01, 0x05, 0x0c],
  hmacWithSha256: [0x2a, 0x86, 0x48, 0x86, 0xf7, 0x0d, 0x02, 0x09],
  aes256Cbc: [0x60, 0x86, 0x48, 0x01, 0x65, 0x03, 0x04, 0x01, 0x2a],
} as const;

/** PEM text: `-----BEGIN ENCRYPTED PRIVATE KEY-----`. */
export function encryptPrivateKey(key: KeyObject, passphrase: string): string {
  const salt = randomBytes(SALT_BYTES);
  const iv = randomBytes(IV_BYTES);
  const derived = pbkdf2Sync(passphrase, salt, ROUNDS, KEY_BYTES, 'sha256');
  const cipher = createCipheriv('aes-256-cbc', derived, iv);
  const plain = key.export({ type: 'pkcs8', format: 'der' });
  const sealed = Buffer.concat([cipher.update(plain), cipher.final()]);
  const prf = sequence(oid('hmacWithSha256'), writeDer(TAG.null));
  const derivation = sequence(octets(salt), writeDer(TAG.integer, numberToVarBytesBE(ROUNDS)), prf);
  const scheme = sequence(
    sequence(oid('pbkdf2'), derivation),
    sequence(oid('aes256Cbc'), octets(iv)),
  );
  return pem(sequence(sequence(oid('pbes2'), scheme), octets(sealed)));
}

const sequence = (...parts: readonly Uint8Array[]) => writeDer(TAG.sequence, ...parts);
const octets = (bytes: Uint8Array) => writeDer(TAG.octets, bytes);
const oid = (name: keyof typeof OID) => writeDer(TAG.oid, Uint8Array.from(OID[name]));

function pem(content: Uint8Array): string {
  const lines =
    Buffer.from(content)
      .toString('base64')
      .match(/.{1,64}/g) ?? [];
  const label = 'ENCRYPTED PRIVATE KEY';
  return `-----BEGIN ${label}-----\n${lines.join('\n')}\n-----END ${label}-----\n`;
}
