/** Regroups a stream into pieces of `size` bytes, and a shorter last one. Only a piece on a border is copied. */
export async function* inPieces(
  bytes: AsyncIterable<Uint8Array>,
  size: number,
): AsyncGenerator<Buffer> {
  let [held, length] = [[] as Buffer[], 0];
  for await (const chunk of bytes) {
    let rest = Buffer.from(chunk.buffer, chunk.byteOffset, chunk.length);
    while (length + rest.length >= size) {
      const end = rest.subarray(0, size - length);
      yield length === 0 ? end : Buffer.concat([...held, end]);
      [held, length, rest] = [[], 0, rest.subarray(end.length)];
    }
    held.push(rest);
    length += rest.length;
  }
  if (length > 0) yield Buffer.concat(held);
}
