/**
 * Format and name of a spool file. It has a record for each seal, and then zeros or settled records of its earlier use:
 *
 *     trustmonitor-spool-1 <SHA-256 of the next line>
 *     [{"seq":41,"shard":7,"digest":"...","bytes":5120,"sha256":"..."},...]
 *     <the messages, one after the other>
 *
 *     0000000000000041-0000000000000043-<digest of batch 43>.spool
 *
 * The name records the chain, so even a damaged file shows which numbers were used and what the
 * next batch must point to. The newest file's name lags, and `head-note.ts` stands in for it.
 */
import { compress, decompress } from '@trustmonitor/bus';
import { digestOf } from '@trustmonitor/evidence';
import { nodeVerifier } from '@trustmonitor/evidence/node';

/** Identifies a batch in the chain. */
export interface ChainHead {
  readonly seq: number;
  /** SHA-256 of the signed payload, as named by receipts and the next batch. */
  readonly digest: string;
}

export interface NewBatch extends ChainHead {
  readonly shard: number;
  /** Its results are of repeated jobs, so every other batch goes first. */
  readonly isRepeated?: true;
  readonly message: Uint8Array;
}

/** A batch in a record's index. */
interface IndexEntry extends Omit<NewBatch, 'message'> {
  readonly bytes: number;
  /** SHA-256 of the stored message. */
  readonly sha256: string;
  readonly compressed?: true;
  /** In a record's first entry: all batches with lower numbers were settled when it was written. */
  readonly settledBelow?: number;
}

export interface SpoolEntry extends IndexEntry {
  /** Where its message begins in the file. */
  readonly offset: number;
}

export interface SpoolRecord {
  readonly bytes: Uint8Array;
  /** Its entries, once it is written at that offset. */
  readonly placeAt: (offset: number) => SpoolEntry[];
}

/** The batches from `firstSeq` up to this head. */
export interface ChainPart extends ChainHead {
  readonly firstSeq: number;
}

const MAGIC = 'trustmonitor-spool-1';
const NAME = /^(\d{16})-(\d{16})-([0-9a-f]{64})\.spool$/;
const NEWLINE = 0x0a;
/** Smaller messages cost the disk one page either way. */
const COMPRESS_FROM_BYTES = 4096;

export const sha256Hex = (bytes: Uint8Array): string => digestOf(bytes, nodeVerifier.sha256);

/** The name of a file that ends with these batches. */
export function nameFile(batches: readonly ChainHead[], firstSeq = batches[0]?.seq): string {
  const last = batches.at(-1);
  if (firstSeq === undefined || last === undefined) throw new RangeError('no batches to name');
  return `${digits(firstSeq)}-${digits(last.seq)}-${last.digest}.spool`;
}

/** Null if the name is not that of a spool file. */
export function parseName(name: string): ChainPart | null {
  const [, first, last, digest] = NAME.exec(name) ?? [];
  return digest === undefined ? null : { firstSeq: Number(first), seq: Number(last), digest };
}

export function encodeRecord(batches: readonly NewBatch[], settledBelow: number): SpoolRecord {
  const stored = batches.map(({ seq, shard, digest, message, isRepeated }, position) => {
    const compressed = message.length >= COMPRESS_FROM_BYTES;
    const body = compressed ? compress(message) : message;
    const marks = {
      ...(isRepeated && { isRepeated }),
      ...(compressed && { compressed }),
      ...(position === 0 && { settledBelow }),
    };
    return {
      body,
      entry: { seq, shard, digest, bytes: body.length, sha256: sha256Hex(body), ...marks },
    };
  });
  const index = stored.map(({ entry }) => entry);
  const line = JSON.stringify(index);
  const head = Buffer.from(`${MAGIC} ${sha256Hex(Buffer.from(line))}\n${line}\n`);
  return {
    bytes: Buffer.concat([head, ...stored.map(({ body }) => body)]),
    placeAt: (offset) => placeEntries(index, offset + head.length),
  };
}

/** The entries of all records that are whole. */
export function decodeFile(bytes: Buffer): SpoolEntry[] {
  const entries: SpoolEntry[] = [];
  let start = bytes.indexOf(MAGIC);
  while (start >= 0) {
    const record = decodeRecord(bytes, start);
    entries.push(...record);
    start = bytes.indexOf(MAGIC, Math.max(start + 1, findEnd(record)));
  }
  return entries;
}

/** The message as it is sent; null if it is corrupt. */
export function decodeMessage(entry: SpoolEntry, stored: Uint8Array): Uint8Array | null {
  if (sha256Hex(stored) !== entry.sha256) return null;
  return entry.compressed === true ? decompress(stored) : stored;
}

/** The offset behind the last of these messages. */
export function findEnd(entries: readonly SpoolEntry[]): number {
  const last = entries.at(-1);
  return last === undefined ? 0 : last.offset + last.bytes;
}

/** Empty if any byte is corrupt. */
function decodeRecord(bytes: Buffer, start: number): SpoolEntry[] {
  const firstEnd = bytes.indexOf(NEWLINE, start);
  const secondEnd = bytes.indexOf(NEWLINE, firstEnd + 1);
  if (firstEnd < 0 || secondEnd < 0) return [];
  const line = bytes.subarray(firstEnd + 1, secondEnd);
  if (bytes.toString('utf8', start, firstEnd) !== `${MAGIC} ${sha256Hex(line)}`) return [];
  // The digest matches, so `encodeRecord` wrote this line.
  const entries = placeEntries(JSON.parse(line.toString()) as IndexEntry[], secondEnd + 1);
  const isWhole = entries.every(
    (one) => sha256Hex(bytes.subarray(one.offset, one.offset + one.bytes)) === one.sha256,
  );
  return isWhole ? entries : [];
}

function placeEntries(index: readonly IndexEntry[], bodyStart: number): SpoolEntry[] {
  let end = bodyStart;
  return index.map((entry) => {
    end += entry.bytes;
    return { ...entry, offset: end - entry.bytes };
  });
}

function digits(seq: number): string {
  return String(seq).padStart(16, '0');
}
