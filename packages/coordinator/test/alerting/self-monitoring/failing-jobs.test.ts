/** Background jobs that keep failing, on this coordinator and on others. */
import type { SystemResource } from '@trustmonitor/protocol';
import { pino } from 'pino';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, expect, onTestFinished, test, vi } from 'vitest';
import { upsertCoordinatorState } from '../../../src/alerting/self-monitoring/coordinator-state-table.ts';
import { PeriodicTask } from '../../../src/platform/leases/periodic-task.ts';
import { listFailingJobs } from '../../../src/platform/runtime/failing-jobs.ts';
import { openDatabase } from '../../../src/platform/store/database.ts';
import { testNetwork } from '../../support/network.ts';

const network = await testNetwork();
const database = await openDatabase({ url: network.config.databaseUrl });
afterAll(() => database.close());

class Sweeper extends PeriodicTask {
  protected readonly schedule = { everyMs: 1 };
  protected readonly failure = 'cannot sweep; retrying';
  error: Error | null = new Error('no\0broom');
  #runs = 0;

  run(): Promise<void> {
    this.#runs += 1;
    return this.error === null ? Promise.resolve() : Promise.reject(this.error);
  }

  /** Resolves when a run has begun and ended. */
  async ranAgain(): Promise<void> {
    const before = this.#runs;
    await expect.poll(() => this.#runs, { interval: 1 }).toBeGreaterThan(before + 1);
  }
}

test('a job is listed after a minute of failures, until it succeeds or stops', async () => {
  const [log, other] = [pino({ level: 'silent' }), pino({ level: 'silent' })];
  const startMs = Date.UTC(2030, 0, 1);
  const now = vi.spyOn(Date, 'now').mockReturnValue(startMs);
  onTestFinished(() => now.mockRestore());
  const sweeper = new Sweeper({ database, log, clock: Date.now });
  const listedAfter = async (seconds: number) => {
    now.mockReturnValue(startMs + seconds * 1_000);
    await sweeper.ranAgain();
    return listFailingJobs(log);
  };
  sweeper.start();
  onTestFinished(() => sweeper.stop());
  expect([await listedAfter(0), await listedAfter(59)]).toEqual([[], []]);
  expect(await listedAfter(60)).toEqual([
    { failure: 'cannot sweep', error: 'no broom', since: '2030-01-01T00:00:00.000Z' },
  ]);
  expect(listFailingJobs(other)).toEqual([]);

  sweeper.error = null;
  expect(await listedAfter(61)).toEqual([]);
  sweeper.error = new Error('again');
  expect(await listedAfter(62)).toEqual([]);
  expect(await listedAfter(122)).toHaveLength(1);
  await sweeper.stop();
  expect(listFailingJobs(log)).toEqual([]);
});

test('any coordinator reports the jobs of all that are alive', async () => {
  await network.start();
  const stored = async () => (await network.api.get<SystemResource>('/v1/system')).stored;
  const name = await until(
    'the first coordinator',
    async () => (await stored())?.replicas?.[0]?.name,
  );
  await network.start();
  const job = { failure: 'cannot roll up history', error: 'no', since: '2030-01-01T00:00:00.000Z' };
  const state = { startedAtMs: 0, shortages: [], unsigned: null, failingJobs: [job] };
  for (const one of [name, 'gone']) await upsertCoordinatorState(database, one, state);
  await expect
    .poll(async () => (await stored())?.failingJobs)
    .toEqual([{ ...job, coordinator: name }]);
});
