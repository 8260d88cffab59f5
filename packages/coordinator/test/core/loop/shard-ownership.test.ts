import { pino } from 'pino';
import { expect, test, vi } from 'vitest';
import { ShardOwnership, type ShardOwnershipDeps } from '../../../src/core/loop/shard-ownership.ts';

test.each(['changes again', 'fails to load'])(
  'a monitor that %s during a reload is reloaded again',
  async (event) => {
    const query = vi.fn(() => Promise.resolve({ rows: [] }));
    const parts = {
      database: { query },
      scheduler: { forget: vi.fn() },
      onChange: () => undefined,
      log: pino({ level: 'silent' }),
    };
    const ownership = new ShardOwnership(parts as unknown as ShardOwnershipDeps);
    query.mockImplementationOnce(() => {
      if (event === 'fails to load') return Promise.reject(new Error('no database'));
      ownership.monitorsChanged(['shop']);
      return Promise.resolve({ rows: [] });
    });
    ownership.monitorsChanged(['shop']);
    await ownership.settle();
    expect(ownership.hasChanges).toBe(true);
    await ownership.settle();
    expect(query).toHaveBeenCalledTimes(2);
    expect(ownership.hasChanges).toBe(false);
  },
);
