/** What each URL's last compressed body decoded to, so that the same bytes need not be decompressed again. */
import { hash } from 'node:crypto';
import { BoundedCache } from '../cache.ts';
import type { Flaw } from './codings.ts';

/** gzip and deflate end in a checksum of their content. */
const TAIL_BYTES = 16;
const MAX_SOURCE_CHARS = 1_000;

export interface Decoded {
  readonly bytes: number;
  readonly sha256: string;
  readonly flaws: readonly Flaw[];
}

interface Seen {
  /** Its length and last bytes. They show most changes, and spare a changing page the digest. */
  readonly outline: string;
  /** Of the compressed bytes; null if the outline had changed. */
  readonly digest: string | null;
  readonly decoded: Decoded;
}

const bodies = new BoundedCache<Seen>(20_000);

export interface Comparison {
  readonly last: Decoded | undefined;
  readonly isSame: boolean;
  readonly remember: (decoded: Decoded) => void;
}

/**
 * `source` names the URL, and all else that the decoding depends on. A body that decoded to at most `keepBytes` is needed
 * itself, and so is not compared.
 */
export function compareWithLast(source: string, body: Buffer, keepBytes: number): Comparison {
  const key = source.length > MAX_SOURCE_CHARS ? hash('sha256', source) : source;
  const seen = bodies.find(key);
  const outline = `${body.length} ${body.subarray(-TAIL_BYTES).toString('latin1')}`;
  const maySave =
    seen === undefined || (seen.outline === outline && seen.decoded.bytes > keepBytes);
  const digest = maySave ? hash('sha256', body) : null;
  return {
    last: seen?.decoded,
    isSame: digest !== null && digest === seen?.digest,
    remember: (decoded) => bodies.set(key, { outline, digest, decoded }),
  };
}
