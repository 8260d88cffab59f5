/**
 * Kills the sealing process at every step, and restarts it in the same folder. All batches that
 * were ever published must form one chain.
 */
import { fork, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, open, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { openBatch, type OpenedBatch } from '@trustmonitor/evidence';
import { loadOrCreateSigner, nodeVerifier } from '@trustmonitor/evidence/node';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { ringOf } from '../kit/agent-key.ts';
import { aFailure, expectOneChain, someResult } from '../kit/results.ts';

const POINTS = [
  'before-write',
  'half-written',
  'after-write',
  'before-rename',
  'after-rename',
  'half-appended',
  'after-append',
  // The run before left a record that its file's name does not cover.
  'before-rename at start',
  'after-rename at start',
  'before-publishing',
  'after-publishing',
  'before-removal',
  'after-removal',
  'after-reuse',
] as const;

let folder: string;
let keyFile: string;

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'tm-crash-'));
  keyFile = join(folder, 'vote.pem');
});

afterEach(() => rm(folder, { recursive: true, force: true }));

interface ProcessRun {
  readonly signal: NodeJS.Signals | null;
  readonly published: readonly OpenedBatch[];
}

/** Runs the process once. `end` is called when it is ready, and may kill it. */
async function runProcess(
  point: string,
  count: number,
  end: (child: ChildProcess) => void = () => undefined,
): Promise<ProcessRun> {
  // A file, because a synchronous write to a full pipe fails with EAGAIN.
  const outputPath = join(folder, 'published');
  await using output = await open(outputPath, 'w');
  const child = fork(
    join(import.meta.dirname, 'sealing.mjs'),
    [join(folder, 'spool'), keyFile, point, String(count)],
    { stdio: ['ignore', output.fd, 'inherit', 'ipc'], execArgv: [] },
  );
  const exited = new Promise<NodeJS.Signals | null>((resolve) => {
    child.once('exit', (_code, signal) => resolve(signal));
  });
  await Promise.race([once(child, 'message'), exited]);
  const feeding = feed(child);
  end(child);
  const signal = await exited;
  clearInterval(feeding);
  // A line that was cut short by the end of the process was not published.
  const lines = (await readFile(outputPath, 'utf8')).split('\n').slice(0, -1);
  const keys = ringOf(loadOrCreateSigner(keyFile));
  const published = lines.map((line) => openBatch(Buffer.from(line, 'base64'), keys, nodeVerifier));
  return { signal, published };
}

function feed(child: ChildProcess): NodeJS.Timeout {
  let sent = 0;
  return setInterval(() => {
    if (!child.connected) return;
    const shard = sent % 3;
    // The attempt number doubles as the shard. The child may die during the send.
    const changes = { attempt: shard + 1 };
    child.send(sent % 5 === 0 ? aFailure(changes) : someResult(changes), () => undefined);
    sent += 1;
  }, 3);
}

const finalRun = (): Promise<ProcessRun> =>
  runProcess('none', 0, (child) => setTimeout(() => child.kill('SIGTERM'), 200));

/** All published batches, deduplicated and in order. Fails if two share a number. */
function union(runs: readonly ProcessRun[]): OpenedBatch[] {
  const bySeq = new Map<number, OpenedBatch>();
  for (const batch of runs.flatMap(({ published }) => published)) {
    const known = bySeq.get(batch.batch.seq);
    if (known !== undefined) expect(batch.digest).toBe(known.digest);
    bySeq.set(batch.batch.seq, batch);
  }
  return [...bySeq.values()].toSorted((a, b) => a.batch.seq - b.batch.seq);
}

test('after a kill at any step, the chain has no gaps or reused numbers', async () => {
  const runs: ProcessRun[] = [];
  for (const [index, point] of POINTS.entries()) {
    const run = await runProcess(point, point.endsWith('at start') ? 1 : (index % 3) + 1);
    expect([point, run.signal]).toEqual([point, 'SIGKILL']);
    runs.push(run);
  }
  runs.push(await finalRun());
  const batches = union(runs);
  expect(batches.length).toBeGreaterThan(POINTS.length);
  expectOneChain(batches);
});

test('the same holds after a kill at an arbitrary time', { tags: 'long' }, async () => {
  const runs: ProcessRun[] = [];
  for (const delayMs of [20, 55, 90, 130]) {
    const run = await runProcess('none', 0, (child) =>
      setTimeout(() => child.kill('SIGKILL'), delayMs),
    );
    expect(run.signal).toBe('SIGKILL');
    runs.push(run);
  }
  runs.push(await finalRun());
  expectOneChain(union(runs));
});
