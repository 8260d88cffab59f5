import { pino } from 'pino';
import { expect, test, vi } from 'vitest';
import { Tenancy, type TenancyParts } from '../../../src/core/loop/shard-ownership.ts';

test.each(['changes again', 'fails to load'])(
  'a monitor that %s during a reload is reloaded again',
  async (event) => {
    const query = vi.fn(() => Promise.resolve({ rows: [] }));
    const parts = {
      database: { query },
      watchList: { forget: vi.fn() },
      log: pino({ level: 'silent' }),
    };
    const tenancy = new Tenancy(parts as unknown as TenancyParts);
    query.mockImplementationOnce(() => {
      if (event === 'fails to load') return Promise.reject(new Error('no database'));
      tenancy.monitorsChanged(['shop']);
      return Promise.resolve({ rows: [] });
    });
    tenancy.monitorsChanged(['shop']);
    await tenancy.settle();
    expect(tenancy.hasNews).toBe(true);
    await tenancy.settle();
    expect(query).toHaveBeenCalledTimes(2);
    expect(tenancy.hasNews).toBe(false);
  },
);
