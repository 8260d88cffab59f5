/** An id with its signature, in 43 characters: short enough for a link in an SMS. */
import { createHmac, timingSafeEqual } from 'node:crypto';
import type { SecretBox } from './secret-box.ts';

/** `purpose` keeps the signature of one kind of link from passing for another. */
export function signId(box: SecretBox, purpose: string, uuid: string): string {
  const id = Buffer.from(uuid.replaceAll('-', ''), 'hex');
  const signature = createHmac('sha256', box.deriveKey(purpose)).update(id).digest();
  return Buffer.concat([id, signature.subarray(0, 16)]).toString('base64url');
}

/** The id that it claims; null if it is malformed. */
export function claimedId(signed: string): string | null {
  if (!/^[\w-]{43}$/.test(signed)) return null;
  const hex = Buffer.from(signed, 'base64url').toString('hex', 0, 16);
  return hex.replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-');
}

export function isSigned(box: SecretBox, purpose: string, signed: string): boolean {
  const id = claimedId(signed);
  return id !== null && timingSafeEqual(Buffer.from(signId(box, purpose, id)), Buffer.from(signed));
}
