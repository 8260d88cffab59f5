/** What one verification may read and unpack. Sizes are counted as bytes appear, never taken from a header. */
import { Inflate } from 'fflate/browser';
import { isTrustMonitorError } from '@trustmonitor/protocol';
import { concat } from '../encoding/bytes.ts';
import { malformed, tooLarge } from '../errors.ts';
import { MAX_FILES, MAX_TOTAL_BYTES } from '../limits.ts';

/** A file in a PDF or an archive. */
export interface Entry {
  readonly name: string;
  /** Throws `message.malformed` or `input.too_large`. */
  readonly read: () => Uint8Array;
}

/** Deflate expands at most 1,032 times, so a slice overshoots the limit by at most 17 MB. */
const SLICE_BYTES = 16_384;
/** A stored block yields nothing for up to 64 KiB. Input after the last block never does, and is copied with each slice. */
const MAX_IDLE_SLICES = 8;
/** Bounds the time and memory that parsing takes. */
const MAX_PDF_TOKENS = 5_000_000;

const ADVICE = 'verify fewer files at a time';

export const mebibytes = (bytes: number): string => `${bytes / 2 ** 20} MiB`;

export class Budget {
  #files = 0;
  #bytes = 0;
  #tokens = 0;

  countFile(): void {
    if (++this.#files > MAX_FILES)
      throw tooLarge(`there are more than ${MAX_FILES} files: ${ADVICE}`);
  }

  countBytes(bytes: number): void {
    this.#bytes += bytes;
    if (this.#bytes <= MAX_TOTAL_BYTES) return;
    throw tooLarge(`the files unpack to more than ${mebibytes(MAX_TOTAL_BYTES)}: ${ADVICE}`);
  }

  countToken(): void {
    if (++this.#tokens > MAX_PDF_TOKENS)
      throw tooLarge(`the PDFs have too many objects: ${ADVICE}`);
  }

  /** Raw deflate (RFC 1951). The input counts too, because many entries can name the same bytes. */
  inflate(packed: Uint8Array, maxBytes: number): Uint8Array {
    this.countBytes(packed.length);
    const parts: Uint8Array[] = [];
    let [size, idle] = [0, 0];
    const stream = new Inflate((part) => {
      size += part.length;
      idle = part.length === 0 ? idle + 1 : 0;
      if (idle > MAX_IDLE_SLICES) throw new Error('the data yields nothing');
      if (size > maxBytes) throw tooLarge(`it unpacks to more than ${mebibytes(maxBytes)}`);
      this.countBytes(part.length);
      parts.push(part);
    });
    try {
      for (let at = 0; at < packed.length; at += SLICE_BYTES) {
        stream.push(packed.subarray(at, at + SLICE_BYTES), at + SLICE_BYTES >= packed.length);
      }
    } catch (cause) {
      if (isTrustMonitorError(cause)) throw cause;
      throw malformed('its compressed data is damaged: download it again', cause);
    }
    return concat(...parts);
  }
}
