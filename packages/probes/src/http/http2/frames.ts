/** The frames of HTTP/2 (RFC 9113 sections 4 and 6). */
import { describeExcess } from '@trustmonitor/protocol';
import { MAX_HEAD_BYTES } from '../exchange.ts';
import { quoted } from '../response-head.ts';
import { malformed } from './failure.ts';

export const TYPE = {
  data: 0,
  headers: 1,
  reset: 3,
  settings: 4,
  pushPromise: 5,
  ping: 6,
  goAway: 7,
  windowUpdate: 8,
  continuation: 9,
} as const;

export const FLAG = { endStream: 1, ack: 1, endHeaders: 4, padded: 8, priority: 32 } as const;

/** The default, which every peer accepts and the client does not raise. */
export const MAX_FRAME_BYTES = 16_384;
const HEADER_BYTES = 9;
const PRIORITY_BYTES = 5;
/** Frames that carry no content cost a server nothing, and some must be answered. */
const MAX_EMPTY_FRAMES = 10_000;

const MIN_PAYLOAD_BYTES: Readonly<Record<number, number>> = {
  [TYPE.reset]: 4,
  [TYPE.ping]: 8,
  [TYPE.goAway]: 8,
  [TYPE.windowUpdate]: 4,
};

export interface Frame {
  readonly type: number;
  readonly flags: number;
  readonly stream: number;
  readonly payload: Buffer;
}

const EMPTY: Buffer = Buffer.alloc(0);

export function encodeFrame(type: number, flags: number, stream: number, payload = EMPTY): Buffer {
  const frame = Buffer.allocUnsafe(HEADER_BYTES + payload.length);
  frame.writeUIntBE(payload.length, 0, 3);
  frame[3] = type;
  frame[4] = flags;
  frame.writeUInt32BE(stream, 5);
  payload.copy(frame, HEADER_BYTES);
  return frame;
}

/** HEADERS, and as many CONTINUATION frames as the block needs. */
export function encodeHeaders(stream: number, block: Buffer, endsStream: boolean): Buffer[] {
  const frames: Buffer[] = [];
  for (let at = 0; at < block.length; at += MAX_FRAME_BYTES) {
    const end = at + MAX_FRAME_BYTES;
    const flags =
      (at === 0 && endsStream ? FLAG.endStream : 0) | (end >= block.length ? FLAG.endHeaders : 0);
    const type = at === 0 ? TYPE.headers : TYPE.continuation;
    frames.push(encodeFrame(type, flags, stream, block.subarray(at, end)));
  }
  return frames;
}

export function encodeUint32(value: number): Buffer {
  const bytes = Buffer.allocUnsafe(4);
  bytes.writeUInt32BE(value);
  return bytes;
}

/** The first bit is reserved. */
export const readUint31 = (data: Buffer, at = 0): number => data.readUInt32BE(at) & 0x7fff_ffff;

/** Cuts what a server sends into frames, without their padding. A header block comes whole, as one HEADERS frame. */
export class FrameReader {
  #unread = EMPTY;
  #hasBegun = false;
  #emptyFrames = 0;
  #block: { readonly first: Frame; readonly parts: Buffer[]; bytes: number } | null = null;

  *read(chunk: Buffer): Generator<Frame> {
    this.#unread = this.#unread.length === 0 ? chunk : Buffer.concat([this.#unread, chunk]);
    for (let frame = this.#cut(); frame !== null; frame = this.#cut()) {
      const isEmpty = frame.type !== TYPE.data || frame.payload.length === 0;
      if (isEmpty && ++this.#emptyFrames > MAX_EMPTY_FRAMES)
        throw malformed(`more than ${MAX_EMPTY_FRAMES} frames without content`);
      const whole = this.#join(frame);
      if (whole !== null) yield whole;
    }
  }

  #cut(): Frame | null {
    const data = this.#unread;
    if (data.length < HEADER_BYTES) return null;
    const [length, type, flags] = [data.readUIntBE(0, 3), data.readUInt8(3), data.readUInt8(4)];
    if (length > MAX_FRAME_BYTES) {
      // Usually a balancer that agrees to HTTP/2 in front of a server that does not speak it.
      if (!this.#hasBegun) throw malformed(`starts with ${quoted(readLine(data))}`, true);
      throw malformed(`a frame of ${length} bytes`);
    }
    if (data.length < HEADER_BYTES + length) return null;
    if (length < (MIN_PAYLOAD_BYTES[type] ?? 0)) throw malformed('a frame is too short');
    this.#hasBegun = true;
    this.#unread = data.subarray(HEADER_BYTES + length);
    const payload = trim(type, flags, data.subarray(HEADER_BYTES, HEADER_BYTES + length));
    return { type, flags, stream: readUint31(data, 5), payload };
  }

  /** Null while a header block is incomplete. */
  #join(frame: Frame): Frame | null {
    const { type, flags, stream, payload } = frame;
    const isContinued = type === TYPE.continuation && stream === this.#block?.first.stream;
    if (!isContinued && (this.#block !== null || type === TYPE.continuation))
      throw malformed('the frames of the headers are out of order');
    if (!isContinued && type !== TYPE.headers) return frame;
    const block = (this.#block ??= { first: frame, parts: [], bytes: 0 });
    block.parts.push(payload);
    block.bytes += payload.length;
    if (block.bytes > MAX_HEAD_BYTES) throw malformed(describeExcess('header-bytes'));
    if ((flags & FLAG.endHeaders) === 0) return null;
    this.#block = null;
    return { ...block.first, payload: Buffer.concat(block.parts) };
  }
}

const readLine = (data: Buffer): string => data.toString('latin1', 0, 100).replace(/\r?\n[^]*/, '');

function trim(type: number, flags: number, payload: Buffer): Buffer {
  if (type !== TYPE.data && type !== TYPE.headers) return payload;
  const isPadded = (flags & FLAG.padded) !== 0;
  const hasPriority = type === TYPE.headers && (flags & FLAG.priority) !== 0;
  const start = Number(isPadded) + (hasPriority ? PRIORITY_BYTES : 0);
  const end = payload.length - (isPadded ? (payload[0] ?? 0) : 0);
  if (end < start) throw malformed('a frame has more padding than bytes');
  return payload.subarray(start, end);
}
