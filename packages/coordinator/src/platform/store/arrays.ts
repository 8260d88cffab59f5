/** Array parameters for statements that write thousands of rows a second. */
const BYTEA_OID = 17;
const TEXT_OID = 25;
const TIMESTAMPTZ_OID = 1_184;
const HEADER_BYTES = 20;
/** PostgreSQL counts microseconds from here. */
const POSTGRES_EPOCH_MS = Date.UTC(2000, 0);

/** Only for values that need no quotes: numbers, booleans and UUIDs. */
export const plainArray = (values: readonly (number | boolean | string)[]): string =>
  `{${values.join()}}`;

/** A `timestamptz[]` parameter. Fractions of a millisecond are dropped, as by a `Date`. */
export function timeArray(epochMs: readonly number[]): Buffer {
  const bytes = binaryArray(TIMESTAMPTZ_OID, epochMs.length, 8 * epochMs.length);
  let at = HEADER_BYTES;
  for (const ms of epochMs) {
    const us = BigInt(Math.trunc(ms) - POSTGRES_EPOCH_MS) * 1_000n;
    at = bytes.writeBigInt64BE(us, bytes.writeInt32BE(8, at));
  }
  return bytes;
}

/**
 * A `text[]` parameter. In the text format the driver escapes every quote, and the server reads it back:
 * for JSON that costs more than the rest of the statement.
 */
export function textArray(texts: readonly string[]): Buffer {
  const size = texts.reduce((sum, text) => sum + Buffer.byteLength(text), 0);
  const bytes = binaryArray(TEXT_OID, texts.length, size);
  let at = HEADER_BYTES;
  for (const text of texts) {
    const length = bytes.write(text, at + 4);
    at = bytes.writeInt32BE(length, at) + length;
  }
  return bytes;
}

/** A `bytea[]` parameter. In the text format it would travel as hex. */
export function bytesArray(values: readonly Uint8Array[]): Buffer {
  const size = values.reduce((sum, value) => sum + value.length, 0);
  const bytes = binaryArray(BYTEA_OID, values.length, size);
  let at = HEADER_BYTES;
  for (const value of values) {
    bytes.set(value, at + 4);
    at = bytes.writeInt32BE(value.length, at) + value.length;
  }
  return bytes;
}

/** The header of PostgreSQL's binary format (`array_recv`), with room for each element's length and data. */
function binaryArray(elementOid: number, length: number, dataBytes: number): Buffer {
  const bytes = Buffer.allocUnsafe(HEADER_BYTES + 4 * length + dataBytes);
  // Dimensions, whether there are nulls, element type, length, lower bound.
  [1, 0, elementOid, length, 1].forEach((field, i) => bytes.writeInt32BE(field, 4 * i));
  return bytes;
}
