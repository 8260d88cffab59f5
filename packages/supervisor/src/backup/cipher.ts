/**
 * The payload of an age file (c2sp.org/age). The library writes and opens the header. Its cipher is
 * plain JavaScript, with which gigabytes would take minutes longer than with OpenSSL's.
 */
import { createCipheriv, createDecipheriv, hkdfSync } from 'node:crypto';
import { Decrypter, Encrypter, identityToRecipient } from 'age-encryption';
import { inPieces } from './in-pieces.ts';

const TAG_BYTES = 16;
const NONCE_BYTES = 16;
const PLAIN_BYTES = 64 * 1024;
const CHUNK_BYTES = PLAIN_BYTES + TAG_BYTES;
const MAX_HEADER_BYTES = 16 * 1024;

/** If `bytes` throws, the last chunk is missing, without which the file is invalid. */
export async function* encrypt(bytes: AsyncIterable<Uint8Array>, identity: string) {
  const encrypter = new Encrypter();
  encrypter.addRecipient(await identityToRecipient(identity));
  // An empty file with a new key and nonce. Its only chunk is dropped.
  const start = Buffer.from(await encrypter.encrypt(new Uint8Array())).subarray(0, -TAG_BYTES);
  const [key] = await openHeader(start, identity);
  yield start;
  let before: Buffer | null = null;
  let counter = 0;
  for await (const plain of inPieces(bytes, PLAIN_BYTES)) {
    if (before !== null) yield sealChunk(before, key, counter++, false);
    before = plain;
  }
  yield sealChunk(before ?? Buffer.alloc(0), key, counter, true);
}

/** Yields only what is authenticated, and throws unless the last chunk is marked as the last. */
export async function* decrypt(bytes: AsyncIterable<Uint8Array>, identity: string) {
  let rest: Buffer = Buffer.alloc(0);
  let key: Buffer | null = null;
  let counter = 0;
  for await (const more of bytes) {
    // Only the chunk on the border is copied.
    const missing = CHUNK_BYTES - rest.length;
    if (key !== null && more.length > missing) {
      yield openChunk(Buffer.concat([rest, more.subarray(0, missing)]), key, counter++, false);
      rest = Buffer.from(more.buffer, more.byteOffset + missing, more.length - missing);
    } else {
      rest = Buffer.concat([rest, more]);
    }
    if (key === null) {
      if (rest.length < MAX_HEADER_BYTES + NONCE_BYTES) continue;
      [key, rest] = await openHeader(rest, identity);
    }
    for (; rest.length > CHUNK_BYTES; rest = rest.subarray(CHUNK_BYTES)) {
      yield openChunk(rest.subarray(0, CHUNK_BYTES), key, counter++, false);
    }
  }
  if (key === null) [key, rest] = await openHeader(rest, identity);
  yield openChunk(rest, key, counter, true);
}

/** Returns the payload's key, and the bytes after its nonce. */
async function openHeader(start: Buffer, identity: string): Promise<[Buffer, Buffer]> {
  const [header = ''] =
    /^[^]*?\n--- .*\n/.exec(start.toString('latin1', 0, MAX_HEADER_BYTES)) ?? [];
  const decrypter = new Decrypter();
  decrypter.addIdentity(identity);
  const fileKey = await decrypter.decryptHeader(start.subarray(0, header.length));
  const end = header.length + NONCE_BYTES;
  const key = hkdfSync('sha256', fileKey, start.subarray(header.length, end), 'payload', 32);
  return [Buffer.from(key), start.subarray(end)];
}

function nonceFor(counter: number, isLast: boolean): Buffer {
  const nonce = Buffer.alloc(12);
  nonce.writeUIntBE(counter, 5, 6);
  nonce[11] = isLast ? 1 : 0;
  return nonce;
}

function sealChunk(plain: Buffer, key: Buffer, counter: number, isLast: boolean): Buffer {
  const nonce = nonceFor(counter, isLast);
  const cipher = createCipheriv('chacha20-poly1305', key, nonce, { authTagLength: TAG_BYTES });
  return Buffer.concat([cipher.update(plain), cipher.final(), cipher.getAuthTag()]);
}

function openChunk(chunk: Buffer, key: Buffer, counter: number, isLast: boolean): Buffer {
  const nonce = nonceFor(counter, isLast);
  const cipher = createDecipheriv('chacha20-poly1305', key, nonce, { authTagLength: TAG_BYTES });
  cipher.setAuthTag(chunk.subarray(-TAG_BYTES));
  const plain = cipher.update(chunk.subarray(0, -TAG_BYTES));
  cipher.final();
  return plain;
}
