import { setImmediate as nextTurn } from 'node:timers/promises';
import { inspect } from 'node:util';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { expect, test } from 'vitest';
import { finishesWithin, timeLimit, withTimeLimit, within } from '../src/index.ts';

test('a time limit outlives a garbage collection', async () => {
  const signal = timeLimit(500, new AbortController().signal);
  await nextTurn();
  setFlagsFromString('--expose-gc');
  runInNewContext('gc()');
  await expect.poll(() => signal.aborted).toBe(true);
  expect(signal.reason).toMatchObject({ name: 'TimeoutError' });
});

test('a time limit ends with its parent', () => {
  const parent = new AbortController();
  const signal = timeLimit(60_000, parent.signal);
  parent.abort('stopping');
  expect(signal.reason).toBe('stopping');
});

test('a time limit that begins after its parent has ended is over', () => {
  expect(timeLimit(60_000, AbortSignal.abort('stopped')).reason).toBe('stopped');
});

test('a parent that lives on keeps nothing of the time limits that have ended', async () => {
  const { signal: parent } = new AbortController();
  // Node keeps its own entries under symbols.
  const describe = () =>
    inspect(Object.getOwnPropertySymbols(parent).map((key): unknown => Reflect.get(parent, key)));
  const ended = await withTimeLimit(60_000, parent, (signal) =>
    Promise.resolve(new WeakRef(signal)),
  );
  const before = describe();
  for (let i = 0; i < 10; i += 1) await withTimeLimit(60_000, parent, () => Promise.resolve());
  expect(describe()).toBe(before);
  await nextTurn();
  setFlagsFromString('--expose-gc');
  runInNewContext('gc()');
  expect([ended.deref(), parent.aborted]).toEqual([undefined, false]);
});

test('work that ends in time gives its result or its error', async () => {
  expect(await within(60_000, Promise.resolve('done'), () => 'late')).toBe('done');
  expect(await finishesWithin(60_000, Promise.resolve(false))).toBe(true);
  await expect(finishesWithin(60_000, Promise.reject(new Error('no')))).rejects.toThrow('no');
});

test('work that hangs times out, and its later rejection is not unhandled', async () => {
  let fail = (_error: Error): void => undefined;
  const work = new Promise<never>((_resolve, reject) => (fail = reject));
  expect(await within(1, work, () => 'late')).toBe('late');
  expect(await finishesWithin(1, work)).toBe(false);
  fail(new Error('too late'));
  await nextTurn();
});
