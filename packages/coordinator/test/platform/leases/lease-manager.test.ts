/** One coordinator's leases against a real database. several.test.ts has whole coordinators. */
import { SHARD_COUNT } from '@trustmonitor/protocol';
import { pino } from 'pino';
import { expect, onTestFinished, test, vi } from 'vitest';
import { BrokerLink } from '../../../src/platform/leases/broker-link.ts';
import { LeaseManager } from '../../../src/platform/leases/lease-manager.ts';
import { testStore } from '../../support/database.ts';

const { database } = await testStore();
const HOUR_MS = 3_600_000;

test('a dead coordinator’s shards are taken when their leases expire, before the next renewal', async () => {
  const taken = new Set<number>();
  const keeper = new LeaseManager({
    database,
    me: { id: 'survivor', name: 'survivor' },
    brokerLink: new BrokerLink(true, 0),
    tenant: {
      take: (shard) => Promise.resolve(void taken.add(shard)),
      drop: () => Promise.resolve(),
    },
    onFresh: () => undefined,
    log: pino({ level: 'silent' }),
    times: { ttlMs: 5 * HOUR_MS, stepMs: HOUR_MS },
  });
  await database.query("update shard set owner = 'dead', expires_at = now() + interval '1 second'");
  await keeper.start();
  onTestFinished(() => keeper.stop());
  await expect.poll(() => taken.size).toBe(SHARD_COUNT);
});

test('only renewals that wait for the disk keep the leases fresh', async () => {
  let nowMs = 0;
  const clock = vi.spyOn(performance, 'now').mockImplementation(() => nowMs);
  onTestFinished(() => clock.mockRestore());
  const waits: (string | undefined)[] = [];
  const query: typeof database.query = (text, values) =>
    database.transaction(async (tx) => {
      await tx.query('set local synchronous_commit = on');
      const result = await tx.query<never>(text, values);
      const { rows } = await tx.query<{ synchronous_commit: string }>('show synchronous_commit');
      if (text.includes('renewed')) waits.push(rows[0]?.synchronous_commit);
      return result;
    });
  const keeper = new LeaseManager({
    database: { ...database, query },
    me: { id: 'alone', name: 'alone' },
    brokerLink: new BrokerLink(true, 0),
    tenant: { take: () => Promise.resolve(), drop: () => Promise.resolve() },
    onFresh: () => undefined,
    log: pino({ level: 'silent' }),
    times: { ttlMs: 5 * HOUR_MS, stepMs: HOUR_MS },
  });
  await keeper.start();
  for (const step of [1, 2, 3]) {
    nowMs = step * HOUR_MS;
    keeper.wake();
    await expect.poll(() => waits.length).toBe(step + 1);
  }
  await keeper.stop();
  expect(waits).toEqual(['on', 'off', 'on', 'off']);
  nowMs = 6.4 * HOUR_MS;
  expect(keeper.isFresh).toBe(true);
  nowMs = 6.6 * HOUR_MS;
  expect(keeper.isFresh).toBe(false);
});
