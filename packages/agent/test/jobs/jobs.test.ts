import type { IncomingHttpHeaders } from 'node:http';
import { connectBus, createNkeySeed, publicNkey, sendShortJobs, type Bus } from '@trustmonitor/bus';
import {
  formatTimestamp,
  parseTimestamp,
  type CheckDefinition,
  type Job,
  type Result,
} from '@trustmonitor/protocol';
import { closedPort } from '@trustmonitor/testkit/targets';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { admit, wasHeldUp } from '../../src/jobs/admit.ts';
import { Drained } from '../../src/jobs/drained.ts';
import { EarlyJobs, findWaitMs } from '../../src/jobs/early-jobs.ts';
import { createKnownChecks } from '../../src/jobs/known-checks.ts';
import { createSeenRounds } from '../../src/jobs/seen-rounds.ts';
import { httpCheck, logTo, startNetwork, type LogLine, type TestNetwork } from '../kit/network.ts';
import { startTarget, type Target } from '../kit/target.ts';

let network: TestNetwork;
let target: Target;
let raw: Bus;
const lines: LogLine[] = [];

beforeAll(async () => {
  network = await startNetwork();
  target = await startTarget();
  const seed = createNkeySeed();
  await network.broker.admit({
    nkey: publicNkey(seed),
    publish: ['tm.v1.job.*', '_INBOX.*.job'],
    subscribe: ['_INBOX.raw.>'],
  });
  raw = await connectBus({ url: network.broker.url, client: 'raw', seed });
  const agent = await network.enrolAgent('eu-1', { TM_ALLOW_TARGETS: '127.0.0.1/32' });
  await agent.start(lines);
});

afterAll(async () => {
  await raw.close();
  await network.stop();
  await target.stop();
});

/** Waits for the final result of a round, and returns all its results. */
function arrived(round: string): Promise<Result[]> {
  return until('a final result', () => {
    const results = network.coordinator.resultsOf(round);
    return results.some(({ final }) => final) && results;
  });
}

function send(check: CheckDefinition, changes: Partial<Job> = {}): Job {
  const job = network.job(check, changes);
  network.coordinator.send(job);
  return job;
}

/** Resolves when the agent has handled everything that was sent to it before. */
async function handled(): Promise<void> {
  await arrived(send(httpCheck(target.url)).round);
}

test('a held failure is sent when its hold ends, without another probe', async () => {
  const check = httpCheck(`http://127.0.0.1:${await closedPort()}/`);
  const holdUnchanged = { failure: 'connection', forMs: 600_000 };
  const job = send(check, { phase: 'verify', expiresInMs: 600_000, holdUnchanged });
  network.coordinator.send({ ...job, expiresInMs: 0, endsHold: true });
  expect((await arrived(job.round)).filter(({ final }) => final)).toMatchObject([
    { outcome: 'down' },
  ]);
});

test('a probe without a result is reported as overdue, and one that has answered is not', async () => {
  const hanging = await startTarget(() => undefined);
  const listOverdue = () => network.coordinator.beats.flatMap(({ overdue = [] }) => overdue);
  await arrived(send(httpCheck(target.url), { overdueAfterMs: 600_000 }).round);
  const { monitor, round } = send(httpCheck(hanging.url), { overdueAfterMs: 50 });
  await expect.poll(listOverdue).toEqual([{ monitor, round }]);
  await hanging.stop();
});

test.each([
  ['that waited during a stall is held up', 600, 40_000, true],
  ['that still has its whole timeout after a stall is not', 400, 40_000, false],
  ['that is late because its link is slow is not', 3_000, 20, false],
])('a job %s', (_name, ageMs, stalledMs, isHeldUp) => {
  const job = {
    ...network.job(httpCheck(target.url), { expiresInMs: 10_000 }),
    deadlineAt: 10_000,
  };
  expect(wasHeldUp(job, ageMs, stalledMs)).toBe(isHeldUp);
});

describe('a short job', () => {
  const short = (job: Job) => ({ ...job, check: job.check.digest });

  test('runs the definition from an earlier job', async () => {
    await arrived(send(httpCheck(target.url)).round);
    const job = network.job(httpCheck(target.url));
    sendShortJobs(raw, 'eu', [short(job)]);
    expect(await arrived(job.round)).toMatchObject([{ check: job.check.digest, outcome: 'up' }]);
  });

  test('is also taken from the agent’s own inbox', async () => {
    const [{ agent } = { agent: '' }] = await arrived(send(httpCheck(target.url)).round);
    const job = network.job(httpCheck(target.url));
    // No agent listens for this region, so the job can only arrive directly.
    sendShortJobs(raw, 'nowhere', [short(job)], agent);
    expect(await arrived(job.round)).toMatchObject([{ outcome: 'up' }]);
  });

  test('with a changed definition is requested in full, not run with the old one', async () => {
    await arrived(send(httpCheck(target.url), { monitor: 'changed' }).round);
    const job = network.job(httpCheck(`${target.url}?new`), { monitor: 'changed' });
    sendShortJobs(raw, 'eu', [short(job)]);
    const missing = () => network.coordinator.beats.flatMap((beat) => beat.missingChecks ?? []);
    await expect.poll(missing).toEqual(['changed']);
    network.coordinator.send(job);
    expect(await arrived(job.round)).toMatchObject([{ check: job.check.digest, outcome: 'up' }]);
  });

  test('cannot be completed after its definition was evicted', () => {
    const check = httpCheck(target.url);
    const jobs = ['a', 'b', 'c'].map((monitor) => network.job(check, { monitor }));
    const checks = createKnownChecks(2 * JSON.stringify(check).length);
    for (const job of jobs) checks.matches(job);
    expect(jobs.map((job) => checks.complete(short(job)))).toEqual([null, jobs[1], jobs[2]]);
  });
});

describe('a job', () => {
  test('becomes one signed result', async () => {
    const job = send(httpCheck(target.url));
    const [result, ...others] = await arrived(job.round);
    expect(others).toEqual([]);
    expect(result).toMatchObject({
      network: 'test-net',
      agent: 'eu-1',
      region: 'eu',
      monitor: 'shop',
      check: job.check.digest,
      round: job.round,
      attempt: 1,
      final: true,
      outcome: 'up',
      failure: null,
      response: { status: 200, address: '127.0.0.1' },
      selfCheck: { canaries: null },
    });
  });

  test('that fails counts as down if the canaries respond, and gets a separate batch', async () => {
    const job = send(httpCheck(`http://127.0.0.1:${await closedPort()}/`));
    const [result] = await arrived(job.round);
    expect(result).toMatchObject({
      outcome: 'down',
      failure: { class: 'connect_refused', attribution: 'target' },
      selfCheck: { canaries: 'ok' },
    });
    const batch = network.coordinator.batches.find(({ leaves }) =>
      leaves.some((leaf) => leaf.result.round === job.round),
    );
    expect(batch?.leaves).toHaveLength(1);
  });

  test('with retries makes one result per attempt, in one batch, in order, one of them final', async () => {
    const port = await closedPort();
    const retries = { count: 2, backoffMs: 10, classes: ['connect_refused' as const] };
    const job = send(httpCheck(`http://127.0.0.1:${port}/`, { retries }));
    const results = await arrived(job.round);
    expect(results.map(({ attempt, final }) => [attempt, final])).toEqual([
      [1, false],
      [2, false],
      [3, true],
    ]);
    const holders = network.coordinator.batches.filter(({ leaves }) =>
      leaves.some((leaf) => leaf.result.round === job.round),
    );
    expect(holders).toHaveLength(1);
  });

  test('for a private address is blocked unless the operator allows it', async () => {
    const job = send(httpCheck(`http://127.0.0.2:${target.port}/`));
    const [result] = await arrived(job.round);
    expect(result).toMatchObject({ outcome: 'abstain', failure: { class: 'blocked_target' } });
  });

  test('hands its secrets to the probe and to nothing else', async () => {
    const seen: (string | undefined)[] = [];
    const guarded = await startTarget((request, response) => {
      seen.push(request.headers.authorization);
      response.end('ok');
    });
    const check = httpCheck(guarded.url);
    if (check.type !== 'http') throw new Error('not http');
    const withAuth: CheckDefinition = {
      ...check,
      http: { ...check.http, auth: { scheme: 'bearer', token: { secretRef: 'token' } } },
    };
    const job = send(withAuth, { secrets: { token: 'hunter2-hunter2' } });
    await arrived(job.round);
    expect(seen).toEqual(['Bearer hunter2-hunter2']);
    expect(JSON.stringify(lines)).not.toContain('hunter2');
    expect(JSON.stringify(network.coordinator.results)).not.toContain('hunter2');
    await guarded.stop();
  });

  test('sends the target its trace id and region', async () => {
    const headers: IncomingHttpHeaders[] = [];
    const curious = await startTarget((request, response) => {
      headers.push(request.headers);
      response.end('ok');
    });
    const job = send(httpCheck(curious.url));
    await arrived(job.round);
    const traceId = job.round.replaceAll('-', '');
    expect(headers).toHaveLength(1);
    expect(headers[0]?.['traceparent']).toMatch(new RegExp(`^00-${traceId}-[0-9a-f]{16}-01$`));
    expect(headers[0]?.['user-agent']).toMatch(/^TrustMonitor\/\d+\.\d+\.\d+ \(region eu\)$/);
    await curious.stop();
  });
});

describe('refused, without a probe or a result:', () => {
  const check = () => httpCheck(target.url);

  async function refused(job: Job, reason: string): Promise<void> {
    const before = target.requests;
    network.coordinator.send(job);
    await handled();
    expect(network.coordinator.resultsOf(job.round)).toEqual([]);
    expect(target.requests).toBe(before + 1);
    expect(lines.map(({ refusal }) => refusal)).toContain(reason);
  }

  test('an expired job', () => {
    const issuedAt = formatTimestamp(network.coordinator.now() - 15_000);
    return refused(network.job(check(), { issuedAt }), 'expired');
  });

  test('a job with an impossible date', () => {
    return refused(network.job(check(), { issuedAt: '2026-99-99T00:00:00.000Z' }), 'expired');
  });

  test('a job of another network', () =>
    refused(network.job(check(), { network: 'other' }), 'foreign_network'));

  test('a job whose definition is not the one its digest names', () => {
    const job = network.job(check());
    const definition = httpCheck(`${target.url}elsewhere`);
    return refused({ ...job, check: { ...job.check, definition } }, 'digest_mismatch');
  });

  test('a job of another region that was published to ours', async () => {
    const job = network.job(check(), { region: 'us' });
    raw.publish('tm.v1.job.eu', new TextEncoder().encode(JSON.stringify(job)));
    await raw.flush();
    await handled();
    expect(network.coordinator.resultsOf(job.round)).toEqual([]);
    expect(lines.map(({ refusal }) => refusal)).toContain('foreign_region');
  });

  test("a job that the round's next phase repeats after the first deadline", () => {
    const job = network.job(check());
    const context = {
      network: job.network,
      region: job.region,
      seen: createSeenRounds(),
      checks: createKnownChecks(),
      coordinatorNow: null,
    };
    expect(admit(job, { ...context, now: 0 }).admitted).toBe(true);
    const later = { ...context, now: 2 * job.expiresInMs };
    expect(admit(network.job(check()), later).admitted).toBe(true);
    expect(admit(job, later)).toEqual({ admitted: false, refusal: 'repeated' });
  });

  test('a repeated job', async () => {
    const before = target.requests;
    const job = send(check());
    network.coordinator.send(job);
    await arrived(job.round);
    network.coordinator.send(job);
    await handled();
    expect(network.coordinator.resultsOf(job.round)).toHaveLength(1);
    expect(target.requests).toBe(before + 2);
    expect(lines.find(({ refusal }) => refusal === 'repeated')).toMatchObject({ level: 20 });
  });

  test.each([
    ['no JSON', 'nonsense'],
    ['not UTF-8', new Uint8Array([0xff, 0xfe, 0x00])],
    ['nothing', ''],
    ['an unknown version', () => ({ ...network.job(check()), v: 2 })],
    ['a negative time', () => ({ ...network.job(check()), expiresInMs: -1 })],
    ['an unknown check kind', () => ({ ...network.job(check()), check: { type: 'telepathy' } })],
    ['deep nesting', '['.repeat(100_000)],
  ])('a malformed job: %s', async (_what, content) => {
    const value = typeof content === 'function' ? JSON.stringify(content()) : content;
    const bytes = typeof value === 'string' ? new TextEncoder().encode(value) : value;
    raw.publish('tm.v1.job.eu', bytes);
    await raw.flush();
    await handled();
  });
});

describe('a drained agent', () => {
  const reported = (name: string, drained: boolean) =>
    expect
      .poll(() => network.coordinator.beats.findLast(({ agent }) => agent === name)?.drained)
      .toBe(drained);

  test('reports its state, and takes no jobs until it is undrained', async () => {
    const second = await (await network.enrolAgent('eu-2')).start();
    network.coordinator.drained.add('eu-1');
    await reported('eu-1', true);
    await reported('eu-2', false);
    const jobs = Array.from({ length: 20 }, () => send(httpCheck(target.url)));
    for (const { round } of jobs) {
      expect((await arrived(round)).map(({ agent }) => agent)).toEqual(['eu-2']);
    }
    await second.stop();
    network.coordinator.drained.delete('eu-1');
    await reported('eu-1', false);
    const [result] = await arrived(send(httpCheck(target.url)).round);
    expect(result?.agent).toBe('eu-1');
  });

  test('stays drained when an older coordinator replies', () => {
    const drained = new Drained(logTo());
    const seen: boolean[] = [];
    drained.update(true);
    drained.follow((isDrained) => void seen.push(isDrained));
    drained.update(undefined);
    drained.update(true);
    drained.update(false);
    expect(seen).toEqual([true, false]);
  });
});

describe('a job that is sent early', () => {
  test('is probed at its time', async () => {
    const startMs = Date.now() + 1_000;
    const job = send(httpCheck(target.url), { issuedAt: formatTimestamp(startMs), leadMs: 1_000 });
    const [result] = await arrived(job.round);
    // The agent knows the coordinator's clock only to within a round trip.
    expect(parseTimestamp(result!.startedAt)).toBeGreaterThan(startMs - 500);
  });

  test.each([
    ['for the rest of its lead', { leadMs: 900 }, -300, 300],
    ['for its lead while the clock is unknown', { leadMs: 900 }, null, 900],
    ['no longer for a clock that is behind', { leadMs: 900 }, -60_000, 900],
    ['no longer than any job may', { leadMs: 60_000 }, -60_000, 1_100],
    ['not without a lead', {}, -300, 0],
  ])('waits %s', (_name, lead, coordinatorNow, waitMs) => {
    expect(findWaitMs({ issuedAt: formatTimestamp(0), ...lead }, coordinatorNow)).toBe(waitMs);
  });

  test('starts before its agent stops', async () => {
    const [early, started] = [new EarlyJobs(), [] as number[]];
    for (const waitMs of [20, 5]) early.startAfter(waitMs, () => started.push(waitMs));
    await early.started();
    expect(started).toHaveLength(2);
  });
});
