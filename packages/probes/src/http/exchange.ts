/** One request and its response over one connection, whatever HTTP version carries them. */
import type { Socket } from 'node:net';
import type { Run } from '../run.ts';
import type { ContentCollector } from './content.ts';
import type { ResponseHead } from './response-head.ts';

export interface WireRequest {
  readonly method: string;
  readonly url: URL;
  /** What the request line asks for, where that is not the path: a proxy wants all of it. */
  readonly target?: string;
  /** Names in lower case, with `host`, and without what frames the message. */
  readonly headers: ReadonlyMap<string, string>;
  readonly body: string | null;
}

export interface Response {
  readonly head: ResponseHead;
  readonly content: ContentCollector | null;
}

/** Called once the head is there: null when the content is of no interest. */
export type ContentOf = (head: ResponseHead) => ContentCollector | null;

/**
 * Sends the request and takes the response in: marks `processing` and `transfer`, and resolves
 * when the content is complete, enough or of no interest. The connection is not used again.
 */
export type Exchange = (
  run: Run,
  socket: Socket,
  request: WireRequest,
  contentOf: ContentOf,
) => Promise<Response>;

/** Bytes of all heads of one response, as in Chromium (`kMaxHeaderBufSize`). */
export const MAX_HEAD_BYTES = 262_144;

/** For these methods, servers may wait for a body unless it is declared empty (RFC 9110 section 8.6). */
const WITH_CONTENT: ReadonlySet<string> = new Set(['POST', 'PUT', 'PATCH']);

/** For `content-length`; null where the request has none. */
export function lengthOf({ method, body }: WireRequest): number | null {
  if (body !== null) return Buffer.byteLength(body);
  return WITH_CONTENT.has(method) ? 0 : null;
}

/** A response while it comes in, and its phases. */
export class Intake {
  private readonly run: Run;
  private readonly contentOf: ContentOf;
  private phaseAt = performance.now();
  private response: Response | null = null;

  constructor(run: Run, contentOf: ContentOf) {
    this.run = run;
    this.contentOf = contentOf;
  }

  /** The first byte is there. */
  begin(): void {
    this.phaseAt = this.run.mark('processingUs', this.phaseAt);
  }

  /** False when the content is of no interest. */
  takeHead(head: ResponseHead): boolean {
    const content = this.contentOf(head);
    this.response = { head, content };
    return content !== null;
  }

  /** False when this is enough of it. */
  takeContent(chunk: Buffer): boolean {
    this.run.handOver();
    return this.response?.content?.add(chunk) ?? false;
  }

  get content(): ContentCollector | null {
    return this.response?.content ?? null;
  }

  /** Null when there was no head. */
  end(): Response | null {
    if (this.response !== null) this.run.mark('transferUs', this.phaseAt);
    return this.response;
  }

  /**
   * If nothing inspects the body, a response whose body times out still counts, timed up to its
   * headers. Otherwise null.
   */
  endUnread(): Response | null {
    if (this.response?.content?.skip() !== true) return null;
    this.run.endAt(this.phaseAt);
    this.run.warn('http_content_unfinished', 'the content did not end before the deadline');
    return this.response;
  }
}
