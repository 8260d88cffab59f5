/** Round ids are UUIDv7: the opening time followed by random bits. */
import { randomUUID } from 'node:crypto';
import type { Uuid7 } from '@trustmonitor/protocol';

export function newRoundId(atMs: number): Uuid7 {
  const time = atMs.toString(16).padStart(12, '0');
  // Version 4 has the same variant and random bits, and Node draws them from a pool. Joining makes one flat string.
  return [time.slice(0, 8), time.slice(8), `7${randomUUID().slice(15)}`].join('-');
}
