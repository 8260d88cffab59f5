import { pino } from 'pino';
import { expect, onTestFinished, test, vi } from 'vitest';
import { LastKnownViews } from '../../../src/publishing/status-pages/last-known.ts';

test('pages are read less often only while reading them stays slow', async () => {
  const views = new LastKnownViews({
    directory: { pages: new Map([['shop', { page: { id: 'shop' }, version: '1' }]]) },
    loop: { canWrite: true },
    clock: Date.now,
    log: pino({ level: 'silent' }),
  } as never);
  const now = vi.spyOn(performance, 'now');
  onTestFinished(() => now.mockRestore());
  const restsMs: number[] = [];
  for (const tookMs of [5_000, 100, 5_000, 5_000]) {
    now.mockReturnValue(0);
    views.load = () => Promise.resolve(void now.mockReturnValue(tookMs) as never);
    restsMs.push(await views.run());
  }
  expect(restsMs).toEqual([30_000, 30_000, 30_000, 150_000]);
});
