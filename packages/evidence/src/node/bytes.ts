/** Converts to a plain array, because `Buffer.slice` returns a view instead of a copy. */
export const plainBytes = (buffer: Buffer): Uint8Array =>
  new Uint8Array(buffer.buffer, buffer.byteOffset, buffer.length);
