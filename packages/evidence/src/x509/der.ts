/** As much of DER (X.690) as time-stamps and certificates need: tags of one byte, and definite lengths. */
import { TrustMonitorError } from '@trustmonitor/protocol';
import { concat } from '../encoding/bytes.ts';
import { encodeHex } from '../encoding/hex.ts';
import { decodeUtf8 } from '../encoding/text.ts';

export const TAG = {
  boolean: 0x01,
  integer: 0x02,
  bits: 0x03,
  octets: 0x04,
  null: 0x05,
  oid: 0x06,
  utf8: 0x0c,
  utcTime: 0x17,
  time: 0x18,
  sequence: 0x30,
  set: 0x31,
  context0: 0xa0,
  context3: 0xa3,
} as const;

export interface Der {
  readonly tag: number;
  readonly content: Uint8Array;
  /** With tag and length. */
  readonly whole: Uint8Array;
}

const LONG_FORM = 0x80;
const MAX_LENGTH_BYTES = 3;

/** Parses exactly one value. Like all readers here, it throws `message.malformed`. */
export function readDer(bytes: Uint8Array): Der {
  const value = readFirst(bytes);
  if (value.whole.length < bytes.length) throw notDer();
  return value;
}

export function contentOf(value: Der | undefined, tag: number): Uint8Array {
  if (value?.tag !== tag) throw notDer();
  return value.content;
}

export function itemsOf(value: Der | undefined, tag: number = TAG.sequence): Der[] {
  const items: Der[] = [];
  for (let rest = contentOf(value, tag); rest.length > 0;) {
    const item = readFirst(rest);
    items.push(item);
    rest = rest.subarray(item.whole.length);
  }
  return items;
}

/** An object identifier, as the hexadecimal of its encoding. */
export const oidOf = (value: Der | undefined): string => encodeHex(contentOf(value, TAG.oid));

/** A GeneralizedTime or UTCTime, to the second. */
export function timeMsOf(value: Der | undefined): number {
  const isShort = value?.tag === TAG.utcTime;
  const written = decodeUtf8(contentOf(value, isShort ? TAG.utcTime : TAG.time));
  // RFC 5280 section 4.1.2.5.1
  const text = isShort ? `${written < '50' ? 20 : 19}${written}` : written;
  const form = /^(\d{4})(\d\d)(\d\d)(\d\d)(\d\d)(\d\d)(?:\.\d+)?Z$/;
  const timeMs = Date.parse(text.replace(form, '$1-$2-$3T$4:$5:$6Z'));
  if (!form.test(text) || Number.isNaN(timeMs)) throw notDer();
  return timeMs;
}

export function writeDer(tag: number, ...parts: readonly Uint8Array[]): Uint8Array {
  const content = concat(...parts);
  if (content.length < LONG_FORM) return concat(Uint8Array.of(tag, content.length), content);
  const length: number[] = [];
  for (let rest = content.length; rest > 0; rest >>>= 8) length.unshift(rest & 0xff);
  return concat(Uint8Array.of(tag, LONG_FORM + length.length, ...length), content);
}

function readFirst(bytes: Uint8Array): Der {
  const [tag, first] = bytes;
  if (tag === undefined || first === undefined || first === LONG_FORM) throw notDer();
  const lengthBytes = Math.max(0, first - LONG_FORM);
  const start = 2 + lengthBytes;
  if (lengthBytes > MAX_LENGTH_BYTES || start > bytes.length) throw notDer();
  const end =
    start +
    (lengthBytes === 0
      ? first
      : bytes.subarray(2, start).reduce((sum, byte) => sum * 256 + byte, 0));
  if (end > bytes.length) throw notDer();
  return { tag, content: bytes.subarray(start, end), whole: bytes.subarray(0, end) };
}

const notDer = (): TrustMonitorError =>
  new TrustMonitorError('message.malformed', 'this is not an RFC 3161 time-stamp');
