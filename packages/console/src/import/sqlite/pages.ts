/** Pages of an SQLite file with its write-ahead log (https://sqlite.org/fileformat2.html, 1.3 and 4). */

export interface Pages {
  /** The page size without the reserved bytes. */
  readonly usableBytes: number;
  /** Pages count from 1. */
  read(page: number): Promise<DataView>;
}

const LOG_HEADER_BYTES = 32;
const FRAME_HEADER_BYTES = 24;
const UTF_8 = 1;

export const isSqlite = async (file: Blob): Promise<boolean> =>
  (await file.slice(0, 16).text()) === 'SQLite format 3\0';

export async function openPages(file: Blob, log?: Blob): Promise<Pages> {
  const header = await viewOf(file, 0, 100);
  const size = header.getUint16(16) === 1 ? 65_536 : header.getUint16(16);
  if (size < 512 || header.getUint32(56) > UTF_8) throw new Error('its header is not supported');
  const logged = log === undefined || log.size === 0 ? null : await committedIn(log, size);
  return {
    usableBytes: size - header.getUint8(20),
    read(page) {
      const at = logged?.get(page);
      return log === undefined || at === undefined
        ? viewOf(file, (page - 1) * size, size)
        : viewOf(log, at, size);
    },
  };
}

async function viewOf(file: Blob, at: number, bytes: number): Promise<DataView> {
  if (at < 0 || at + bytes > file.size) throw new Error('it is truncated');
  return new DataView(await file.slice(at, at + bytes).arrayBuffer());
}

/** Offsets of the newest committed pages. The log ends at the first frame with another salt or checksum. */
async function committedIn(log: Blob, size: number): Promise<Map<number, number>> {
  const header = await viewOf(log, 0, LOG_HEADER_BYTES);
  const isLittleEndian = header.getUint32(0) % 2 === 0;
  let [first, second] = [header.getUint32(24), header.getUint32(28)];
  const frames: [page: number, at: number][] = [];
  let committed = 0;
  const frameBytes = FRAME_HEADER_BYTES + size;
  for (let at = LOG_HEADER_BYTES; at + frameBytes <= log.size; at += frameBytes) {
    const frame = await viewOf(log, at, frameBytes);
    // The checksum covers the first 8 bytes of the header, and the page.
    for (let i = 0; i < frameBytes; i += i === 0 ? FRAME_HEADER_BYTES : 8) {
      first = (first + frame.getUint32(i, isLittleEndian) + second) >>> 0;
      second = (second + frame.getUint32(i + 4, isLittleEndian) + first) >>> 0;
    }
    if (frame.getBigUint64(8) !== header.getBigUint64(16)) break;
    if (first !== frame.getUint32(16) || second !== frame.getUint32(20)) break;
    frames.push([frame.getUint32(0), at + FRAME_HEADER_BYTES]);
    if (frame.getUint32(4) !== 0) committed = frames.length;
  }
  return new Map(frames.slice(0, committed));
}
