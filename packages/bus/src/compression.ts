/**
 * Binary messages: a zero byte, with which no JSON begins, then raw DEFLATE (RFC 1951).
 * Signed results must arrive byte for byte, and their values repeat as much as their keys: compression suits
 * them better than another encoding.
 *
 * Two messages use this form, and all others are plain JSON. Jobs of monitors that are up share one message and name
 * their checks by digest; an agent that lacks a definition asks for the full job in an extra keepalive. A large batch
 * is compressed once a receipt has shown that the coordinator reads this form. It is resent as JSON, because an older
 * coordinator may have taken over.
 */
import { constants, deflateRawSync, inflateRawSync, type ZlibOptions } from 'node:zlib';

const MARK = 0;
/** The broker's default limit, which compression must not circumvent. */
const MAX_BYTES = 1024 * 1024;
const SMALL_BYTES = 8_192;

/** `hasSecrets`: framed but not compressed, because the compressed length would leak content. */
export function compress(message: Uint8Array, { hasSecrets = false } = {}): Uint8Array {
  const level = hasSecrets ? constants.Z_NO_COMPRESSION : constants.Z_BEST_SPEED;
  return Buffer.concat([
    Uint8Array.of(MARK),
    deflateRawSync(message, { level, ...sizedFor(message) }),
  ]);
}

/** By default, zlib allocates and clears more for a few jobs than it takes to compress them. */
const sizedFor = ({ length }: Uint8Array): ZlibOptions =>
  length > SMALL_BYTES ? {} : { windowBits: 12, memLevel: 4, chunkSize: 1_024 };

export const isCompressed = (data: Uint8Array): boolean => data[0] === MARK;

/** Damaged or oversized data is returned unchanged: every parser rejects its first byte. */
export function decompress(data: Uint8Array): Uint8Array {
  if (!isCompressed(data)) return data;
  try {
    return inflateRawSync(data.subarray(1), { maxOutputLength: MAX_BYTES });
  } catch {
    return data;
  }
}
