/**
 * A text, compressed with brotli, and bytes that would not compress.
 *
 *     `WITH_BYTES`, the length of the compressed text in four bytes, that text, the bytes
 *
 * Releases up to 0.6.0 also wrote the compressed text alone.
 */
import { promisify } from 'node:util';
import { brotliCompress, brotliDecompress, constants } from 'node:zlib';
import { BitReader, BitWriter } from './bits.ts';

const compress = promisify(brotliCompress);
const decompress = promisify(brotliDecompress);
/**
 * 8 us per result. Quality 10 takes 90 us to save an eighth; a larger window, 850 us for no gain.
 */
const BROTLI = {
  params: { [constants.BROTLI_PARAM_QUALITY]: 9, [constants.BROTLI_PARAM_LGWIN]: 16 },
};
/** No brotli stream starts with this byte (RFC 7932 section 9.1). */
const WITH_BYTES = 0x11;
const HEAD_BYTES = 5;

export async function frame(text: string, bytes: Buffer): Promise<Buffer> {
  const compressed = await compress(text, BROTLI);
  const head = Buffer.alloc(HEAD_BYTES, WITH_BYTES);
  head.writeUInt32BE(compressed.length, 1);
  return Buffer.concat([head, compressed, bytes]);
}

export async function unframe(packed: Buffer): Promise<{ text: string; bytes?: Buffer }> {
  if (packed[0] !== WITH_BYTES) return { text: (await decompress(packed)).toString() };
  const end = HEAD_BYTES + packed.readUInt32BE(1);
  const text = (await decompress(packed.subarray(HEAD_BYTES, end))).toString();
  return { text, bytes: packed.subarray(end) };
}

/** Frames a text of `columns.ts` with the bits of its coded columns. */
export function packColumns(write: (bits: BitWriter) => string): Promise<Buffer> {
  const bits = new BitWriter();
  return frame(write(bits), bits.bytes());
}

export async function unpackColumns(packed: Buffer): Promise<{ text: string; bits?: BitReader }> {
  const { text, bytes } = await unframe(packed);
  return bytes === undefined ? { text } : { text, bits: new BitReader(bytes) };
}
