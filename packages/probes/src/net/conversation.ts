/** A send/expect protocol, with an optional upgrade to TLS. */
import { describeExcess, INPUT_LIMITS } from '@trustmonitor/protocol';
import { hash } from 'node:crypto';
import type { Socket } from 'node:net';
import { closedFailure, excerpt, isReadFailure, ProbeFailure, socketFailure } from '../failure.ts';
import type { Run } from '../run.ts';
import { quoteSafely } from '../secrets.ts';
import { type Endpoint, upgradeToTls } from './connect.ts';
import type { TlsProfile } from './tls-profile.ts';

/** The limit on all received data: enough for greetings and short replies. */
const MAX_BYTES = INPUT_LIMITS['tcp-bytes'].value;
/** The expectation reads all that has arrived. After this many pieces, it is evaluated only at intervals. */
const EAGER_PIECES = 256;
const EVALUATION_INTERVAL_MS = 20;
const SHOWN_CHARS = 200;

/** Parses the text received since the last step; null while the reply is incomplete. */
export type Recognise<T> = (text: string) => T | null;

export const parseHex = (hex: string): Buffer => Buffer.from(hex.replace(/\s/g, ''), 'hex');

export const quoted = (reply: string): string => JSON.stringify(excerpt(reply, SHOWN_CHARS));

export function inHex(bytes: string): string {
  const hex = Buffer.from(bytes.slice(0, SHOWN_CHARS), 'latin1').toString('hex');
  return excerpt(hex.replace(/..(?!$)/g, '$& '), SHOWN_CHARS);
}

/** `reply` has one character for each byte. */
export function wrongReply(
  run: Run,
  wanted: string,
  reply: string,
  show: typeof quoted,
): ProbeFailure {
  // Redact before truncating, in the encoding that the reply was read in.
  const secrets = run.sensitive.map((secret) => Buffer.from(secret).toString('latin1'));
  const detail = `expected ${wanted}, but received ${show(quoteSafely(reply, secrets))}`;
  return new ProbeFailure('assertion_failed', detail);
}

export class Conversation {
  private readonly run: Run;
  private readonly endpoint: Endpoint;
  private socket: Socket;
  private readonly received: Buffer[] = [];
  /** Received but not yet consumed. */
  private unread = '';
  private bytes = 0;
  private pieces = 0;
  private evaluation: NodeJS.Timeout | undefined;
  private startedAt = performance.now();

  constructor(run: Run, endpoint: Endpoint, socket: Socket) {
    this.run = run;
    this.endpoint = endpoint;
    this.socket = socket;
  }

  send(data: string | Buffer): void {
    this.socket.write(data);
  }

  async expectBytes(bytes: Buffer): Promise<void> {
    const wanted = bytes.toString('latin1');
    await this.expect(inHex(wanted), (text) => text.includes(wanted) || null, inHex);
  }

  /**
   * Waits for a reply. Anything but `wanted`, by the deadline or the close, is a wrong reply; silence
   * is a missing one.
   */
  async expect<T>(wanted: string, recognise: Recognise<T>, show = quoted): Promise<T> {
    try {
      return await this.run.step('exchange', (done, fail) => this.listen(recognise, done, fail));
    } catch (error) {
      if (!isReadFailure(error) || this.unread === '') throw error;
      throw wrongReply(this.run, wanted, this.unread, show);
    } finally {
      this.cancelEvaluation();
      this.socket.removeAllListeners('data').removeAllListeners('close').pause();
    }
  }

  async startTls(profile: TlsProfile): Promise<void> {
    // Plain text after the go-ahead may have been injected (CVE-2011-0411).
    if (this.unread !== '') {
      throw new ProbeFailure('protocol_error', 'plain text was sent ahead of the TLS handshake');
    }
    this.socket = await upgradeToTls(this.run, this.socket, this.endpoint, profile);
  }

  get content(): Buffer {
    return Buffer.concat(this.received);
  }

  /** Assertions see everything received as the body. The connection closes with the attempt. */
  end(): void {
    const { answer, phases, seen } = this.run;
    if (phases.processingUs !== null) this.run.mark('transferUs', this.startedAt);
    const { content } = this;
    answer.content = content;
    answer.contentBytes = seen.bodyBytes = content.length;
    answer.contentSha256 = seen.bodySha256 = hash('sha256', content);
  }

  private listen<T>(
    recognise: Recognise<T>,
    done: (answer: T) => void,
    fail: (error: unknown) => void,
  ): void {
    /** True if the wait is over. */
    const tryMatch = (): boolean => {
      this.cancelEvaluation();
      try {
        const answer = this.unread === '' ? null : recognise(this.unread);
        if (answer === null && this.bytes > MAX_BYTES)
          throw new ProbeFailure('body_too_large', describeExcess('tcp-bytes'));
        if (answer === null) return false;
        this.unread = '';
        done(answer);
      } catch (error) {
        fail(error);
      }
      return true;
    };
    const { socket } = this;
    socket.on('data', (chunk: Buffer) => {
      this.take(chunk);
      if (this.pieces <= EAGER_PIECES || this.bytes > MAX_BYTES) tryMatch();
      else this.evaluation ??= setTimeout(tryMatch, EVALUATION_INTERVAL_MS);
    });
    const end = (failure: ProbeFailure): void => {
      if (this.evaluation === undefined || !tryMatch()) fail(failure);
    };
    socket.once('error', (error) => end(socketFailure(error, 'exchange')));
    socket.once('close', () => end(closedFailure('exchange')));
    if (socket.destroyed) fail(closedFailure('exchange'));
    else tryMatch();
    socket.resume();
  }

  private take(chunk: Buffer): void {
    this.run.handOver();
    if (this.run.phases.processingUs === null) {
      this.startedAt = this.run.mark('processingUs', this.startedAt);
    }
    // What is expected may be within the limit, although the rest of its piece is not.
    const kept = chunk.subarray(0, Math.max(0, MAX_BYTES - this.bytes));
    this.bytes += chunk.length;
    this.pieces += 1;
    this.received.push(kept);
    this.unread += kept.toString('latin1');
  }

  private cancelEvaluation(): void {
    clearTimeout(this.evaluation);
    this.evaluation = undefined;
  }
}
