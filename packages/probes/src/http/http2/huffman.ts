/** HPACK's Huffman code (RFC 7541 appendix B). It is canonical, so the lengths determine the codes. */

const bytesOf = (text: string): number[] => [...Buffer.from(text, 'latin1')];

const END_OF_STRING = 256;

/** The symbols of each length in bits, in ascending order. */
const SYMBOLS: Readonly<Record<number, readonly number[]>> = {
  5: bytesOf('012aceiost'),
  6: bytesOf(' %-./3456789=A_bdfghlmnpru'),
  7: bytesOf(':BCDEFGHIJKLMNOPQRSTUVWYjkqvwxyz'),
  8: bytesOf('&*,;XZ'),
  10: bytesOf('!"()?'),
  11: bytesOf("'+|"),
  12: bytesOf('#>'),
  13: bytesOf('\0$@[]~'),
  14: bytesOf('^}'),
  15: bytesOf('<`{'),
  19: [92, 195, 208],
  20: [128, 130, 131, 162, 184, 194, 224, 226],
  21: [153, 161, 167, 172, 176, 177, 179, 209, 216, 217, 227, 229, 230],
  22: [
    129, 132, 133, 134, 136, 146, 154, 156, 160, 163, 164, 169, 170, 173, 178, 181, 185, 186, 187,
    189, 190, 196, 198, 228, 232, 233,
  ],
  23: [
    1, 135, 137, 138, 139, 140, 141, 143, 147, 149, 150, 151, 152, 155, 157, 158, 165, 166, 168,
    174, 175, 180, 182, 183, 188, 191, 197, 231, 239,
  ],
  24: [9, 142, 144, 145, 148, 159, 171, 206, 215, 225, 236, 237],
  25: [199, 207, 234, 235],
  26: [192, 193, 200, 201, 202, 205, 210, 213, 218, 219, 238, 240, 242, 243, 255],
  27: [
    203, 204, 211, 212, 214, 221, 222, 223, 241, 244, 245, 246, 247, 248, 250, 251, 252, 253, 254,
  ],
  28: [
    2, 3, 4, 5, 6, 7, 8, 11, 12, 14, 15, 16, 17, 18, 19, 20, 21, 23, 24, 25, 26, 27, 28, 29, 30, 31,
    127, 220, 249,
  ],
  30: [10, 13, 22, END_OF_STRING],
};
const SHORTEST_BITS = 5;
const BY_LENGTH = Array.from({ length: 31 }, (_, bits) => SYMBOLS[bits] ?? []);

/** Latin-1 text; null if the data is not valid. */
export function decodeHuffman(data: Buffer): string | null {
  const text = Buffer.allocUnsafe(Math.floor((data.length * 8) / SHORTEST_BITS));
  let length = 0;
  let bits = 0;
  // The position of the bits read so far among the codes of their length that are still free.
  let rank = 0;
  let isPadding = true;
  for (const byte of data) {
    for (let shift = 7; shift >= 0; shift -= 1) {
      const bit = (byte >> shift) & 1;
      bits += 1;
      rank = rank * 2 + bit;
      isPadding &&= bit === 1;
      const symbols = BY_LENGTH[bits] ?? [];
      if (rank >= symbols.length) {
        rank -= symbols.length;
        continue;
      }
      const symbol = symbols[rank] ?? END_OF_STRING;
      if (symbol === END_OF_STRING) return null;
      text[length++] = symbol;
      bits = rank = 0;
      isPadding = true;
    }
  }
  return bits < 8 && isPadding ? text.toString('latin1', 0, length) : null;
}
