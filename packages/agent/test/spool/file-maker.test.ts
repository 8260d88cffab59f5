import { mkdtemp, open, rm, stat } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { nameFile } from '../../src/spool/file.ts';
import { Spool } from '../../src/spool/spool.ts';
import { logTo, type LogLine } from '../kit/network.ts';
import { batch, failToKeep, numbers } from '../kit/spool.ts';

let folder: string;
let lines: LogLine[];

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'tm-spool-'));
  lines = [];
});

afterEach(() => rm(folder, { recursive: true, force: true }));

const openSpool = (): Promise<Spool> => Spool.open(folder, MAX_BYTES, logTo(lines));

/** The spool's files have 4,000 bytes: room for several small batches, or for one that is `LARGE`. */
const MAX_BYTES = 64_000;
const LARGE = 3_600;
const inodeOf = async (name: string): Promise<number> => (await stat(join(folder, name))).ino;

test('a settled file is written over, and its earlier batches stay settled', async () => {
  const spool = await openSpool();
  await spool.keep([batch(1, LARGE)]);
  for (const seq of [2, 3, 4, 5]) await spool.keep([batch(seq)]);
  // Held open, so that a new file cannot get its inode.
  await using settled = await open(join(folder, nameFile([batch(2)])));
  await spool.keep([batch(6, LARGE)]);
  for (const seq of [2, 3, 4, 5]) spool.settle(batch(seq));
  for (const seq of [7, 8]) await spool.keep([batch(seq)]);

  expect(await inodeOf(nameFile([batch(7)]))).toBe((await settled.stat()).ino);
  const again = await openSpool();
  expect([again.head?.seq, numbers(again), lines]).toEqual([8, [1, 6, 7, 8], []]);
  expect(await again.read(batch(8))).toEqual(Buffer.from(batch(8).message));
});

test('a file that holds a failed append is not used again', async () => {
  const spool = await openSpool();
  await spool.keep([batch(1, 1_000)]);
  await failToKeep(spool, [batch(2), batch(3), batch(4)], 'datasync');
  await spool.keep([batch(2, LARGE)]);
  spool.settle(batch(1));
  await spool.keep([batch(3)]);
  const again = await openSpool();
  expect([again.head?.seq, numbers(again)]).toEqual([3, [2, 3]]);
});
