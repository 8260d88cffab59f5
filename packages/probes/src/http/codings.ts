/** Decodes content and transfer codings as browsers do, within a size limit. */
import { INPUT_LIMITS } from '@trustmonitor/protocol';
import { promisify } from 'node:util';
import zlib, { type ZlibOptions, type ZstdOptions } from 'node:zlib';
import { codeOf, messageOf, ProbeFailure } from '../failure.ts';
import type { ResponseHead } from './response-head.ts';

/** The same limit as curl's. */
const MAX_CODINGS = INPUT_LIMITS['content-encodings'].value;
/** Smaller bodies are decompressed synchronously: a thread would cost more. */
const SYNC_BYTES = 16_384;
/** So are those that decode to no more than this, which takes about as long as a TLS handshake. */
const SYNC_DECODED_BYTES = 524_288;

type Options = Pick<ZlibOptions, 'finishFlush' | 'maxOutputLength' | 'chunkSize'> &
  Pick<ZstdOptions, 'params'>;
type Decompress = (data: Buffer, options: Options) => Promise<Buffer>;

/** Decoders are tried in order. `oddity` is the warning if a lenient one was needed. */
interface Decoder {
  readonly decompress: Decompress;
  readonly options?: Options;
  readonly startOf?: (data: Buffer) => number;
  readonly oddity?: string;
  /** Why browsers fail where this one is needed. */
  readonly refusal?: string;
}

const gunzip = decompressWith(zlib.gunzip, zlib.gunzipSync);
const inflate = decompressWith(zlib.inflate, zlib.inflateSync);
const inflateRaw = decompressWith(zlib.inflateRaw, zlib.inflateRawSync);
const unbrotli = decompressWith(zlib.brotliDecompress, zlib.brotliDecompressSync);
const unzstd = decompressWith(zlib.zstdDecompress, zlib.zstdDecompressSync);

const TRUNCATED = { options: { finishFlush: zlib.constants.Z_SYNC_FLUSH }, oddity: 'ends early' };
const BROTLI_TRUNCATED = {
  ...TRUNCATED,
  options: { finishFlush: zlib.constants.BROTLI_OPERATION_FLUSH },
};
const WRONG_SUM = 'has a wrong checksum';

const GZIP: readonly Decoder[] = [
  { decompress: gunzip },
  { decompress: gunzip, ...TRUNCATED },
  { decompress: inflateRaw, startOf: endOfGzipHeader, oddity: WRONG_SUM },
];
const ZSTD: readonly Decoder[] = [
  { decompress: unzstd, options: { params: { [zlib.constants.ZSTD_d_windowLogMax]: 23 } } },
  {
    decompress: unzstd,
    refusal:
      'the zstd content has a window of more than 8 MB, which browsers refuse (RFC 9659): compress it at level 19 or ' +
      'less. To check without zstd, write `headers: { accept-encoding: gzip }` under `http`',
  },
];
const DECODERS: ReadonlyMap<string, readonly Decoder[]> = new Map([
  ['gzip', GZIP],
  ['x-gzip', GZIP],
  [
    'deflate',
    [
      { decompress: inflate },
      { decompress: inflate, ...TRUNCATED },
      { decompress: inflateRaw, oddity: 'has no zlib header' },
      { decompress: inflateRaw, ...TRUNCATED },
      { decompress: inflateRaw, startOf: () => 2, oddity: WRONG_SUM },
    ],
  ],
  ['br', [{ decompress: unbrotli }, { decompress: unbrotli, ...BROTLI_TRUNCATED }]],
  ['zstd', ZSTD],
]);

/** Of content that could be decoded all the same. */
export interface Flaw {
  readonly detail: string;
  readonly failsBrowsers: boolean;
}

export const ACCEPTED_CODINGS: readonly string[] = ['gzip', 'deflate', 'br', 'zstd'];

/** In decoding order. An unknown coding leaves the content undecoded (RFC 9110 section 8.4). */
export function codingsOf({ headers, version }: ResponseHead): readonly string[] {
  const content = namesIn(headers.get('content-encoding'));
  const transfer = namesIn(version === '1.0' ? undefined : headers.get('transfer-encoding')).filter(
    (name) => DECODERS.has(name),
  );
  const known = content.every((name) => DECODERS.has(name)) ? content : [];
  const codings = [...known, ...transfer].toReversed();
  if (codings.length > MAX_CODINGS) {
    throw new ProbeFailure(
      'protocol_error',
      `${codings.length} nested encodings; the limit is ${MAX_CODINGS}`,
    );
  }
  return codings;
}

function namesIn(header: string | undefined): string[] {
  if (header === undefined) return [];
  const names = header.split(',').map((name) => name.trim().toLowerCase());
  return names.filter((name) => name !== '' && name !== 'identity' && name !== 'none');
}

/** Null when it is more than `limit` bytes. Throws `protocol_error` when it cannot be read. */
export async function decoded(
  compressed: Buffer,
  coding: string,
  limit: number,
  onFlaw: (flaw: Flaw) => void,
): Promise<Buffer | null> {
  let reason = '';
  for (const { decompress, options, startOf, oddity, refusal } of DECODERS.get(coding) ?? []) {
    let content: Buffer | null = null;
    try {
      const data = startOf === undefined ? compressed : compressed.subarray(startOf(compressed));
      content = await decompress(data, { ...options, maxOutputLength: Math.max(1, limit) });
      if (oddity !== undefined)
        onFlaw({ detail: `the ${coding} content ${oddity}`, failsBrowsers: false });
    } catch (error) {
      reason ||= messageOf(error);
      if (codeOf(error) !== 'ERR_BUFFER_TOO_LARGE') continue;
    }
    if (refusal !== undefined) onFlaw({ detail: refusal, failsBrowsers: true });
    return content;
  }
  throw new ProbeFailure('protocol_error', `the ${coding} content does not decompress: ${reason}`);
}

/**
 * Decodes a regular body of about `likelyBytes` into one buffer. Otherwise zlib returns 16 kB at a time, each from a trip to
 * its thread. Null for any other body, which `decoded` must judge.
 */
export async function decodedAtOnce(
  compressed: Buffer,
  coding: string,
  limit: number,
  likelyBytes: number,
): Promise<Buffer | null> {
  const maxOutputLength = Math.min(limit, Math.ceil(likelyBytes * 1.125));
  // zlib allocates another buffer if it fills one.
  const options = { maxOutputLength, chunkSize: maxOutputLength + zlib.constants.Z_MIN_CHUNK };
  const strict = DECODERS.get(coding)?.[0];
  return (
    (await strict?.decompress(compressed, { ...strict.options, ...options }).catch(() => null)) ??
    null
  );
}

function decompressWith(
  later: (data: Buffer, options: Options, done: zlib.CompressCallback) => void,
  now: (data: Buffer, options: Options) => Buffer,
): Decompress {
  const inThread = promisify(later);
  return async (data, options) => {
    const mostBytes = Math.max(data.length, options.maxOutputLength ?? Infinity);
    const isQuick = data.length <= SYNC_BYTES || mostBytes <= SYNC_DECODED_BYTES;
    return isQuick ? now(data, options) : inThread(data, options);
  };
}

/** RFC 1952 section 2.3. */
function endOfGzipHeader(data: Buffer): number {
  const flags = data[3] ?? 0;
  let end = 10;
  if ((flags & 4) !== 0) end += 2 + (data[end] ?? 0) + 256 * (data[end + 1] ?? 0);
  // File name and comment, each NUL-terminated.
  for (const flag of [8, 16]) if ((flags & flag) !== 0) end = data.indexOf(0, end) + 1;
  return (flags & 2) === 0 ? end : end + 2;
}
