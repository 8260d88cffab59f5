/** Writes regular files as a ustar archive (POSIX.1-2017, pax), with fixed times and owners. */
import { createReadStream } from 'node:fs';
import { stat } from 'node:fs/promises';
import { CHUNK_BYTES } from './file-cache.ts';

export type TarEntry = { readonly target: string; readonly mode?: number } & (
  | { readonly source: string }
  | { readonly content: string }
);

const BLOCK_BYTES = 512;
const MAX_NAME_BYTES = 100;
const MAX_PREFIX_BYTES = 155;
const MODIFIED_S = Date.UTC(2000, 0) / 1_000;

export async function* writeTar(entries: readonly TarEntry[]): AsyncGenerator<Uint8Array> {
  for (const entry of entries) {
    const bytes =
      'source' in entry ? (await stat(entry.source)).size : Buffer.byteLength(entry.content);
    yield writeHeader(entry, bytes);
    if ('source' in entry) yield* createReadStream(entry.source, { highWaterMark: CHUNK_BYTES });
    else yield Buffer.from(entry.content);
    if (bytes % BLOCK_BYTES !== 0) yield Buffer.alloc(BLOCK_BYTES - (bytes % BLOCK_BYTES));
  }
  yield Buffer.alloc(2 * BLOCK_BYTES);
}

function writeHeader({ target, mode = 0o644 }: TarEntry, bytes: number): Buffer {
  const slash = target.lastIndexOf('/');
  const [prefix, name] = [target.slice(0, Math.max(slash, 0)), target.slice(slash + 1)];
  if (Buffer.byteLength(name) > MAX_NAME_BYTES || Buffer.byteLength(prefix) > MAX_PREFIX_BYTES)
    throw new Error(`the path ${target} is too long for a tar archive`);
  const octal = (value: number, digits: number): string =>
    `${value.toString(8).padStart(digits, '0')}\0`;
  const [owner, group, blankChecksum, regularFile] = [octal(0, 7), octal(0, 7), ' '.repeat(8), '0'];
  const numbers = [octal(mode, 7), owner, group, octal(bytes, 11), octal(MODIFIED_S, 11)];
  const header = Buffer.alloc(BLOCK_BYTES);
  header.write(name, 0);
  header.write([...numbers, blankChecksum, regularFile].join(''), 100);
  header.write('ustar\u000000', 257);
  header.write(prefix, 345);
  const checksum = header.reduce((sum, byte) => sum + byte, 0);
  header.write(octal(checksum, 6), 148);
  return header;
}
