/**
 * Lists a ZIP archive by its central directory (PKWARE's APPNOTE, 4.3). Nothing is written to disk, so names are only
 * labels. fflate's own reader believes the stated sizes, and keeps only one of two entries with the same name.
 */
import { strFromU8 } from 'fflate/browser';
import { malformed } from '../errors.ts';
import { MAX_CONTAINER_BYTES } from '../limits.ts';
import type { Budget, Entry } from './budget.ts';

const SIGNATURES = { local: 0x04034b50, central: 0x02014b50, end: 0x06054b50, locator: 0x07064b50 };
const [STORED, DEFLATED] = [0, 8];
const END_BYTES = 22;
const MAX_COMMENT_BYTES = 0xffff;
/** Stands for a number that is in the ZIP64 field. */
const ESCAPE = 0xffff_ffff;

const damaged = () => malformed('the ZIP archive is cut off or damaged: download it again');

export const isZip = (bytes: Uint8Array): boolean =>
  bytes.length >= 4 && [SIGNATURES.local, SIGNATURES.end].includes(uint(bytes, 0, 4));

/** Without folders. Throws `message.malformed` or `input.too_large`. */
export function listZip(zip: Uint8Array, budget: Budget): Entry[] {
  const { count, start } = findDirectory(zip);
  const entries: Entry[] = [];
  let next = start;
  for (let i = 0; i < count; i++) {
    const at = next;
    if (uint(zip, at, 4) !== SIGNATURES.central) throw damaged();
    budget.countFile();
    const spelt = slice(zip, at + 46, uint(zip, at + 28, 2));
    const extra = slice(zip, at + 46 + spelt.length, uint(zip, at + 30, 2));
    next += 46 + spelt.length + extra.length + uint(zip, at + 32, 2);
    // Windows PowerShell writes backslashes.
    const name = strFromU8(spelt).replaceAll('\\', '/');
    if (!name.endsWith('/')) entries.push({ name, read: () => readEntry(zip, at, extra, budget) });
  }
  // Other programs would show the entries that the count leaves out.
  if (uint(zip, next, 4) === SIGNATURES.central) throw damaged();
  return entries;
}

function findDirectory(zip: Uint8Array): { count: number; start: number } {
  const last = zip.length - END_BYTES;
  for (let at = last; at >= Math.max(0, last - MAX_COMMENT_BYTES); at--) {
    if (uint(zip, at, 4) !== SIGNATURES.end) continue;
    if (at < 20 || uint(zip, at - 20, 4) !== SIGNATURES.locator) {
      return { count: uint(zip, at + 10, 2), start: uint(zip, at + 16, 4) };
    }
    const end64 = uint(zip, at - 12, 8);
    return { count: uint(zip, end64 + 32, 8), start: uint(zip, end64 + 48, 8) };
  }
  throw damaged();
}

function readEntry(zip: Uint8Array, at: number, extra: Uint8Array, budget: Budget): Uint8Array {
  if (uint(zip, at + 8, 2) % 2 === 1)
    throw malformed('it has a password: unpack the archive first');
  const method = uint(zip, at + 10, 2);
  if (method !== STORED && method !== DEFLATED) {
    throw malformed('it is not compressed with deflate: unpack the archive first');
  }
  let escaped = 0;
  const field = (offset: number): number => {
    const value = uint(zip, at + offset, 4);
    return value === ESCAPE ? uint(findZip64(extra), 8 * escaped++, 8) : value;
  };
  const [size, packedSize, local] = [field(24), field(20), field(42)];
  if (uint(zip, local, 4) !== SIGNATURES.local) throw damaged();
  const start = local + 30 + uint(zip, local + 26, 2) + uint(zip, local + 28, 2);
  const packed = slice(zip, start, packedSize);
  if (method === STORED) budget.countBytes(packedSize);
  const bytes = method === STORED ? packed : budget.inflate(packed, MAX_CONTAINER_BYTES);
  if (bytes.length !== size) throw damaged();
  return bytes;
}

function findZip64(extra: Uint8Array): Uint8Array {
  let at = 0;
  while (uint(extra, at, 2) !== 1) at += 4 + uint(extra, at + 2, 2);
  return slice(extra, at + 4, uint(extra, at + 2, 2));
}

function slice(bytes: Uint8Array, at: number, length: number): Uint8Array {
  if (at + length > bytes.length) throw damaged();
  return bytes.subarray(at, at + length);
}

/** Little-endian. */
const uint = (bytes: Uint8Array, at: number, length: 2 | 4 | 8): number =>
  slice(bytes, at, length).reduceRight((value, byte) => value * 256 + byte, 0);
