/** What 100 monitors cost the database, and what ends a coordinator's calm. */
import { ONE_OFF, RESULT_BEAT_MS, type Job } from '@trustmonitor/protocol';
import { beforeEach, expect, onTestFinished, test, vi } from 'vitest';
import { SELF_CHECK_TIMES } from '../../../src/notifying/self-monitoring/self-check/self-check.ts';
import { backgroundJob, listJobs } from '../../../src/platform/runtime/background-job.ts';
import { Calm, type Topic } from '../../../src/platform/runtime/calm.ts';
import { countLeast, prepareCensus, takeCensus } from '../../support/census.ts';
import { THREE, testNetwork } from '../../support/network.ts';

const network = await testNetwork(THREE.slice(0, 1), { movesClock: true, hasLog: true });
const { sql } = network;
const agent = network.agents[0]!;
await prepareCensus(sql);
const log = network.log();
vi.spyOn(network, 'log').mockReturnValueOnce(log);
const rest = vi.spyOn(Calm.prototype, 'rest');
await network.start({}, { selfCheckTimes: SELF_CHECK_TIMES });
const calm = rest.mock.contexts[0] as Calm;
rest.mockRestore();
const { startedAt } = agent.beatOf();
const held: Job[] = [];
const failing = new Set<string>();
const answer = (job: Job) =>
  agent.resultOf(job, { outcome: failing.has(job.monitor) ? 'down' : 'up' });
network.voteAll(ONE_OFF, 'down');
beforeEach(() => network.showLogsOnFailure());

const keepalive = { startedAt };
const mayWait = (job: Job) =>
  failing.has(job.monitor) ? job.holdUnchanged !== undefined : job.overdueAfterMs !== undefined;
const countBeats = () => Math.floor(Date.now() / RESULT_BEAT_MS);

/** As a real agent does, it holds the results that may wait until the next beat. */
async function passSecond(): Promise<void> {
  const beats = countBeats();
  await network.fastForwardUnstored(1_000, keepalive);
  held.push(...agent.jobs.splice(0).filter(({ endsHold }) => endsHold !== true));
  const isDue = countBeats() > beats || !held.every(mayWait);
  if (isDue && held.length > 0) agent.send(...held.splice(0).map(answer));
  await agent.receipted();
}

async function pass(ms: number): Promise<void> {
  for (const endsAt = performance.now() + ms; performance.now() < endsAt;) await passSecond();
}

async function passUntil(what: string, holds: () => boolean | Promise<boolean>): Promise<void> {
  for (let seconds = 0; seconds < 600; seconds += 1) {
    await passSecond();
    if (await holds()) return;
  }
  throw new Error(`moved the clock in vain for: ${what}`);
}

const calmDown = () =>
  passUntil('a calm that lasts', () =>
    calm.hasLastedSince(performance.now() - 11_000, ['verdicts', 'alerts', 'log']),
  );

const WINDOW_MS = 70_000;
const perMinute = (counts: Record<string, number>) =>
  (Object.values(counts).reduce((sum, count) => sum + count, 0) * 60_000) / WINDOW_MS;

/**
 * A window holds two self-checks. A slow machine adds retries and polls to a window, and takes nothing away. So each
 * statement counts as in the window that has it least, and another window can only remove such noise.
 */
async function expectAtMost(statements: number, flushes: number): Promise<void> {
  const windows: Awaited<ReturnType<typeof takeCensus>>[] = [];
  const count = (kind: 'statements' | 'flushes') => countLeast(windows.map((one) => one[kind]));
  const isWithin = () =>
    perMinute(count('statements')) <= statements && perMinute(count('flushes')) <= flushes;
  do {
    await calmDown();
    windows.push(await takeCensus(sql, () => pass(WINDOW_MS)));
  } while (!isWithin() && windows.length < 12);

  expect(isWithin(), JSON.stringify([count('statements'), count('flushes')], null, 1)).toBe(true);
  // The work was done, and both counters saw it.
  expect(count('statements')['shared']).toBeGreaterThan(0);
  expect(Object.keys(count('flushes'))).toEqual(expect.arrayContaining(['turn', 'checkpoint']));
}

test(
  '100 monitors cause at most 120 statements and 20 flushes a minute, and a lasting outage only adds reads',
  { timeout: 1_500_000 },
  async () => {
    const monitors = Array.from({ length: 100 }, (_, i) => ({
      id: `site-${i}`,
      url: `https://site-${i}.example/`,
    }));
    expect((await network.api.call('POST', '/v1/apply', { body: { monitors } })).status).toBe(200);
    await pass(WINDOW_MS);
    await expectAtMost(120, 20);
    await passUntil(
      'all to be up',
      async () => (await sql.count('monitor_state', "verdict = 'up'")) === 100,
    );

    failing.add('site-0');
    await passUntil(
      'its alert',
      async () => (await sql.count('alert', "state -> 'facts' ->> 'kind' = 'incident'")) > 0,
    );
    await expectAtMost(220, 20);
    await network.api.pauseAll();
  },
);

/** Resolves once a job rests, with a function that tells whether it has run again. */
async function startResting(...wakesOn: Topic[]): Promise<() => boolean> {
  await calmDown();
  let runs = 0;
  const job = backgroundJob(
    log,
    { name: 'rest', everyMs: 10, rest: calm.rest(3_600_000, wakesOn) },
    (): undefined => {
      runs += 1;
    },
  );
  job.start();
  onTestFinished(() => job.stop());
  const dueAt = () => listJobs(log).find(({ name }) => name === 'rest')!.dueAt!;
  await passUntil('it to rest', () => Date.parse(dueAt()) > Date.now() + 60_000);
  const before = runs;
  return () => runs > before;
}

/** Keepalives go on, because an agent that falls silent wakes jobs too. */
const untilWoken = (hasRun: () => boolean) => passUntil('the job to run', hasRun);

test('a change whose notification is lost wakes resting jobs', async () => {
  await sql.rows('alter table change_counter disable trigger wake_jobs');
  onTestFinished(async () => {
    await sql.rows('alter table change_counter enable trigger wake_jobs');
  });
  const hasRun = await startResting();
  await sql.rows("update token set name = 'renamed'");
  await untilWoken(hasRun);
});

test('an alert of another writer wakes those that read alerts', async () => {
  const hasRun = await startResting('alerts');
  await sql.rows(`insert into alert_event (key, step, facts, message, routed_at)
                  values ('other', 'acknowledged', '{}', '{}', now())`);
  await untilWoken(hasRun);
});

test('a notification names each table that was written', async () => {
  const noteWrite = vi.spyOn(calm, 'noteWrite');
  onTestFinished(() => noteWrite.mockRestore());
  await sql.rows('truncate ban, monitor_anomaly');
  await expect
    .poll(() => noteWrite.mock.calls.flat())
    .toEqual(expect.arrayContaining(['ban', 'monitor_anomaly']));
});

test('a lost listener wakes resting jobs', async () => {
  const hasRun = await startResting();
  await sql.rows(`select pg_terminate_backend(pid) from pg_stat_activity
                   where datname = current_database() and query like 'listen %'`);
  await untilWoken(hasRun);
});

test('beside another coordinator, nothing rests', async () => {
  const hasRun = await startResting();
  await network.start();
  await untilWoken(hasRun);
  await pass(15_000);
  expect(calm.isCalm).toBe(false);
});
