/**
 * A source's key: a stored id and its signature, so that a wrong key costs no query. It has 32 hexadecimal
 * digits, like those that senders know from PagerDuty.
 */
import { createHmac, randomBytes, timingSafeEqual } from 'node:crypto';
import { notFound } from '../../platform/runtime/input-errors.ts';
import type { SecretBox } from '../../platform/runtime/secret-box.ts';

const ID_DIGITS = 10;

export const newKeyId = (): string => randomBytes(ID_DIGITS / 2).toString('hex');

export function signKey(box: SecretBox, keyId: string): string {
  const signature = createHmac('sha256', box.deriveKey('source key')).update(keyId).digest('hex');
  return (keyId + signature).slice(0, 32);
}

export const unknownKey = () =>
  notFound('source with this key', '`trustmonitor sources show ID` prints the address and key.');

/** Throws `not_found`. */
export function readKeyId(box: SecretBox, key: unknown): string {
  if (typeof key !== 'string' || !/^[0-9a-f]{32}$/.test(key)) throw unknownKey();
  const keyId = key.slice(0, ID_DIGITS);
  if (!timingSafeEqual(Buffer.from(signKey(box, keyId)), Buffer.from(key))) throw unknownKey();
  return keyId;
}
