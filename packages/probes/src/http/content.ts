/** A response's content within its limits: counted, hashed, decompressed, and kept if wanted. */
import { createHash, hash, type Hash } from 'node:crypto';
import { closedFailure, ProbeFailure } from '../failure.ts';
import { decoded, decodedAtOnce, type Flaw } from './codings.ts';
import { compareWithLast, type Decoded } from './last-body.ts';
import type { Warn } from './response-head.ts';

/** Up to this size, a one-shot hash costs half as much as a streaming one. */
const ONE_SHOT_BYTES = 65_536;

/** Each chunk costs about 100 bytes of memory, and a target may send chunks of one byte. */
const MAX_LOOSE_CHUNKS = 1_024;

const EMPTY = Buffer.alloc(0);

export interface ContentPlan {
  readonly maxBytes: number;
  /** Larger bodies are not kept. */
  readonly keepBytes: number;
  /** Whether an assertion needs the body. If not, reading just stops at `maxBytes`. */
  readonly isJudged: boolean;
  /** In decoding order. */
  readonly codings: readonly string[];
  /** A compressed body is compared with the last one of this URL. */
  readonly url?: string;
  readonly warn: Warn;
  readonly onBrowserFailure?: (failure: ProbeFailure) => void;
  /** Set for a response that need not end. Reading stops once it has sent something, and all the `awaited` texts. */
  readonly stream?: { readonly awaited: readonly string[] | null };
}

export interface Content {
  /** Both are null if the body was not read to its end. */
  readonly bytes: number | null;
  readonly sha256: string | null;
  /** Null if the body exceeds `keepBytes`. */
  readonly kept: Buffer | null;
}

export class ContentCollector {
  private readonly plan: ContentPlan;
  private chunks: Buffer[] = [];
  /** How many of the first chunks are merged ones. */
  private merged = 0;
  private bytes = 0;
  private hasher: Hash | null = null;
  private isComplete = true;
  private declaredBytes: number | null = null;
  /** The texts that a stream has not sent yet, and its last bytes, in which one may have begun. */
  private awaited: Buffer[] | null;
  private tail = EMPTY;

  constructor(plan: ContentPlan) {
    this.plan = plan;
    const awaited = plan.stream?.awaited ?? null;
    // Compressed bytes cannot be searched.
    const canSearch = awaited !== null && (awaited.length === 0 || plan.codings.length === 0);
    this.awaited = canSearch ? awaited.map((text) => Buffer.from(text)) : null;
  }

  /** False to stop reading. Throws `body_too_large` if an assertion needs the whole body. */
  add(chunk: Buffer): boolean {
    const { maxBytes, codings, keepBytes } = this.plan;
    this.bytes += chunk.length;
    if (this.bytes > maxBytes) {
      this.stop(`the content is larger than ${maxBytes} bytes`);
      return false;
    }
    if (this.chunks.push(chunk) - this.merged >= MAX_LOOSE_CHUNKS) {
      this.merged = this.chunks.push(Buffer.concat(this.chunks.splice(this.merged)));
    }
    if (codings.length === 0 && this.bytes > Math.max(ONE_SHOT_BYTES, keepBytes)) this.feedHash();
    return !(this.bringsAwaited(chunk) && this.cutStream());
  }

  /** Takes what a stream has sent for its content. False for any other body, and for a stream that has sent nothing. */
  cutStream(): boolean {
    if (this.plan.stream === undefined || this.bytes === 0) return false;
    this.isComplete = false;
    return true;
  }

  private bringsAwaited(chunk: Buffer): boolean {
    if (this.awaited === null) return false;
    const recent = Buffer.concat([this.tail, chunk]);
    this.awaited = this.awaited.filter((text) => !recent.includes(text));
    this.tail = recent.subarray(-Math.max(1, ...this.awaited.map(({ length }) => length)));
    return this.awaited.length === 0;
  }

  /** Gives up on the rest of the body; false if an assertion needs it. */
  skip(): boolean {
    if (!this.plan.isJudged) this.isComplete = false;
    return !this.plan.isJudged;
  }

  /**
   * The connection ended `missingBytes` short of `content-length`. Some servers send the
   * decompressed length there, which browsers accept; `finish` checks for that.
   */
  mayEndBefore(missingBytes: number): boolean {
    this.declaredBytes = this.bytes + missingBytes;
    return this.plan.codings.length > 0;
  }

  async finish(): Promise<Content> {
    const { codings, keepBytes } = this.plan;
    const [first = EMPTY] = this.chunks;
    const content = this.chunks.length > 1 ? Buffer.concat(this.chunks) : first;
    if (!this.isComplete) return { bytes: null, sha256: null, kept: await this.readStart(content) };
    if (this.hasher !== null) {
      this.hasher.update(content);
      return { bytes: this.bytes, sha256: this.hasher.digest('hex'), kept: null };
    }
    const whole = codings.length === 0 ? summarise(content, keepBytes) : await this.decode(content);
    if (whole === null) return { bytes: null, sha256: null, kept: null };
    if (this.declaredBytes !== null && this.declaredBytes !== whole.bytes) {
      throw closedFailure('exchange');
    }
    return whole;
  }

  /** Of a body that was not read to its end. Its compression is cut off too, which is no flaw. */
  private async readStart(body: Buffer): Promise<Buffer | null> {
    const { codings, isJudged } = this.plan;
    if (codings.length === 0) return body;
    return isJudged ? this.decompress(body, undefined, () => undefined) : null;
  }

  /** Null if it is too large. Only a body that decodes is remembered. */
  private async decode(body: Buffer): Promise<Content | null> {
    const { url = '', codings, maxBytes, keepBytes } = this.plan;
    const source = `${codings.join()} ${maxBytes} ${keepBytes} ${url}`;
    const { last, isSame, remember } = compareWithLast(source, body, keepBytes);
    if (last !== undefined && isSame) {
      for (const flaw of last.flaws) this.report(flaw);
      return { bytes: last.bytes, sha256: last.sha256, kept: null };
    }
    const flaws: Flaw[] = [];
    const content = await this.decompress(body, last, (flaw) => {
      flaws.push(flaw);
      this.report(flaw);
    });
    if (content === null) return null;
    const whole = summarise(content, keepBytes);
    remember({ bytes: whole.bytes, sha256: whole.sha256, flaws });
    return whole;
  }

  private async decompress(
    body: Buffer,
    last: Decoded | undefined,
    onFlaw: (flaw: Flaw) => void,
  ): Promise<Buffer | null> {
    const { codings, maxBytes } = this.plan;
    let content = body;
    for (const coding of codings) {
      // Some servers announce a coding for content that they then leave empty.
      if (content.length === 0) break;
      const next =
        (last && (await decodedAtOnce(content, coding, maxBytes, last.bytes))) ??
        (await decoded(content, coding, maxBytes, onFlaw));
      if (next === null) {
        this.stop(`${content.length} bytes decompress to more than ${maxBytes}`);
        return null;
      }
      content = next;
    }
    return content;
  }

  private report({ detail, failsBrowsers }: Flaw): void {
    if (failsBrowsers) this.plan.onBrowserFailure?.(new ProbeFailure('protocol_error', detail));
    else this.plan.warn('http_content_encoding', detail);
  }

  private stop(reason: string): void {
    if (!this.skip()) throw new ProbeFailure('body_too_large', `${reason}: raise maxBodyBytes`);
  }

  private feedHash(): void {
    this.hasher ??= createHash('sha256');
    for (const chunk of this.chunks) this.hasher.update(chunk);
    this.chunks = [];
    this.merged = 0;
  }
}

function summarise(content: Buffer, keepBytes: number): Content & Omit<Decoded, 'flaws'> {
  const kept = keepBytes > 0 && content.length <= keepBytes ? content : null;
  return { bytes: content.length, sha256: hash('sha256', content), kept };
}
