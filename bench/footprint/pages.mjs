// What the HTTPS sites of a fleet send. A site must cost little, because it shares the machine with what is measured.
import { randomBytes, randomInt, randomUUID } from 'node:crypto';
import { constants, crc32, deflateRawSync, gzipSync } from 'node:zlib';

const LARGE_BYTES = 200_000;
const GZIP_HEADER = gzipSync('').subarray(0, 10);

/** A real page differs each time, by a token or a date. */
export const headOf = (token = randomUUID()) =>
  `<!doctype html><meta name="token" content="${token}">`;

/** Markup that compresses to about a fifth, as real pages do. */
function makeMarkup(bytes) {
  const words = Array.from({ length: 500 }, () => randomBytes(3).toString('hex'));
  const some = (count) => Array.from({ length: count }, () => words[randomInt(words.length)]);
  let markup = '';
  while (markup.length < bytes) {
    markup += `<li class="item"><a href="/${some(2).join('/')}">${some(6).join(' ')}</a></li>\n`;
  }
  return Buffer.from(markup);
}

const markup = makeMarkup(LARGE_BYTES);
const deflated = deflateRawSync(markup);

/** One gzip member (RFC 1952), of which only the head is compressed anew. */
export function largePage(head) {
  const trailer = Buffer.alloc(8);
  trailer.writeUInt32LE(crc32(markup, crc32(head)));
  trailer.writeUInt32LE(head.length + markup.length, 4);
  const first = deflateRawSync(head, { finishFlush: constants.Z_SYNC_FLUSH });
  return Buffer.concat([GZIP_HEADER, first, deflated, trailer]);
}
