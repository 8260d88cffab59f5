import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { Tail } from '../../src/witness/tail.ts';

test('a running witness knows when it last cosigned, and writes that once a minute', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'tm-tail-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  const tail = await Tail.open(folder);
  for (const [nowMs, writtenMs] of [
    [100_000, 100_000],
    [140_000, 100_000],
    [180_000, 180_000],
  ] as const) {
    await tail.noteCosigned(nowMs, false);
    expect(tail.times.cosignedAtMs).toBe(nowMs);
    expect((await Tail.open(folder)).times.cosignedAtMs).toBe(writtenMs);
  }
});
