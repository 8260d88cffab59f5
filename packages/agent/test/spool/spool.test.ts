import { execFile } from 'node:child_process';
import { createHash } from 'node:crypto';
import {
  mkdtemp,
  readFile,
  readdir,
  rename,
  rm,
  stat,
  truncate,
  writeFile,
} from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { pino } from 'pino';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { nameFile } from '../../src/spool/file.ts';
import { Spool } from '../../src/spool/spool.ts';
import { logTo, type LogLine } from '../kit/network.ts';
import { batch, digestOf, failToKeep, numbers } from '../kit/spool.ts';

/** So small that each seal fills a file. */
const MAX_BYTES = 4_000;
const ROOMY = 10_000_000;

let folder: string;
let lines: LogLine[];

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'tm-spool-'));
  lines = [];
});

afterEach(() => rm(folder, { recursive: true, force: true }));

const openSpool = (maxBytes = MAX_BYTES): Promise<Spool> =>
  Spool.open(folder, maxBytes, logTo(lines));

const files = async (): Promise<string[]> =>
  (await readdir(folder)).filter((name) => name.endsWith('.spool')).toSorted();

describe('a spooled batch', () => {
  test('is recovered in order, along with the chain head', async () => {
    const spool = await openSpool();
    expect(spool.head).toBeNull();
    await spool.keep([batch(1), batch(2)]);
    await spool.keep([batch(3)]);

    const again = await openSpool();
    expect(again.head).toEqual({ seq: 3, digest: digestOf(3) });
    expect(numbers(again)).toEqual([1, 2, 3]);
    expect(again.bytes).toBe(spool.bytes);
    for (const kept of again.unsettled()) {
      expect(await again.read(kept)).toEqual(Buffer.from(batch(kept.seq).message));
    }
  });

  test('is readable by its owner only', async () => {
    const spool = await openSpool();
    await spool.keep([batch(1)]);
    for (const name of [...(await files()), '.', 'refused', 'damaged']) {
      expect((await stat(join(folder, name))).mode & 0o077).toBe(0);
    }
  });

  test('is deleted once its whole file is settled, except in the newest file', async () => {
    const spool = await openSpool();
    await spool.keep([batch(1), batch(2)]);
    await spool.keep([batch(3)]);
    spool.settle({ seq: 1, shard: 1, digest: digestOf(1) });
    expect(await files()).toHaveLength(2);
    spool.settle({ seq: 2, shard: 2, digest: digestOf(2) });
    await expect.poll(files).toHaveLength(1);
    spool.settle({ seq: 3, shard: 3, digest: digestOf(3) });
    expect(await files()).toHaveLength(1);
    expect(numbers(spool)).toEqual([]);
    expect((await openSpool()).head?.seq).toBe(3);

    await spool.keep([batch(4)]);
    await expect.poll(files).toHaveLength(1);
    expect((await openSpool()).head?.seq).toBe(4);
  });
});

describe('a file with room', () => {
  async function threeSeals(): Promise<{ spool: Spool; path: string }> {
    const spool = await openSpool(ROOMY);
    for (const seal of [[1], [2, 3], [4]]) await spool.keep(seal.map((seq) => batch(seq)));
    expect(await files()).toEqual([nameFile([batch(1)])]);
    return { spool, path: join(folder, (await files())[0]!) };
  }

  async function spoil(path: string, seq: number): Promise<void> {
    const bytes = await readFile(path);
    bytes[bytes.indexOf(batch(seq).message)] = 0;
    await writeFile(path, bytes);
  }

  test('keeps its size, and gives large messages back byte for byte', async () => {
    const { spool, path } = await threeSeals();
    const { size, ino } = await stat(path);
    const [kept] = await spool.keep([batch(5, 900_000)]);
    expect(await stat(path)).toMatchObject({ size, ino });
    const read = await (await openSpool(ROOMY)).read(kept!);
    expect(Buffer.compare(read!, batch(5, 900_000).message)).toBe(0);
  });

  test('does not send again what was settled before the last seal', async () => {
    const { spool } = await threeSeals();
    for (const seq of [1, 2]) spool.settle(batch(seq));
    await spool.keep([batch(5)]);
    expect(numbers(await openSpool(ROOMY))).toEqual([3, 4, 5]);
  });

  test('can be read while it is appended to and renamed', async () => {
    const { spool } = await threeSeals();
    const writing = { isDone: false };
    const readers = [1, 2, 3, 4].map(async (seq) => {
      while (!writing.isDone) expect(await spool.read(batch(seq))).toHaveLength(100);
    });
    for (let seq = 5; seq < 170; seq += 1) await spool.keep([batch(seq, 4_000)]);
    writing.isDone = true;
    await Promise.all(readers);
    expect(await files()).toHaveLength(2);
    expect(numbers(await openSpool(ROOMY))).toHaveLength(169);
  });

  test.each([
    ['missing', (note: string) => rm(note)],
    ['empty', (note: string) => truncate(note, 0)],
    [
      'damaged',
      async (note: string) => writeFile(note, (await readFile(note, 'utf8')).replace('4-', '9-')),
    ],
  ])(
    'after a power cut keeps whole records, and frees the numbers of a torn one, if the note is %s',
    async (_what, cut) => {
      const { path } = await threeSeals();
      await spoil(path, 4);
      await cut(join(folder, 'head'));
      const spool = await openSpool(ROOMY);
      expect([spool.head?.seq, numbers(spool), lines]).toEqual([3, [1, 2, 3], []]);
      await spool.keep([batch(4)]);
      expect(numbers(await openSpool(ROOMY))).toEqual([1, 2, 3, 4]);
    },
  );

  test.each([
    [2, [1, 4]],
    [4, [1, 2, 3]],
  ])('loses only the seal of the damaged batch %i, and frees no number', async (seq, left) => {
    await spoil((await threeSeals()).path, seq);
    const spool = await openSpool(ROOMY);
    expect([spool.head?.seq, numbers(spool)]).toEqual([4, left]);
    expect(lines).toMatchObject([{ lostBatches: 4 - left.length }]);
  });

  test('is believed where the note lags', async () => {
    const { spool } = await threeSeals();
    const note = await readFile(join(folder, 'head'));
    await spool.keep([batch(5)]);
    await writeFile(join(folder, 'head'), note);
    expect((await openSpool(ROOMY)).head?.seq).toBe(5);
  });

  test.each([
    ['emptied', (path: string) => truncate(path, 0)],
    ['deleted', (path: string) => rm(path)],
  ])('frees no number if it is %s', async (_what, damage) => {
    await damage((await threeSeals()).path);
    expect((await openSpool(ROOMY)).head).toEqual({ seq: 4, digest: digestOf(4) });
  });

  test('blocks no later batch if it is deleted while in use', async () => {
    const { spool, path } = await threeSeals();
    await rm(path);
    await expect(spool.keep([batch(5)])).rejects.toMatchObject({ code: 'data.unwritable' });
    await spool.keep([batch(5)]);
    expect(numbers(await openSpool(ROOMY))).toEqual([5]);
  });

  test('revives no failed append whose numbers were used again', async () => {
    const { spool } = await threeSeals();
    await failToKeep(spool, [batch(5), batch(6)], 'datasync');
    await spool.keep([batch(5, 7)]);
    const again = await openSpool(ROOMY);
    expect(numbers(again)).toEqual([1, 2, 3, 4, 5]);
    expect(await again.read(batch(5))).toHaveLength(7);
  });
});

test('a file of 0.4.0 is read', async () => {
  const hash = (text: string) => createHash('sha256').update(text).digest('hex');
  const index = `[{"seq":7,"shard":7,"digest":"${digestOf(7)}","bytes":2,"sha256":"${hash('{}')}"}]`;
  const name = `0000000000000007-0000000000000007-${digestOf(7)}.spool`;
  await writeFile(join(folder, name), `trustmonitor-spool-1 ${hash(index)}\n${index}\n{}`);
  const spool = await openSpool(ROOMY);
  await spool.keep([batch(8)]);
  expect(numbers(await openSpool(ROOMY))).toEqual([7, 8]);
  expect(await spool.read(batch(7))).toEqual(Buffer.from('{}'));
});

describe('a write', () => {
  test('is refused as a whole when the spool is full, until there is room', async () => {
    const spool = await openSpool(2_000);
    await spool.keep([batch(1, 700)]);
    await spool.keep([batch(2, 500)]);
    await expect(spool.keep([batch(3, 700), batch(4, 1)])).rejects.toMatchObject({
      code: 'data.unwritable',
    });
    expect(spool.head?.seq).toBe(2);
    spool.settle({ seq: 1, shard: 1, digest: digestOf(1) });
    await spool.keep([batch(3, 700)]);
    expect(numbers(await openSpool())).toEqual([2, 3]);
  });

  test.each([
    ['datasync', 1],
    ['sync', 2],
  ] as const)('of a new file is not revived after %s failed', async (call, nth) => {
    const spool = await openSpool();
    await failToKeep(spool, [batch(1), batch(2)], call, nth);
    await spool.keep([batch(1)]);
    const again = await openSpool();
    expect([again.head?.seq, numbers(again)]).toEqual([1, [1]]);
  });

  test('leaves nothing behind when the disk fails, and works when it is fixed', async () => {
    const spool = await openSpool();
    await spool.keep([batch(1)]);
    await rename(folder, `${folder}-gone`);
    await expect(spool.keep([batch(2)])).rejects.toMatchObject({ code: 'data.unwritable' });
    await rename(`${folder}-gone`, folder);
    expect(spool.head?.seq).toBe(1);
    await spool.keep([batch(2)]);
    expect(numbers(await openSpool())).toEqual([1, 2]);
  });
});

describe('a power cut that undoes the renames of 0.11.0', () => {
  const nameDraft = (firstSeq: number): string => `${firstSeq}.tmp`;

  /** Returns the newest draft. The settled first file may be gone. */
  async function twoDrafts(): Promise<string> {
    const spool = await openSpool();
    for (const seal of [[1], [2, 3], [4]]) await spool.keep(seal.map((seq) => batch(seq)));
    const [first, second, third] = (await files()).map((name) => join(folder, name));
    await rm(first!);
    await rename(second!, join(folder, nameDraft(2)));
    await rename(third!, join(folder, nameDraft(4)));
    return join(folder, nameDraft(4));
  }

  test('loses no batch, and frees no number', async () => {
    await twoDrafts();
    const spool = await openSpool();
    expect(spool.head).toEqual({ seq: 4, digest: digestOf(4) });
    expect(await Promise.all(spool.unsettled().map((kept) => spool.read(kept)))).toEqual(
      [2, 3, 4].map((seq) => Buffer.from(batch(seq).message)),
    );
  });

  test('frees the numbers of a draft that was not written whole', async () => {
    const newest = await twoDrafts();
    await truncate(newest, (await stat(newest)).size - 1);
    expect((await openSpool()).head?.seq).toBe(3);
    expect(await readdir(join(folder, 'damaged'))).toEqual([]);
  });
});

describe('damage', () => {
  async function threeFiles(): Promise<[string, string, string]> {
    const spool = await openSpool();
    await spool.keep([batch(1)]);
    await spool.keep([batch(2), batch(3)]);
    await spool.keep([batch(4)]);
    return (await files()).map((name) => join(folder, name)) as [string, string, string];
  }

  async function flipByteOf(path: string, position: (length: number) => number): Promise<void> {
    const bytes = await readFile(path);
    const at = position(bytes.length);
    bytes[at] = (bytes[at] ?? 0) ^ 1;
    await writeFile(path, bytes);
  }

  test.each([
    ['in a message', (path: string) => flipByteOf(path, (length) => length - 1)],
    ['in the description', (path: string) => flipByteOf(path, () => 120)],
    ['in the first line', (path: string) => flipByteOf(path, () => 3)],
    ['cut short', async (path: string) => truncate(path, (await stat(path)).size - 1)],
    ['emptied', (path: string) => truncate(path, 0)],
  ])('%s sets the file aside, and keeps the others', async (_what, damage) => {
    const [, second] = await threeFiles();
    await damage(second);
    const spool = await openSpool();
    expect(numbers(spool)).toEqual([1, 4]);
    expect(spool.head?.seq).toBe(4);
    expect(await readdir(join(folder, 'damaged'))).toHaveLength(1);
    expect(lines.some(({ msg }) => msg.includes('damaged'))).toBe(true);
  });

  test('to the newest file does not lose the chain head, even after two restarts', async () => {
    const [, , newest] = await threeFiles();
    await truncate(newest, 10);
    expect((await openSpool()).head).toEqual({ seq: 4, digest: digestOf(4) });
    const spool = await openSpool();
    expect(spool.head).toEqual({ seq: 4, digest: digestOf(4) });
    await spool.keep([batch(5)]);
    expect((await openSpool()).head?.seq).toBe(5);
  });

  test('while running is found when the batch is read', async () => {
    const spool = await openSpool();
    const [kept] = await spool.keep([batch(1)]);
    const [name = ''] = await files();
    await flipByteOf(join(folder, name), (length) => length - 1);
    expect(await spool.read(kept!)).toBeNull();
    expect(numbers(spool)).toEqual([]);
  });

  test('temporary and unrelated files are not read as batches', async () => {
    const spool = await openSpool();
    await spool.keep([batch(1)]);
    await writeFile(join(folder, `${String(2).padStart(16, '0')}.spool.tmp`), 'half a fi');
    await writeFile(join(folder, 'README'), 'not ours');
    const again = await openSpool();
    expect(numbers(again)).toEqual([1]);
    expect(again.head?.seq).toBe(1);
    expect((await readdir(folder)).some((name) => name.endsWith('.tmp'))).toBe(false);
  });
});

test('a batch outlasts a lack of file descriptors', async () => {
  await (await openSpool()).keep([batch(1, 3)]);
  const script = `
    import { closeSync, openSync } from 'node:fs';
    import { Spool } from '${new URL('../../src/spool/spool.ts', import.meta.url).href}';
    const taken = [];
    const release = () => taken.splice(0).forEach((one) => closeSync(one));
    const spool = await Spool.open(process.argv[1], ${MAX_BYTES}, { info() {}, warn: release, error: release });
    const running = setInterval(() => {}, 1000);
    try { for (;;) taken.push(openSync('/dev/null')); } catch {}
    const message = await spool.read(spool.unsettled()[0]);
    console.log(JSON.stringify([message && [...message], spool.unsettled().length, taken.length]));
    clearInterval(running);`;
  const node = [process.execPath, '--input-type=module', '-e', script, folder];
  const { stdout } = await promisify(execFile)('sh', [
    '-c',
    'ulimit -n 1024; exec "$@"',
    'sh',
    ...node,
  ]);
  expect(JSON.parse(stdout)).toEqual([[1, 1, 1], 1, 0]);
});

test('refused batches are set aside up to a size limit, evicting the oldest', async () => {
  const spool = await openSpool(16_000);
  for (let seq = 1; seq <= 6; seq += 1) {
    const [kept] = await spool.keep([batch(seq, 600)]);
    await spool.setAside(kept!);
  }
  const names = (await readdir(join(folder, 'refused'))).toSorted();
  expect(names.map((name) => Number(name.slice(0, 16)))).toEqual([4, 5, 6]);
  expect(numbers(spool)).toEqual([]);
});

test('an unusable folder is named in the error', async () => {
  const file = join(folder, 'file');
  await writeFile(file, '');
  await expect(Spool.open(file, MAX_BYTES, pino({ level: 'silent' }))).rejects.toMatchObject({
    code: 'data.unwritable',
    where: file,
  });
});
