/** Which resting jobs a change wakes. calm.test.ts has the triggers and a whole coordinator. */
import { pino } from 'pino';
import { expect, onTestFinished, test, vi } from 'vitest';
import { backgroundJob } from '../../../src/platform/runtime/background-job.ts';
import { Calm, LONG_REST_MS, ONLY_SETTINGS } from '../../../src/platform/runtime/calm.ts';

const READERS = { alerts: ['alerts'], log: ['log'], settings: ONLY_SETTINGS } as const;

/** Resolves once they rest. `ran` has the names of their later runs. */
async function startReaders(onRun?: (calm: Calm) => void) {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance'] });
  const calm = new Calm();
  calm.note('alone', true);
  calm.note('listening', true);
  const ran: string[] = [];
  const jobs = Object.entries(READERS).map(([name, topics]) => {
    const plan = { name, everyMs: 1_000, rest: calm.rest(LONG_REST_MS, topics) };
    return backgroundJob(pino({ level: 'silent' }), plan, (): undefined => {
      ran.push(name);
      onRun?.(calm);
    });
  });
  onTestFinished(async () => {
    await Promise.all(jobs.map((job) => job.stop()));
    vi.useRealTimers();
  });
  for (const job of jobs) job.start(1);
  await vi.advanceTimersByTimeAsync(10_000);
  ran.length = 0;
  return { calm, ran };
}

test.each([
  ['alert_event', ['alerts']],
  ['log_entry', ['log']],
  ['monitor', Object.keys(READERS)],
  ['table_of_a_later_release', Object.keys(READERS)],
  ['', Object.keys(READERS)],
])('a write to "%s" wakes the readers of %j', async (table, names) => {
  const { calm, ran } = await startReaders();
  calm.noteWrite(table);
  await vi.advanceTimersByTimeAsync(10_000);
  expect(new Set(ran)).toEqual(new Set(names));
});

test('a change during a run causes another run', async () => {
  const onRun = vi.fn<(calm: Calm) => void>();
  const { calm, ran } = await startReaders(onRun);
  calm.noteChange('log');
  onRun.mockImplementationOnce(() => {
    vi.advanceTimersByTime(1);
    calm.noteChange('log');
  });
  vi.advanceTimersByTime(1);
  await vi.advanceTimersByTimeAsync(10_000);
  expect(ran).toEqual(['log', 'log']);
});

test('lanes share no statement while a page may be on its way', async () => {
  const { calm } = await startReaders();
  calm.noteChange('log');
  expect(calm.mayShareLanes).toBe(true);
  calm.noteChange('alerts');
  expect(calm.mayShareLanes).toBe(false);
});
