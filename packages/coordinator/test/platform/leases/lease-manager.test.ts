/** One coordinator's leases against a real database. test/faults/two-coordinators.test.ts has whole coordinators. */
import { SHARD_COUNT } from '@trustmonitor/protocol';
import { pino } from 'pino';
import { expect, onTestFinished, test, vi } from 'vitest';
import { BrokerLink } from '../../../src/platform/leases/broker-link.ts';
import { LeaseManager } from '../../../src/platform/leases/lease-manager.ts';
import { Wakeup } from '../../../src/platform/runtime/wakeup.ts';
import { testStore } from '../../support/database.ts';
import { listJobs } from '../../../src/platform/runtime/background-job.ts';
import { Calm } from '../../../src/platform/runtime/calm.ts';

const { database } = await testStore();
const HOUR_MS = 3_600_000;

test('a dead coordinator’s shards are taken when their leases expire, before the next renewal', async () => {
  const taken = new Set<number>();
  const manager = new LeaseManager({
    calm: new Calm(),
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
  await manager.start();
  onTestFinished(() => manager.stop());
  await expect.poll(() => taken.size).toBe(SHARD_COUNT);
});

/** A lone coordinator that renews only when the test says so. `waits`: whether each renewal waited for the disk. */
async function startAlone(calm = new Calm(), isCommitting = () => false) {
  const log = pino({ level: 'silent' });
  let nowMs = 0;
  const clock = vi.spyOn(performance, 'now').mockImplementation(() => nowMs);
  onTestFinished(() => clock.mockRestore());
  const waits: (string | undefined)[] = [];
  const query: typeof database.query = (text, values) =>
    database.transaction(async (tx) => {
      await tx.query('set local synchronous_commit = on');
      const result = await tx.query<never>(text, values);
      const { rows } = await tx.query<{ synchronous_commit: string }>('show synchronous_commit');
      if (text.includes('renew_leases')) waits.push(rows[0]?.synchronous_commit);
      return result;
    });
  const manager = new LeaseManager({
    calm,
    database: { ...database, query },
    me: { id: 'alone', name: 'alone' },
    brokerLink: new BrokerLink(true, 0),
    tenant: { take: () => Promise.resolve(), drop: () => Promise.resolve() },
    onFresh: () => undefined,
    isCommitting,
    log,
    times: { ttlMs: 5 * HOUR_MS, stepMs: HOUR_MS },
  });
  await manager.start();
  const renewAt = async (hours: number, cause = () => manager.wake()) => {
    const count = waits.length;
    nowMs = hours * HOUR_MS;
    cause();
    await expect.poll(() => waits.length).toBe(count + 1);
    await expect
      .poll(() => Date.parse(listJobs(log)[0]!.dueAt!))
      .toBeGreaterThan(Date.now() + HOUR_MS / 2);
  };
  const isFreshAt = (hours: number) => {
    nowMs = hours * HOUR_MS;
    return manager.isFresh;
  };
  return { manager, waits, renewAt, isFreshAt };
}

test('only renewals that wait for the disk keep the leases fresh', async () => {
  const { manager, waits, renewAt, isFreshAt } = await startAlone();
  for (const hours of [1, 2, 3]) await renewAt(hours);
  await manager.stop();
  expect(waits).toEqual(['on', 'off', 'on', 'off']);
  expect([isFreshAt(6.4), isFreshAt(6.6)]).toEqual([true, false]);
});

test('a calm coordinator waits for the disk only beside a commit, or when none has reached it for three leases', async () => {
  const calm = new Calm();
  vi.spyOn(calm, 'isCalm', 'get').mockReturnValue(true);
  let isCommitting = false;
  const { manager, waits, renewAt, isFreshAt } = await startAlone(calm, () => isCommitting);
  await renewAt(3);
  manager.noteCommitted();
  for (const hours of [6, 9, 12, 15, 18]) await renewAt(hours);
  isCommitting = true;
  await renewAt(21);
  isCommitting = false;
  await renewAt(24);
  await manager.stop();
  expect(waits).toEqual(['on', 'off', 'off', 'off', 'off', 'off', 'on', 'on', 'off']);
  expect([isFreshAt(28.4), isFreshAt(28.6)]).toEqual([true, false]);
});

/**
 * With the product's own times. A wait takes no time: it is counted, and ages every lease by as much.
 * Real time can only add to that age, so a slow machine cannot fail this.
 */
test('a coordinator that dies just after a renewal is replaced within 10 s of counted time', async () => {
  const start = async (id: string) => {
    const taken = new Set<number>();
    const manager = new LeaseManager({
      calm: new Calm(),
      database,
      me: { id, name: id },
      brokerLink: new BrokerLink(true, 0),
      tenant: {
        take: (shard) => Promise.resolve(void taken.add(shard)),
        drop: () => Promise.resolve(),
      },
      onFresh: () => undefined,
      log: pino({ level: 'silent' }),
    });
    await manager.start();
    return { manager, taken };
  };
  const age = (ms: number) =>
    database.query(
      `with aged as (update coordinator set expires_at = expires_at - make_interval(secs => $1))
       update shard set expires_at = expires_at - make_interval(secs => $1)`,
      [ms / 1_000],
    );
  const wait = vi.spyOn(Wakeup.prototype, 'wait');
  onTestFinished(() => wait.mockRestore());

  wait.mockReturnValue(new Promise(() => undefined));
  expect((await start('killed')).taken.size).toBe(SHARD_COUNT);

  // Started out of step, so that waiting for its next renewal would be too late.
  let countedMs = 900;
  await age(countedMs);
  await new Promise<void>((resolve, reject) => {
    wait.mockImplementation(async (ms) => {
      const { manager, taken } = await successor;
      if (taken.size === SHARD_COUNT) {
        resolve(manager.stop());
        return;
      }
      countedMs += ms;
      await age(ms);
    });
    const successor = start('successor');
    successor.catch(reject);
  });
  // The wait until a lease expires is rounded up to a millisecond.
  expect(countedMs).toBeLessThanOrEqual(10_001);
});
