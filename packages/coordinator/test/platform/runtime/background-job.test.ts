/** When background jobs run, and what is known of their outcomes, on this coordinator and on others. */
import { TrustMonitorError, type SystemResource } from '@trustmonitor/protocol';
import { setImmediate } from 'node:timers/promises';
import { pino, type Logger } from 'pino';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, expect, onTestFinished, test, vi } from 'vitest';
import { upsertCoordinatorState } from '../../../src/notifying/self-monitoring/coordinator-state-table.ts';
import {
  BackgroundJob,
  DONE,
  backgroundJob,
  listFailingJobs,
  listJobs,
  type JobPlan,
} from '../../../src/platform/runtime/background-job.ts';
import { openDatabase } from '../../../src/platform/store/database.ts';
import { testNetwork } from '../../support/network.ts';

const network = await testNetwork();
const database = await openDatabase({ url: network.config.databaseUrl });
afterAll(() => database.close());

class Sweeper extends BackgroundJob<{ log: Logger }> {
  protected readonly plan = { name: 'sweep', failure: 'cannot sweep; retrying', everyMs: 1 };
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

test('a failure that repeats is logged once a minute, and a new one at once', async () => {
  const lines: string[] = [];
  const log = pino(
    {},
    { write: (line) => lines.push((JSON.parse(line) as { err: Error }).err.message) },
  );
  const now = vi.spyOn(Date, 'now').mockReturnValue(0);
  onTestFinished(() => now.mockRestore());
  const sweeper = new Sweeper({ log });
  onTestFinished(() => sweeper.stop());
  sweeper.error = null;
  sweeper.start();
  const steps = [
    [0, 'a'],
    [59, 'a'],
    [60, 'a'],
    [61, 'b'],
    [62, null],
    [63, 'b'],
  ] as const;
  for (const [seconds, error] of steps) {
    now.mockReturnValue(seconds * 1_000);
    sweeper.error = error === null ? null : new Error(error);
    await sweeper.ranAgain();
  }
  expect(lines).toEqual(['a', 'a', 'b', 'b']);
});

test('jobs that lose the database together log it once, and each logs its other failures', () => {
  const lines: string[] = [];
  const log = pino({}, { write: (line) => lines.push((JSON.parse(line) as { msg: string }).msg) });
  const jobs = ['sweep', 'mop'].map((name) => backgroundJob(log, { name, everyMs: 1 }, () => DONE));
  for (const job of jobs) job.fail(new TrustMonitorError('postgres.unavailable', 'it is away'));
  expect(lines.splice(0)).toEqual(['cannot sweep']);
  for (const job of jobs) job.fail(new Error('no water'));
  expect(lines).toEqual(['cannot sweep', 'cannot mop']);
});

test('a job is listed after a minute of failures, until it succeeds or stops', async () => {
  const [log, other] = [pino({ level: 'silent' }), pino({ level: 'silent' })];
  const startMs = Date.UTC(2030, 0, 1);
  const now = vi.spyOn(Date, 'now').mockReturnValue(startMs);
  onTestFinished(() => now.mockRestore());
  const sweeper = new Sweeper({ log });
  const listedAfter = async (seconds: number) => {
    now.mockReturnValue(startMs + seconds * 1_000);
    await sweeper.ranAgain();
    return listFailingJobs(log);
  };
  sweeper.start();
  onTestFinished(() => sweeper.stop());
  expect([await listedAfter(0), await listedAfter(59)]).toEqual([[], []]);
  expect(await listedAfter(60)).toEqual([
    {
      name: 'sweep',
      failure: 'cannot sweep',
      error: 'no broom',
      since: '2030-01-01T00:00:00.000Z',
    },
  ]);
  expect(listFailingJobs(other)).toEqual([]);

  sweeper.error = null;
  expect(await listedAfter(61)).toEqual([]);
  const lastError = { at: '2030-01-01T00:01:00.000Z', message: 'no broom' };
  expect(listJobs(log)).toMatchObject([
    { name: 'sweep', lastSuccessAt: '2030-01-01T00:01:01.000Z', lastError },
  ]);
  sweeper.error = new Error('again');
  expect(await listedAfter(62)).toEqual([]);
  expect(await listedAfter(122)).toHaveLength(1);
  await sweeper.stop();
  expect(listFailingJobs(log)).toEqual([]);
});

const NEVER_MS = 3_600_000;

/** A started job whose runs end when the test says so, with the wait that it gives. */
function startHeld(plan: Partial<JobPlan>) {
  const runs: ((outcome?: number | Error) => void)[] = [];
  const whole = { name: 'held', failure: 'failed', everyMs: NEVER_MS, ...plan };
  const log = pino({ level: 'silent' });
  const job = backgroundJob(
    log,
    whole,
    () =>
      new Promise<number | undefined>((resolve, reject) => {
        runs.push((outcome) => (outcome instanceof Error ? reject(outcome) : resolve(outcome)));
      }),
  );
  job.start();
  onTestFinished(() => {
    for (const end of runs) end();
    return job.stop();
  });
  return {
    job,
    log,
    runs,
    run: (number: number) => until(`run ${number}`, () => runs[number - 1]),
  };
}

test('a job shows whether it waits, is in a run, or is finished', async () => {
  const { job, log, run } = startHeld({ firstInMs: NEVER_MS });
  const dueInMs = () => Date.parse(listJobs(log)[0]!.dueAt!) - Date.now();
  expect(dueInMs()).toBeGreaterThan(NEVER_MS / 2);
  job.wake();
  const end = await run(1);
  expect(dueInMs()).toBeLessThanOrEqual(0);
  end(DONE);
  await expect.poll(() => listJobs(log)[0]?.dueAt).toBeNull();
});

/** Enough for a job that is woken to begin its run. */
async function passTurns(): Promise<void> {
  for (let turn = 0; turn < 5; turn += 1) await setImmediate();
}

test('a wake-up during a run starts one more after it, and a stop waits for that', async () => {
  const { job, runs, run } = startHeld({ firstInMs: NEVER_MS });
  await passTurns();
  expect(runs).toHaveLength(0);
  job.wake();
  const first = await run(1);
  job.wake();
  job.wake();
  await passTurns();
  expect(runs).toHaveLength(1);
  first();
  const second = await run(2);
  const stopped = job.stop().then(() => 'stopped');
  expect(await Promise.race([stopped, passTurns()])).toBeUndefined();
  expect(job.stopSignal.aborted).toBe(true);
  second();
  await stopped;
  expect(runs).toHaveLength(2);
  job.start(0);
  await run(3);
  expect(job.isStopping).toBe(false);
});

test('a job is retried after a failure, chooses its next wait, and can be done for good', async () => {
  const { job, runs, run } = startHeld({ retryMs: 1 });
  (await run(1))(new Error('no'));
  (await run(2))(1);
  (await run(3))(DONE);
  job.wake();
  await passTurns();
  expect(runs).toHaveLength(3);
});

test('a run that hangs does not hold up a job that may overlap', async () => {
  const { job, runs, run } = startHeld({ everyMs: 20, mayOverlap: true });
  await run(3);
  const stopped = job.stop().then(() => 'stopped');
  expect(await Promise.race([stopped, passTurns()])).toBeUndefined();
  for (const end of runs) end();
  await stopped;
});

test('any coordinator reports the jobs of all that are alive', async () => {
  await network.start();
  const stored = async () => (await network.api.get<SystemResource>('/v1/system')).stored;
  const name = await until(
    'the first coordinator',
    async () => (await stored())?.replicas[0]?.name,
  );
  await until('the router to have run', async () => {
    const { jobs } = await network.api.get<SystemResource>('/v1/system');
    return jobs.find((one) => one.name === 'route-alerts')?.lastSuccessAt;
  });
  await network.start();
  const job = {
    name: 'roll-up-history',
    failure: 'cannot roll up history',
    error: 'no',
    since: '2030-01-01T00:00:00.000Z',
  };
  const state = { startedAtMs: 0, shortages: [], unsigned: null, failingJobs: [job] };
  for (const one of [name, 'gone']) await upsertCoordinatorState(database, one, state);
  await expect
    .poll(async () => (await stored())?.failingJobs)
    .toEqual([{ ...job, coordinator: name }]);
});
