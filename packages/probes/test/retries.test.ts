import { FAILURE_CLASSES, failureClassV1, type FailureClassV1 } from '@trustmonitor/protocol';
import {
  closedPort,
  replyOnce,
  startHttpTarget,
  startRawTarget,
} from '@trustmonitor/testkit/targets';
import { describe, expect, it } from 'vitest';
import { createGuard, runCheck } from '../src/index.ts';
import { attemptsAt, checkOf, contextOf, probeAt, using, wordFor } from './support/probing.ts';

const CLOSED_PORT = await closedPort();

describe('retries', () => {
  const failing = (status: number, headers: Record<string, string> = {}) =>
    using(startHttpTarget((_request, response) => response.writeHead(status, headers).end()));

  it('retries transient failures, and keeps every attempt', async () => {
    let asked = 0;
    const target = await using(
      startRawTarget((socket) => {
        asked += 1;
        if (asked < 3) socket.once('data', () => socket.resetAndDestroy());
        else replyOnce('HTTP/1.1 200 OK\r\ncontent-length: 0\r\n\r\n')(socket);
      }),
    );
    const attempts = await attemptsAt({ url: `http://127.0.0.1:${target.port}/`, retries: 3 });
    expect(attempts.map(wordFor)).toEqual(['read_reset', 'read_reset', 'up']);
  });

  it('does not retry error responses by default', async () => {
    const target = await failing(503);
    expect(await attemptsAt({ url: target.url, retries: 3 })).toHaveLength(1);
  });

  it('never retries local failures or blocked targets, whatever the policy', async () => {
    const target = await using(startHttpTarget());
    const { check, secrets } = checkOf({ url: target.url, retries: 3 });
    const classes = [...new Set(Object.keys(FAILURE_CLASSES).map(failureClassV1))];
    const eager = { ...check, retries: { ...check.retries, classes } };
    const blocked = await runCheck(
      eager,
      contextOf({ secrets, guard: createGuard({ allow: [] }) }),
    );
    expect(blocked.map(wordFor)).toEqual(['blocked_target']);
    const late = await runCheck(eager, contextOf({ secrets, leftMs: -1 }));
    expect(late.map(wordFor)).toEqual(['job_expired']);
  });

  it('honours Retry-After, unless it exceeds the deadline', async () => {
    const times: number[] = [];
    const target = await using(
      startHttpTarget((_request, response) => {
        times.push(performance.now());
        if (times.length === 1) response.writeHead(503, { 'retry-after': '1' }).end();
        else response.end();
      }),
    );
    const { check, secrets } = checkOf({ url: target.url, retries: 1 });
    const asked = {
      ...check,
      retries: { ...check.retries, classes: ['client_error', 'server_error'] as FailureClassV1[] },
    };
    const attempts = await runCheck(asked, contextOf({ secrets }), () => 0);
    expect(attempts.map(wordFor)).toEqual(['server_error', 'up']);
    expect(times[1]! - times[0]!).toBeGreaterThanOrEqual(990);

    // A wait for the target's hour, or for the job's two, would outlast the test.
    target.handler = (_request, response) =>
      response.writeHead(503, { 'retry-after': '3600' }).end();
    expect(await runCheck(asked, contextOf({ secrets, leftMs: 7_200_000 }))).toHaveLength(1);
  });

  it('waits for the full backoff after an error response', async () => {
    const times: number[] = [];
    const target = await using(
      startHttpTarget((_request, response) => {
        times.push(performance.now());
        response.writeHead(500).end();
      }),
    );
    const { check, secrets } = checkOf({ url: target.url, retries: 1 });
    const asked = {
      ...check,
      retries: { count: 1, backoffMs: 100, classes: ['server_error'] as FailureClassV1[] },
    };
    await runCheck(asked, contextOf({ secrets }), () => 0);
    expect(times[1]! - times[0]!).toBeGreaterThanOrEqual(99);
  });

  it('keeps the first failure if the retry is cut short', async () => {
    let asked = 0;
    const target = await using(
      startRawTarget((socket) => {
        asked += 1;
        if (asked === 1) socket.once('data', () => socket.resetAndDestroy());
      }),
    );
    const url = `http://127.0.0.1:${target.port}/`;
    const attempts = await attemptsAt({ url, retries: 1 }, { withinMs: 300 });
    expect(asked).toBe(2);
    expect(attempts.map(wordFor)).toEqual(['read_reset']);
    expect(attempts[0]).toMatchObject({ outcome: 'down', warnings: [{ code: 'retry_cut_short' }] });
  });

  it('stops when the time is over', async () => {
    const attempts = await attemptsAt(
      { url: `http://127.0.0.1:${CLOSED_PORT}/`, retries: 5 },
      { withinMs: 10 },
    );
    expect(attempts).toHaveLength(1);
  });
});

describe('a late job', () => {
  const slow = (ms: number) =>
    using(startHttpTarget((_request, response) => void setTimeout(() => response.end(), ms)));

  it('is up if the target responds in the remaining time', async () => {
    const { url } = await slow(50);
    const attempt = await probeAt({ url }, { withinMs: 10_000, leftMs: 9_000 });
    expect(attempt).toMatchObject({ outcome: 'up', failure: null });
    expect(attempt.timeoutMs).toBeLessThanOrEqual(9_000);
  });

  it('abstains if the target had less than its full timeout', async () => {
    const { url } = await slow(5_000);
    const attempt = await probeAt({ url }, { withinMs: 2_000, leftMs: 200 });
    expect(attempt).toMatchObject({ outcome: 'abstain', failure: { class: 'job_late' } });
  });

  it('gives the full timeout if the deadline allows', async () => {
    const { url } = await slow(5_000);
    const attempt = await probeAt({ url }, { withinMs: 300 });
    expect(attempt).toMatchObject({ outcome: 'down', timeoutMs: 300 });
    expect(attempt.phases.totalUs).toBeGreaterThanOrEqual(300_000);
  });
});
