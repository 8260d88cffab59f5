/**
 * HTTP/2 over an existing connection: one request at a time. Node's client drops invalid headers for which browsers refuse
 * a page, and refuses others that they accept, without naming either.
 */
import type { Socket } from 'node:net';
import { closedFailure, type ProbeFailure, socketFailure } from '../../failure.ts';
import type { Run } from '../../run.ts';
import {
  type Connection,
  type ContentOf,
  type Response,
  Intake,
  MAX_HEAD_BYTES,
  type WireRequest,
} from '../exchange.ts';
import { endedByServer, Http2Failure, malformed } from './failure.ts';
import { listRequestFields } from './fields.ts';
import {
  encodeFrame,
  encodeHeaders,
  encodeUint32,
  FLAG,
  type Frame,
  FrameReader,
  MAX_FRAME_BYTES,
  readUint31,
  TYPE,
} from './frames.ts';
import { encodeFields, FieldDecoder } from './hpack.ts';
import { StreamReader } from './stream.ts';

const SETTING = { enablePush: 2, initialWindowSize: 4, maxHeaderListSize: 6 } as const;
const SETTING_BYTES = 6;
const DEFAULT_WINDOW_BYTES = 65_535;
const CANCEL = 8;

const encodeSetting = (id: number, value: number): Buffer =>
  Buffer.concat([Buffer.from([0, id]), encodeUint32(value)]);

/** The windows exceed what a check reads, so they are never refilled. */
const PREFACE = Buffer.concat([
  Buffer.from('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n'),
  encodeFrame(
    TYPE.settings,
    0,
    0,
    Buffer.concat([
      encodeSetting(SETTING.enablePush, 0),
      encodeSetting(SETTING.initialWindowSize, 2 ** 25),
      encodeSetting(SETTING.maxHeaderListSize, MAX_HEAD_BYTES),
    ]),
  ),
  encodeFrame(TYPE.windowUpdate, 0, 0, encodeUint32(2 ** 30)),
]);

/** The request that waits for its response. */
interface Pending {
  readonly reader: StreamReader;
  readonly complete: () => void;
  readonly fail: (error: unknown) => void;
  /** The rest of its body; null once all is sent. */
  unsent: Buffer | null;
  /** What the server has added to the stream's initial window, less what was sent. */
  creditBytes: number;
}

export class Http2Connection implements Connection {
  readonly #run: Run;
  readonly #socket: Socket;
  readonly #frames = new FrameReader();
  readonly #decoder = new FieldDecoder();
  /** The latest stream, and whether the server may still send on it. */
  #stream = -1;
  #isStreamOpen = false;
  #pending: Pending | null = null;
  #takesRequests = true;
  #windowBytes = DEFAULT_WINDOW_BYTES;
  #initialWindowBytes = DEFAULT_WINDOW_BYTES;

  constructor(run: Run, socket: Socket) {
    this.#run = run;
    this.#socket = socket.setNoDelay();
    socket.on('error', (error) => this.#end(asHttp2(socketFailure(error, 'exchange'))));
    socket.on('close', () => this.#end(asHttp2(closedFailure('exchange'))));
  }

  exchange(request: WireRequest, contentOf: ContentOf): Promise<Response> {
    const intake = new Intake(this.#run, contentOf);
    const reader = new StreamReader(request.method, intake, this.#run.warn);
    const exchange = this.#run.step<Response>('exchange', (done, fail) => {
      const complete = (): void => {
        const response = intake.end();
        if (response !== null) done(response);
      };
      const unsent = request.body === null ? null : Buffer.from(request.body);
      this.#pending = { reader, complete, fail, unsent, creditBytes: 0 };
      this.#send(request);
    });
    return intake.excuseStall(exchange, () => reader.missingBytes > 0);
  }

  isIdle(): Promise<boolean> {
    return Promise.resolve(this.#takesRequests && this.#socket.readable && this.#socket.writable);
  }

  close(): void {
    this.#socket.destroy();
  }

  #send(request: WireRequest): void {
    const isFirst = this.#stream < 0;
    if (isFirst) this.#socket.on('data', this.#takeChunk).resume();
    const before: Buffer[] = isFirst ? [PREFACE] : [];
    // The unread body of a redirect.
    if (this.#isStreamOpen)
      before.push(encodeFrame(TYPE.reset, 0, this.#stream, encodeUint32(CANCEL)));
    this.#stream += 2;
    this.#isStreamOpen = true;
    const block = encodeFields(listRequestFields(request));
    const head = encodeHeaders(this.#stream, block, request.body === null);
    this.#write([...before, ...head, ...this.#cutBody()]);
  }

  /** As much of the request's body as the server's windows allow. */
  #cutBody(): Buffer[] {
    const [pending, frames] = [this.#pending, [] as Buffer[]];
    while (pending?.unsent) {
      const { unsent, creditBytes } = pending;
      const allowed = Math.min(this.#windowBytes, this.#initialWindowBytes + creditBytes);
      const part = unsent.subarray(0, Math.max(0, Math.min(allowed, MAX_FRAME_BYTES)));
      const isLast = part.length === unsent.length;
      if (part.length === 0 && !isLast) break;
      frames.push(encodeFrame(TYPE.data, isLast ? FLAG.endStream : 0, this.#stream, part));
      pending.unsent = isLast ? null : unsent.subarray(part.length);
      pending.creditBytes -= part.length;
      this.#windowBytes -= part.length;
    }
    return frames;
  }

  #write(frames: readonly Buffer[]): void {
    if (frames.length > 0 && this.#socket.writable) this.#socket.write(Buffer.concat(frames));
  }

  readonly #takeChunk = (chunk: Buffer): void => {
    try {
      const replies: Buffer[] = [];
      for (const frame of this.#frames.read(chunk)) replies.push(...this.#takeFrame(frame));
      this.#write([...replies, ...this.#cutBody()]);
    } catch (error) {
      this.#end(error);
      this.#socket.destroy();
    }
  };

  /** Returns the replies. Unknown frames are ignored (RFC 9113 section 5.5). */
  #takeFrame({ type, flags, stream, payload }: Frame): Buffer[] {
    const isLast = (flags & FLAG.endStream) !== 0;
    switch (type) {
      case TYPE.headers: {
        const fields = this.#decoder.decode(payload);
        this.#pass(stream, isLast, (reader) => reader.takeFields(fields, isLast));
        break;
      }
      case TYPE.data:
        this.#pass(stream, isLast, (reader) => reader.takeData(payload, isLast));
        break;
      case TYPE.reset:
        this.#pass(stream, true, (reader) => reader.takeReset(payload.readUInt32BE()));
        break;
      case TYPE.settings:
      case TYPE.ping:
        if ((flags & FLAG.ack) !== 0) break;
        if (type === TYPE.settings) this.#takeSettings(payload);
        return [encodeFrame(type, FLAG.ack, 0, type === TYPE.ping ? payload : undefined)];
      case TYPE.windowUpdate:
        if (stream === 0) this.#windowBytes += readUint31(payload);
        if (stream === this.#stream && this.#pending)
          this.#pending.creditBytes += readUint31(payload);
        break;
      case TYPE.goAway:
        this.#takesRequests = false;
        // The server may still finish the streams up to the one that it names.
        if (readUint31(payload) < this.#stream) throw endedByServer(payload.readUInt32BE(4), true);
        break;
      case TYPE.pushPromise:
        throw malformed('a push, although pushes are turned off');
    }
    return [];
  }

  #pass(stream: number, isLast: boolean, take: (reader: StreamReader) => boolean): void {
    if (stream !== this.#stream) return;
    if (isLast) this.#isStreamOpen = false;
    const pending = this.#pending;
    if (pending === null || !take(pending.reader)) return;
    this.#pending = null;
    pending.complete();
  }

  #takeSettings(payload: Buffer): void {
    for (let at = 0; at + SETTING_BYTES <= payload.length; at += SETTING_BYTES) {
      if (payload.readUInt16BE(at) === SETTING.initialWindowSize)
        this.#initialWindowBytes = payload.readUInt32BE(at + 2);
    }
  }

  #end(error: unknown): void {
    this.#takesRequests = false;
    this.#pending?.fail(error);
    this.#pending = null;
  }
}

/** An alert of TLS or a shortage of the agent would fail HTTP/1.1 too. */
const asHttp2 = (failure: ProbeFailure): ProbeFailure =>
  failure.failureClass === 'read_reset' ? new Http2Failure('read_reset', failure.message) : failure;
