import { EventEmitter, once } from 'node:events';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { AsyncScope } from '../../../src/platform/runtime/async-scope.ts';

const scope = new AsyncScope<string>();
const events = new EventEmitter();
const readAfter = (event: string) => once(events, event).then(() => scope.current);

test('work keeps its value when other work fails meanwhile', async () => {
  const slow = scope.run('slow', () => readAfter('failed'));
  await expect(scope.run('quick', () => Promise.reject(new Error('no')))).rejects.toThrow('no');
  events.emit('failed');
  expect(await slow).toBe('slow');
});

test('what outlives its work has no value, even while later work runs', async () => {
  const { late } = await scope.run('first', () => ({ late: readAfter('second') }));
  await nextTurn();
  const seen = await scope.run('second', async () => {
    events.emit('second');
    return [await late, scope.current];
  });
  expect(seen).toEqual([undefined, 'second']);
});
