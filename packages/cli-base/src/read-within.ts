/** Reads what a user names, and never much more than a limit. */
import { decodeText, INPUT_LIMITS, inputTooLarge } from '@trustmonitor/protocol';
import { closeSync, fstatSync, openSync, readSync } from 'node:fs';

const CHUNK_BYTES = 65_536;

/** Far larger than any hand-written file: catches a wrong path. */
const MAX_TEXT_BYTES = INPUT_LIMITS['file-bytes'].value;

/** Throws `input.too_large`, `input.malformed`, or what `refuse` throws for a file that cannot be read. */
export async function readTextFile(
  path: string,
  refuse: (cause: unknown) => never,
  hint = 'check that it is the right file',
): Promise<string> {
  const where = nameFile(path);
  const bytes = await readWithin(path, MAX_TEXT_BYTES).catch(refuse);
  if (bytes !== null) return decodeText(bytes, where);
  throw inputTooLarge('file-bytes', where, hint);
}

export const nameFile = (path: string): string => (path === '-' ? 'stdin' : path);

/** `-` is standard input. Null if it is larger than the limit; throws the system's errors. */
export async function readWithin(path: string, maxBytes: number): Promise<Buffer | null> {
  if (path !== '-') return readFileWithin(path, maxBytes);
  const chunks: Buffer[] = [];
  let size = 0;
  for await (const chunk of process.stdin as AsyncIterable<Buffer>) {
    chunks.push(chunk);
    size += chunk.length;
    if (size > maxBytes) return null;
  }
  return Buffer.concat(chunks);
}

export function readFileWithin(path: string, maxBytes: number): Buffer | null {
  const file = openSync(path, 'r');
  try {
    const found = fstatSync(file);
    if (found.isFile() && found.size > maxBytes) return null;
    // A pipe or a device has no size.
    const chunks: Buffer[] = [];
    const chunk = Buffer.allocUnsafe(CHUNK_BYTES);
    for (let size = 0; size <= maxBytes;) {
      const count = readSync(file, chunk);
      if (count === 0) return Buffer.concat(chunks);
      chunks.push(Buffer.from(chunk.subarray(0, count)));
      size += count;
    }
    return null;
  } finally {
    closeSync(file);
  }
}
