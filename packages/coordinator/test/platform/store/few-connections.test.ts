import { expect, test } from 'vitest';
import { FewConnections } from '../../../src/platform/store/few-connections.ts';

test('a burst of short work uses two connections, in order, also when some of it fails', async () => {
  const few = new FewConnections();
  const order: number[] = [];
  let [running, most] = [0, 0];
  const work = async (i: number): Promise<void> => {
    order.push(i);
    most = Math.max(most, ++running);
    await Promise.resolve();
    running -= 1;
    if (i % 2 === 0) throw new Error('failed');
  };
  const all = [0, 1, 2, 3, 4, 5];
  await Promise.allSettled(all.map((i) => few.use(() => work(i))));
  expect([most, order]).toEqual([2, all]);
});

test('work that hangs does not hold up the rest, which then does not wait at all', async () => {
  const few = new FewConnections();
  const hang = () => new Promise<never>(() => undefined);
  void few.use(hang);
  void few.use(hang);
  expect(await few.use(() => Promise.resolve('done'))).toBe('done');
  let hasStarted = false;
  void few.use(() => Promise.resolve((hasStarted = true)));
  expect(hasStarted).toBe(true);
});
