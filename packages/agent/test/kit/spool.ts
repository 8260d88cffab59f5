/** Batches for tests of the spool. */
import { open } from 'node:fs/promises';
import { expect, vi } from 'vitest';
import type { NewBatch } from '../../src/spool/file.ts';
import type { Spool } from '../../src/spool/spool.ts';

/** A digest that encodes the sequence number. */
export const digestOf = (seq: number): string => seq.toString(16).padStart(64, '0');

export function batch(seq: number, bytes = 100): NewBatch {
  const message = new Uint8Array(bytes).fill(seq % 256);
  return { seq, shard: seq % 16, digest: digestOf(seq), message };
}

export const numbers = (spool: Spool): number[] => spool.unsettled().map(({ seq }) => seq);

/** The write reaches the file, and then the `nth` sync of a file (`datasync`) or of the folder (`sync`) fails. */
export async function failToKeep(
  spool: Spool,
  batches: NewBatch[],
  call: 'datasync' | 'sync',
  nth = 1,
): Promise<void> {
  await using handle = await open(import.meta.filename);
  using sync = vi.spyOn(Object.getPrototypeOf(handle), call);
  for (let passed = 1; passed < nth; passed += 1) sync.mockResolvedValueOnce(undefined);
  sync.mockRejectedValueOnce(new Error('EIO'));
  await expect(spool.keep(batches)).rejects.toMatchObject({ code: 'data.unwritable' });
}
