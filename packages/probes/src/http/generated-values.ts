/** Makes the values of a step's `generate`. */
import { createHmac, randomInt, randomUUID } from 'node:crypto';
import type { Secrets, ValueGenerator } from '@trustmonitor/protocol';
import { ProbeFailure } from '../failure.ts';
import { reveal } from '../reveal.ts';

type Of<T extends ValueGenerator['type']> = Extract<ValueGenerator, { type: T }>;

const LETTERS = 'abcdefghijklmnopqrstuvwxyz0123456789';
const BASE32 = 'ABCDEFGHIJKLMNOPQRSTUVWXYZ234567';
const UNIT_MS: Readonly<Record<string, number>> = { s: 1e3, m: 6e4, h: 3.6e6, d: 8.64e7 };

export function generate(how: ValueGenerator, secrets: Secrets, nowMs: number): string | number {
  switch (how.type) {
    case 'uuid':
      return randomUUID();
    case 'text':
      return Array.from({ length: how.length ?? 16 }, randomLetter).join('');
    case 'integer':
      return randomInt(how.min, how.max + 1);
    case 'time':
      return formatTime(how, nowMs);
    case 'totp':
      return totp(how, secrets, nowMs);
  }
}

const randomLetter = (): string => LETTERS.charAt(randomInt(LETTERS.length));

function formatTime({ offset = '0s', format = 'iso' }: Of<'time'>, nowMs: number): string | number {
  const atMs = nowMs + Number.parseInt(offset, 10) * (UNIT_MS[offset.slice(-1)] ?? 0);
  if (format === 'unixMs') return atMs;
  if (format === 'unix') return Math.floor(atMs / 1_000);
  const iso = new Date(atMs).toISOString();
  return format === 'date' ? iso.slice(0, 10) : iso;
}

/** RFC 6238 section 4.2, truncated as in RFC 4226 section 5.3. */
function totp(how: Of<'totp'>, secrets: Secrets, nowMs: number): string {
  const { digits = 6, algorithm = 'sha1', periodSeconds = 30 } = how;
  const key = decodeBase32(reveal(how.key, secrets));
  if (key === null) throw new ProbeFailure('internal_error', 'the TOTP key is not Base32');
  const counter = Buffer.alloc(8);
  counter.writeBigUInt64BE(BigInt(Math.floor(nowMs / 1_000 / periodSeconds)));
  const mac = createHmac(algorithm, key).update(counter).digest();
  const number = mac.readUInt32BE(mac.readUInt8(mac.length - 1) & 0xf) & 0x7fff_ffff;
  return String(number % 10 ** digits).padStart(digits, '0');
}

/** Takes keys as sites show them: in either case, in groups, with or without padding. */
export function decodeBase32(text: string): Buffer | null {
  const letters = /^([A-Z2-7]{2,})=*$/.exec(text.replace(/[\s-]/g, '').toUpperCase())?.[1];
  if (letters === undefined) return null;
  const bits = letters.replace(/./g, (one) => BASE32.indexOf(one).toString(2).padStart(5, '0'));
  return Buffer.from((bits.match(/.{8}/g) ?? []).map((byte) => Number.parseInt(byte, 2)));
}
