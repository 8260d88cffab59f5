/** The witness: cosigning, refusals and persistence. */
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import {
  addSignatureLines,
  consistencyProof,
  cosign,
  cosignatureTime,
  digestOf,
  encodeBase64,
  encodeHex,
  encodeUtf8,
  inclusionProof,
  leafHash,
  noteKeyOf,
  parseNote,
  signCheckpoint,
  treeHead,
} from '@trustmonitor/evidence';
import { generateSigner, nodeVerifier } from '@trustmonitor/evidence/node';
import type { WitnessReply, WitnessRequest } from '@trustmonitor/protocol';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { readMemory } from '../../src/witness/memory.ts';
import { Seen } from '../../src/witness/seen.ts';
import { Witness } from '../../src/witness/witness.ts';
import { logTo, type LogLine } from '../kit/network.ts';

const ORIGIN = 'trustmonitor/test/log';
const NAME = 'trustmonitor/test/witness/eu-1';
const logSigner = generateSigner();
const logKey = noteKeyOf(ORIGIN, 'ed25519', logSigner.publicKey);
const signer = generateSigner();
const own = noteKeyOf(NAME, 'cosignature', signer.publicKey);
const MINUTE_MS = 60_000;

/** A log of leaves that a test can grow, fork and roll back. */
class TestLog {
  readonly leaves: Uint8Array[];

  constructor(leaves: readonly Uint8Array[] = []) {
    this.leaves = [...leaves];
  }

  grow(...texts: readonly string[]): this {
    this.leaves.push(...texts.map((text) => leafHash(encodeUtf8(text))));
    return this;
  }

  note(key = logSigner): string {
    return signCheckpoint(
      { origin: ORIGIN, size: this.leaves.length, root: treeHead(this.leaves) },
      key,
    );
  }

  request(oldSize: number, batches: WitnessRequest['batches'] = []): WitnessRequest {
    const proof = oldSize <= this.leaves.length ? consistencyProof(this.leaves, oldSize) : [];
    const consistency = proof.map((hash) => encodeBase64(hash));
    return { v: 1, note: this.note(), oldSize, consistency, batches };
  }

  proves(batch: string, index: number): WitnessRequest['batches'][number] {
    const path = inclusionProof(this.leaves, index).map((hash) => encodeBase64(hash));
    return { batch, index, path };
  }
}

let folder: string;
let file: string;
let now: number;
let lines: LogLine[];

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'tm-witness-'));
  file = join(folder, 'witness.json');
  now = 1_800_000_000_000;
  lines = [];
});
afterEach(() => rm(folder, { recursive: true, force: true }));

/** Starts a witness from the state in the folder. */
async function witness(): Promise<Witness> {
  const memory = await readMemory(file);
  const log = logTo(lines);
  return new Witness({
    agent: 'eu-1',
    name: NAME,
    signer,
    logKey,
    memory,
    file,
    now: () => now,
    log,
  });
}

function expectCosigned(reply: WitnessReply, request: WitnessRequest): void {
  expect(reply).toMatchObject({ status: 200, agent: 'eu-1' });
  const note = parseNote(addSignatureLines(request.note, [reply.line ?? '']));
  expect(cosignatureTime(note, own, nodeVerifier)).toBe(now / 1_000);
}

describe('a log that only grows', () => {
  test('is cosigned from the start, and repeatedly', async () => {
    const it = await witness();
    const log = new TestLog().grow('a', 'b', 'c');
    const first = log.request(0);
    expectCosigned(await it.answer(first), first);
    const again = log.request(3);
    expectCosigned(await it.answer(again), again);
    log.grow('d', 'e');
    const grown = log.request(3);
    expectCosigned(await it.answer(grown), grown);
  });

  test('gets the known size back if the request starts from another', async () => {
    const it = await witness();
    const log = new TestLog().grow('a', 'b');
    await it.answer(log.request(0));
    log.grow('c');
    expect(await it.answer(log.request(0))).toMatchObject({ status: 409, size: 2, line: null });
    const right = log.request(2);
    expectCosigned(await it.answer(right), right);
  });
});

describe('the witness refuses', () => {
  test('a fork of the same or a larger size', async () => {
    const it = await witness();
    const log = new TestLog().grow('a', 'b', 'c');
    await it.answer(log.request(0));
    const forked = new TestLog(log.leaves.slice(0, 2)).grow('x');
    expect(await it.answer(forked.request(3))).toMatchObject({ status: 422, size: 3, line: null });
    forked.grow('y', 'z');
    expect(await it.answer(forked.request(3))).toMatchObject({ status: 422, size: 3, line: null });
    expect(lines.some(({ msg }) => msg === 'checkpoint not cosigned')).toBe(true);
    const honest = log.grow('d').request(3);
    expectCosigned(await it.answer(honest), honest);
  });

  test('a rollback', async () => {
    const it = await witness();
    const log = new TestLog().grow('a', 'b', 'c');
    await it.answer(log.request(0));
    const back = new TestLog(log.leaves.slice(0, 1));
    const { status, line } = await it.answer(back.request(1));
    expect({ status, line }).toEqual({ status: 409, line: null });
    expect(await it.answer({ ...back.request(0), oldSize: 3 })).toMatchObject({ status: 400 });
  });

  test.each([
    ['a note of another key', (log: TestLog) => log.note(generateSigner()), 403],
    ['a malformed note', () => 'nothing\n', 400],
    [
      'a note of another log',
      () => signCheckpoint({ origin: 'other/log', size: 0, root: treeHead([]) }, logSigner),
      404,
    ],
  ])('%s', async (_what, note, status) => {
    const it = await witness();
    const log = new TestLog().grow('a');
    const reply = await it.answer({ ...log.request(0), note: note(log) });
    expect(reply).toMatchObject({ status, size: 0, line: null });
  });

  test('a log that lacks a committed batch', async () => {
    const it = await witness();
    const log = new TestLog().grow('a');
    const batch = digestOf(encodeUtf8('batch'));
    it.owe(batch, encodeHex(leafHash(encodeUtf8('our batch'))));
    const soon = log.request(0);
    expectCosigned(await it.answer(soon), soon);
    now += 2 * MINUTE_MS;
    log.grow('b');
    const reply = await it.answer(log.request(1));
    expect(reply).toMatchObject({ status: 422, line: null });
    expect(reply.reason).toContain(batch);

    const claimed = log.request(1, [log.proves(batch, 1)]);
    expect(await it.answer(claimed)).toMatchObject({ status: 422 });
    log.grow('our batch');
    const proved = log.request(1, [log.proves(batch, 2)]);
    expectCosigned(await it.answer(proved), proved);
    const after = log.grow('c').request(3);
    expectCosigned(await it.answer(after), after);
  });
});

test('an overdue batch is sent again only if the coordinator was asked for its proof in vain', async () => {
  const it = await witness();
  const resent: string[] = [];
  it.reporter = { proven: () => undefined, sendAgain: (digests) => void resent.push(...digests) };
  const batch = digestOf(encodeUtf8('batch'));
  it.owe(batch, encodeHex(leafHash(encodeUtf8('our batch'))));
  now += 2 * MINUTE_MS;
  const request = new TestLog().grow('a').request(0);
  expect(await it.answer(request)).toMatchObject({ status: 422, missing: [batch] });
  expect(resent).toEqual([]);
  expect(await it.answer(request)).toMatchObject({ status: 422, missing: [batch] });
  expect(resent).toEqual([batch]);
});

test('a batch that was sent again and then proven raises no further alarm', async () => {
  const it = await witness();
  const resent: string[] = [];
  it.reporter = { proven: () => undefined, sendAgain: (digests) => void resent.push(...digests) };
  const batch = digestOf(encodeUtf8('batch'));
  const leaf = encodeHex(leafHash(encodeUtf8('our batch')));
  const log = new TestLog().grow('our batch');
  it.owe(batch, leaf);
  now += 2 * MINUTE_MS;
  await it.answer(log.request(0));
  await it.answer(log.request(0));
  const proved = log.request(0, [log.proves(batch, 0)]);
  expectCosigned(await it.answer(proved), proved);

  // The second receipt arrives after the proof, and the next checkpoint proves only newer leaves.
  it.owe(batch, leaf);
  now += 2 * MINUTE_MS;
  expect(await it.answer(log.grow('a').request(1))).toMatchObject({ missing: [batch] });
  expect(resent).toEqual([batch]);
});

test('a page of proofs is kept only with the tree that it holds for', async () => {
  const it = await witness();
  const texts = Array.from({ length: 257 }, (_, i) => `batch ${i}`);
  const digests = texts.map((text) => digestOf(encodeUtf8(text)));
  for (const [i, text] of texts.entries())
    it.owe(digests[i]!, encodeHex(leafHash(encodeUtf8(text))));
  now += 2 * MINUTE_MS;
  const log = new TestLog().grow(...texts);
  const { missing } = await it.answer(log.request(0));
  const page = missing.map((batch, i) => log.proves(batch, i));
  expect(await it.answer(log.request(0, page.slice(1)))).toMatchObject({ status: 422, size: 0 });
  await it.answer(log.request(0));
  expect(await it.answer(log.request(0, page))).toMatchObject({
    status: 422,
    size: 257,
    line: null,
    missing: [digests[256]],
  });

  const restarted = await witness();
  const without = new TestLog().grow('other', ...texts.slice(1));
  for (const oldSize of [0, 257]) {
    const request = without.request(oldSize, [without.proves(digests[256]!, 256)]);
    expect((await restarted.answer(request)).line).toBeNull();
  }
  const last = log.request(257, [log.proves(digests[256]!, 256)]);
  expectCosigned(await restarted.answer(last), last);
});

describe('the witness state', () => {
  test('is on disk before the cosignature is sent, and survives a restart', async () => {
    const log = new TestLog().grow('a', 'b', 'c');
    const before = await witness();
    const batch = digestOf(encodeUtf8('batch'));
    before.owe(batch, encodeHex(leafHash(encodeUtf8('our batch'))));
    await before.answer(log.request(0));
    expect(JSON.parse(await readFile(file, 'utf8'))).toMatchObject({ size: 3 });

    const after = await witness();
    const forked = new TestLog(log.leaves.slice(0, 1)).grow('x', 'y');
    expect(await after.answer(forked.request(3))).toMatchObject({ status: 422, size: 3 });
    now += 2 * MINUTE_MS;
    expect(await after.answer(log.grow('d').request(3))).toMatchObject({
      status: 422,
      missing: [batch],
    });
  });

  test('that cannot be written causes a refusal', async () => {
    const it = await witness();
    await rm(folder, { recursive: true });
    const log = new TestLog().grow('a');
    expect(await it.answer(log.request(0))).toMatchObject({ status: 400, size: 0, line: null });
  });

  test('that is damaged is not treated as empty', async () => {
    await writeFile(file, '{"size":3}');
    await expect(readMemory(file)).rejects.toMatchObject({
      code: 'message.malformed',
      where: file,
    });
  });

  test('is updated by one request at a time', async () => {
    const it = await witness();
    const log = new TestLog().grow('a');
    const fork = new TestLog().grow('x');
    const replies = await Promise.all([it.answer(log.request(0)), it.answer(fork.request(0))]);
    expect(replies.map(({ status }) => status)).toEqual([200, 409]);
  });
});

describe('the seen checkpoint', () => {
  test('is the newest note signed by the log and cosigned by this agent', async () => {
    const it = await witness();
    const seen = new Seen(logKey, own);
    const log = new TestLog().grow('a');
    const request = log.request(0);
    expect(seen.take(request.note)).toBe(false);
    const { line } = await it.answer(request);
    const cosigned = addSignatureLines(request.note, [line ?? '']);
    expect(seen.take(cosigned)).toBe(true);
    expect(seen.newest).toEqual({
      size: 1,
      root: encodeHex(treeHead(log.leaves)),
      note: digestOf(encodeUtf8(cosigned)),
    });
    expect(seen.before(now)).toEqual(seen.newest);
    expect(seen.before(now - 3 * MINUTE_MS), 'the clock was ahead').toBeNull();
    expect(seen.before(now + 11 * 60 * MINUTE_MS)).toEqual(seen.newest);
    expect(seen.before(now + 13 * 60 * MINUTE_MS), 'retention may have swept it').toBeNull();
    expect(seen.take(cosigned)).toBe(false);
    expect(seen.take('rubbish')).toBe(false);
  });

  test.each([
    { aheadS: [3_600, 3_600], isNamed: false },
    { aheadS: [3_600, 0], isNamed: true },
    { aheadS: [3_600], isNamed: true },
    { aheadS: [60, 60], isNamed: true },
  ])('with other witnesses $aheadS s ahead is named: $isNamed', async ({ aheadS, isNamed }) => {
    const request = new TestLog().grow('a').request(0);
    const { line } = await (await witness()).answer(request);
    const others = aheadS.map((seconds, i) =>
      cosign(request.note, `other-${i}`, generateSigner(), Math.floor(now / 1_000) + seconds),
    );
    const seen = new Seen(logKey, own);
    expect(seen.take(addSignatureLines(request.note, [line ?? '', ...others]))).toBe(true);
    expect(seen.before(now)).toEqual(isNamed ? seen.newest : null);
  });
});
