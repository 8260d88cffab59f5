/** A vote means the same without the database, and no monitor is left out. Time is virtual, and the agents are scripted. */
import {
  formatTimestamp,
  type Job,
  type Keepalive,
  type Observation,
  type ResultV2,
} from '@trustmonitor/protocol';
import type { MonitorState } from '@trustmonitor/quorum';
import { until } from '@trustmonitor/testkit/until';
import { pino } from 'pino';
import { expect, onTestFinished, test } from 'vitest';
import { MemoryLoop, type MemoryLoopDeps } from '../../../src/core/loop/memory-loop.ts';
import type { ScheduledMonitor, Scheduler } from '../../../src/core/rounds/scheduler.ts';
import { resultBy } from '../../support/hand-agent.ts';
import { scheduledMonitor, T0 } from '../../support/scheduled.ts';

const members = ['eu', 'local', 'us'].map((region) => ({ region, group: region }));
const ring = { voters: () => members.map(({ region }) => ({ agent: region, region })) };

/** `answer` returns null for silence. An old agent sends only its vote. */
function startLoop(monitors: ScheduledMonitor[], answer: (job: Job) => Partial<ResultV2> | null) {
  let nowMs = T0;
  const jobs: Job[] = [];
  const verdicts: string[] = [];
  const publish = (_subject: string, data: Uint8Array): void => {
    const job = JSON.parse(Buffer.from(data).toString()) as Job;
    const { monitor, round, region } = job;
    jobs.push(job);
    const seen = answer(job);
    if (seen === null) return;
    const result = {
      ...resultBy({ agent: region, region }, job),
      startedAt: formatTimestamp(nowMs),
      ...seen,
    };
    const unrecorded = [{ monitor, round, vote: result.outcome, reason: '' }];
    loop.takeVotes({
      agent: region,
      unrecorded,
      unrecordedResults: [result],
    } as Keepalive);
  };
  const onDecided: MemoryLoopDeps['onDecided'] = ({ rounds }) =>
    verdicts.push(...rounds.map(({ effect }) => effect.round.verdict));
  const loop: MemoryLoop = new MemoryLoop({
    bus: { publish },
    sender: { network: 'test', coordinator: 'me' },
    keyRings: { members, ring, current: { members, ring } },
    roster: { hears: () => true, chooseAgent: () => null, keepsChecksSince: () => 0 },
    exclusions: { regions: new Set(), drained: new Set() },
    findOutage: () => null,
    onDecided,
    time: { isAboutToMove: () => false },
    clock: () => nowMs,
    log: pino({ level: 'silent' }),
  } as unknown as MemoryLoopDeps);
  loop.copy(monitors);
  loop.start();
  onTestFinished(() => loop.stop());
  async function pass(seconds: number): Promise<void> {
    nowMs += seconds * 1_000;
    // Wakes the loop.
    loop.takeVotes({ agent: 'eu' } as Keepalive);
    await until('what is due', () => (loop.monitors as Scheduler).nextDueAt! > nowMs);
  }
  return { jobs, verdicts, pass };
}

function healthy(
  id: string,
  settings: Record<string, unknown> = {},
  known: Partial<MonitorState> = {},
): ScheduledMonitor {
  const scheduled = scheduledMonitor(id, { interval: '10s', timeout: '5s', ...settings });
  return { ...scheduled, state: { ...scheduled.state, standing: 'up', verdict: 'up', ...known } };
}

test('regions outside a private network confirm no outage', async () => {
  const known = {
    lan: { finds: 'redirected', reached: [] },
    outside: { regions: ['eu', 'us'], askAt: T0 },
  } as const;
  const failure = {
    class: 'dns_nxdomain',
    attribution: 'resolver',
    detail: 'no such name',
  } as const;
  const { jobs, verdicts, pass } = startLoop(
    [healthy('nas', { url: 'http://nas.lan/' }, known)],
    ({ region }) => (region === 'local' ? {} : { outcome: 'down', failure }),
  );
  for (const rounds of [1, 2, 3]) {
    await pass(10);
    await until('the round', () => verdicts.length >= rounds);
  }
  expect(jobs).toContainEqual(expect.objectContaining({ region: 'eu', unrecorded: true }));
  expect(new Set(verdicts)).toEqual(new Set(['up']));
});

test('no region checks until a target’s Retry-After has passed', async () => {
  const { jobs, verdicts, pass } = startLoop([healthy('limited')], () => ({
    outcome: 'abstain',
    failure: { class: 'rate_limited', attribution: 'network', detail: 'HTTP 429' },
    response: {
      status: 429,
      addresses: [],
      redirects: [],
      headers: { 'retry-after': '60' },
    } as unknown as Observation,
  }));
  await pass(10);
  await until('the round', () => verdicts.length);
  const asked = jobs.length;
  for (let i = 0; i < 5; i++) await pass(10);
  expect(jobs).toHaveLength(asked);
  await pass(20);
  expect(jobs.length).toBeGreaterThan(asked);
});

test('every monitor of a large fleet is checked within its interval', async () => {
  const one = healthy('one');
  const fleet = Array.from({ length: 12_000 }, (_, i) => ({
    ...one,
    definition: {
      ...one.definition,
      id: `m${i}`,
      check: { ...one.definition.check, url: `https://10.0.${i >> 8}.${i % 256}/` },
    },
  }));
  const { jobs, pass } = startLoop(fleet, () => null);
  for (let step = 0; step < 100; step += 1) await pass(0.1);
  expect(new Set(jobs.map(({ monitor }) => monitor)).size).toBe(fleet.length);
});
