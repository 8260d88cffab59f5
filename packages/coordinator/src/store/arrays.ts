/** Array parameters for statements that write thousands of rows a second. */
const TEXT_OID = 25;

/** Only for values that need no quotes: numbers, booleans and UUIDs. */
export const plainArray = (values: readonly (number | boolean | string)[]): string =>
  `{${values.join()}}`;

export const timeArray = (epochMs: readonly number[]): string =>
  plainArray(epochMs.map((at) => new Date(at).toISOString()));

/**
 * A `text[]` parameter in PostgreSQL's binary format (`array_recv`). In the text format the driver escapes
 * every quote, and the server reads it back: for JSON that costs more than the rest of the statement.
 */
export function textArray(texts: readonly string[]): Buffer {
  // Dimensions, whether there are nulls, element type, length, lower bound.
  const header = [1, 0, TEXT_OID, texts.length, 1];
  const size = texts.reduce((sum, text) => sum + 4 + Buffer.byteLength(text), 4 * header.length);
  const bytes = Buffer.allocUnsafe(size);
  let at = 0;
  for (const field of header) at = bytes.writeInt32BE(field, at);
  for (const text of texts) {
    const length = bytes.write(text, at + 4);
    at = bytes.writeInt32BE(length, at) + length;
  }
  return bytes;
}
