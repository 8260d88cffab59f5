/**
 * A root file in 32 characters: short enough for a contract, a DNS record or a phone call. Pure.
 *
 * 160 bits of SHA-256 over the whole file, with its keys in the order of their ids;
 * in Crockford's base 32, whose letters cannot be taken for each other.
 */
import type { RootFile } from '@trustmonitor/protocol';
import { canonicalBytes } from '../canonical.ts';
import { sha256 } from '../digest.ts';
import { withoutPin } from './strict.ts';

const ALPHABET = '0123456789ABCDEFGHJKMNPQRSTVWXYZ';
const LETTERS = 32;
const BITS = 5;

/** `7QX2-M0ZP-...`, in eight groups of four. */
export function rootFingerprint(root: RootFile): string {
  const keys = root.keys.toSorted((a, b) => (a.kid < b.kid ? -1 : 1));
  const digest = sha256(canonicalBytes({ ...root, keys }));
  const letters = Array.from({ length: LETTERS }, (_, i) => ALPHABET[bitsAt(digest, i * BITS)]);
  return formatFingerprint(letters.join(''));
}

export const formatFingerprint = (written: string): string =>
  plain(written).replaceAll(/.{4}(?=.)/g, '$&-');

function bitsAt(bytes: Uint8Array, from: number): number {
  const byte = from >> 3;
  const two = ((bytes[byte] ?? 0) << 8) | (bytes[byte + 1] ?? 0);
  return (two >> (16 - BITS - (from & 7))) & (2 ** BITS - 1);
}

/**
 * What a fingerprint vouches for of a root file that came from elsewhere; null for another root. A pin waives proofs,
 * so it is dropped if the fingerprint is that of the keys alone. Ignores case, separators and look-alike characters.
 */
export function rootNamedBy(written: string, root: RootFile): RootFile | null {
  return (
    [root, withoutPin(root)].find((one) => plain(written) === plain(rootFingerprint(one))) ?? null
  );
}

/** Whether the fingerprint names this root's keys, with or without its pin; see `rootNamedBy`. */
export const isFingerprintOf = (written: string, root: RootFile): boolean =>
  rootNamedBy(written, root) !== null;

export const isFingerprint = (written: string): boolean => plain(written).length === LETTERS;

function plain(written: string): string {
  return written
    .toUpperCase()
    .replaceAll('O', '0')
    .replaceAll(/[IL]/g, '1')
    .replaceAll(/[^0-9A-Z]/g, '');
}
