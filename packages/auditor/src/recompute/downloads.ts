/** Reads the server's compressed files of lines, one after the other. */
import { createBrotliDecompress } from 'node:zlib';
import { MAX_BATCH_BYTES } from '@trustmonitor/evidence';
import { TrustMonitorError } from '@trustmonitor/protocol';

const LINE_FEED = 0x0a;

/** Files `first` to `last`. The server prepares the next `ahead` while the caller works on one. */
export async function* downloadAhead(
  { first, last, ahead }: Readonly<Record<'first' | 'last' | 'ahead', number>>,
  download: (number: number) => Promise<Uint8Array>,
): AsyncGenerator<[number: number, file: Uint8Array]> {
  const started: Promise<Uint8Array>[] = [];
  for (let number = first; number <= last; number += 1) {
    while (number + started.length <= Math.min(number + ahead, last)) {
      const file = download(number + started.length);
      // It throws when its turn comes.
      file.catch(() => undefined);
      started.push(file);
    }
    yield [number, await (started.shift() ?? download(number))];
  }
}

/** Holds one chunk at a time, whatever the file expands to. Throws `message.malformed`. */
export async function forEachLine(file: Uint8Array, take: (line: Buffer) => void): Promise<void> {
  let rest: Buffer = Buffer.alloc(0);
  for await (const chunk of decompress(file)) {
    let start = 0;
    for (let end; (end = chunk.indexOf(LINE_FEED, start)) !== -1; start = end + 1) {
      const part = chunk.subarray(start, end);
      take(start === 0 ? Buffer.concat([rest, part]) : part);
    }
    rest = start === 0 ? Buffer.concat([rest, chunk]) : chunk.subarray(start);
    if (rest.length > MAX_BATCH_BYTES) throw damaged();
  }
  if (rest.length > 0) throw damaged();
}

async function* decompress(file: Uint8Array): AsyncGenerator<Buffer> {
  try {
    yield* createBrotliDecompress({ chunkSize: 262_144 }).end(file);
  } catch (cause) {
    throw damaged(cause);
  }
}

const damaged = (cause?: unknown): TrustMonitorError =>
  new TrustMonitorError('message.malformed', 'the server sent a damaged file', { cause });
