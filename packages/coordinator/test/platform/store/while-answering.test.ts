import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import type { Database, Queryable } from '../../../src/platform/store/database.ts';
import { whileAnswering } from '../../../src/platform/store/while-answering.ts';

beforeEach(() => void vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] }));
afterEach(() => void vi.useRealTimers());

const SILENT = { code: 'postgres.unavailable', message: 'PostgreSQL has not answered for 600 s' };

/** Statements and the start of transactions wait until `answer` is called. */
function stall() {
  let answer!: () => void;
  const answered = new Promise<void>((resolve) => (answer = resolve));
  const tx: Queryable = { query: () => answered.then(() => ({ rows: [], rowCount: 1 })) };
  const transactions: Promise<unknown>[] = [];
  const stalled: Database = {
    ...tx,
    transaction(work) {
      const committed = answered.then(() => work(tx));
      transactions.push(committed);
      return committed;
    },
    close: () => Promise.resolve(),
  };
  const link = { silentMs: 0 };
  return { database: whileAnswering(stalled, link), link, answer, transactions };
}

test('a slow statement goes on while leases are renewed', async () => {
  const { database, answer } = stall();
  const result = database.query('select');
  await vi.advanceTimersByTimeAsync(25_000);
  answer();
  expect(await result).toMatchObject({ rowCount: 1 });
  expect(vi.getTimerCount()).toBe(0);
});

test('a statement is given up once the renewals have had no answer for long', async () => {
  const { database, link } = stall();
  const result = database.query('select').catch((error: unknown) => error);
  link.silentMs = 600_000;
  await vi.advanceTimersByTimeAsync(1_000);
  expect(await result).toMatchObject(SILENT);
  expect(vi.getTimerCount()).toBe(0);
});

test('the work of a transaction that was given up never runs', async () => {
  const { database, link, answer, transactions } = stall();
  const work = vi.fn<() => Promise<void>>();
  const result = database.transaction(work).catch((error: unknown) => error);
  link.silentMs = 600_000;
  await vi.advanceTimersByTimeAsync(1_000);
  expect(await result).toMatchObject(SILENT);
  answer();
  await Promise.allSettled(transactions);
  expect(work).not.toHaveBeenCalled();
});

test('a transaction whose work has begun is awaited', async () => {
  const { database, link, answer } = stall();
  let finish!: (value: string) => void;
  const result = database.transaction(() => new Promise<string>((resolve) => (finish = resolve)));
  answer();
  link.silentMs = 600_000;
  await vi.advanceTimersByTimeAsync(5_000);
  finish('stored');
  expect(await result).toBe('stored');
});
