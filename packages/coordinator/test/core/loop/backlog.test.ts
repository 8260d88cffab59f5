import { expect, test } from 'vitest';
import { Backlog, type Waiting } from '../../../src/core/loop/backlog.ts';

const batch = (arrivedAtMs: number, bytes = 10, agent = `agent-${arrivedAtMs}`) => ({
  agent,
  shard: 0,
  message: Buffer.alloc(bytes, `${arrivedAtMs} `),
  arrivedAtMs,
});

test('returns batches in order and tracks the oldest remaining one', () => {
  const backlog = new Backlog<Waiting>();
  expect(backlog.oldestAtMs).toBeNull();
  for (const at of [1, 2, 3]) backlog.add(batch(at));
  expect(backlog.take(2, 1_000).map(({ arrivedAtMs }) => arrivedAtMs)).toEqual([1, 2]);
  expect(backlog.oldestAtMs).toBe(3);
  expect(backlog.size).toBe(1);
});

test('leaves out the copies of a batch until it has been answered', () => {
  const backlog = new Backlog<Waiting>();
  const send = (): boolean => backlog.add(batch(1));
  expect([send(), send(), backlog.size]).toEqual([true, true, 1]);
  backlog.take(10, 1_000);
  expect([send(), backlog.size]).toEqual([true, 0]);
  backlog.noteAnswered();
  expect([send(), backlog.size]).toEqual([true, 1]);
  backlog.add(batch(2, 10, 'agent-1'));
  backlog.add(batch(1, 10, 'agent-2'));
  expect(backlog.size).toBe(3);
});

test('is bounded in number', () => {
  const backlog = new Backlog<Waiting>();
  const taken = Array.from({ length: 2_500 }, (_, i) => backlog.add(batch(i))).filter(Boolean);
  expect(taken).toHaveLength(2_000);
});

test('is bounded in bytes, and accepts more once space is freed', () => {
  const backlog = new Backlog<Waiting>();
  const mebibyte = 1024 * 1024;
  let added = 0;
  while (backlog.add(batch(added, mebibyte))) added += 1;
  expect(added).toBe(64);
  backlog.take(1, 1);
  expect(backlog.add(batch(0, mebibyte))).toBe(true);
});

test('leaves room for others when one agent floods it, in number and in bytes', () => {
  const mebibyte = 1024 * 1024;
  for (const [bytes, most] of [
    [10, 256],
    [mebibyte, 16],
  ] as const) {
    const backlog = new Backlog<Waiting>();
    let added = 0;
    while (backlog.add(batch(added, bytes, 'flooding'))) added += 1;
    expect(added).toBe(most);
    expect(backlog.add(batch(0, bytes, 'other'))).toBe(true);
    backlog.take(1, bytes);
    expect(backlog.add(batch(0, bytes, 'flooding'))).toBe(true);
  }
});

test('returns at most the requested bytes, but at least one batch', () => {
  const backlog = new Backlog<Waiting>();
  for (const at of [1, 2, 3, 4]) backlog.add(batch(at, 10));
  expect(backlog.take(100, 25).map(({ arrivedAtMs }) => arrivedAtMs)).toEqual([1, 2]);
  expect(backlog.take(100, 5)).toHaveLength(1);
  expect(backlog.size).toBe(1);
});
