/** One coordinator's leases against a real database. several.test.ts has whole coordinators. */
import { SHARD_COUNT } from '@trustmonitor/protocol';
import { pino } from 'pino';
import { expect, onTestFinished, test } from 'vitest';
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
