import type { Attempt } from '@trustmonitor/probes';
import { canonicalText } from '@trustmonitor/evidence';
import { resultParser, type HttpCheck, type Job, type Result } from '@trustmonitor/protocol';
import { describe, expect, test } from 'vitest';
import { cleanStrings } from '../../src/run/clean-text.ts';
import { cluesBeside, withFindings } from '../../src/run/clues.ts';
import { abstention, resultsOf } from '../../src/run/results.ts';
import type { Fitness } from '../../src/vitals/vitals.ts';
import { httpCheck, jobFor } from '../kit/network.ts';
import { someResult } from '../kit/results.ts';

const job: Job & { deadlineAt: number } = {
  ...jobFor(httpCheck('http://127.0.0.1/'), Date.now()),
  deadlineAt: 0,
};
const reporter = { network: 'test-net', agent: 'eu-1', region: 'eu' };
const fit: Fitness = { selfCheck: { canaries: null, loopDelayUs: 0, queued: 0 }, unfit: null };

function attempt(changes: Partial<Attempt> = {}): Attempt {
  const { outcome, failure, durationMs, phases, response } = someResult();
  const seen = { durationMs, phases, outcome, failure, response };
  return { startedAtMs: Date.now(), ...seen, warnings: [], timeoutMs: 2_000, ...changes };
}

const failed = (detail: string): Attempt =>
  attempt({
    outcome: 'down',
    failure: { class: 'protocol_error', attribution: 'target', detail },
  });

describe('results', () => {
  test('name the machine in down votes only', () => {
    const named = (...attempts: Attempt[]) =>
      resultsOf({ ...job, resultFormat: 2 }, attempts, fit, { ...reporter, machine: 'm1' }).map(
        (result) => (result.v === 1 ? null : result.findings?.[0]?.values),
      );
    expect(named(failed('a'), failed('b'))).toEqual([undefined, { id: ['m1'] }]);
    expect(named(attempt())).toEqual([undefined]);
  });

  test.each([
    [503, true, 'abstain'],
    [429, true, 'abstain'],
    [500, true, 'down'],
    [503, false, 'down'],
  ])('for HTTP %i, if crowded is %s, vote %s', (status, crowded, outcome) => {
    const refused = { ...failed('a'), response: { ...emptyResponse(), status } };
    const [result] = resultsOf({ ...job, resultFormat: 2, crowded }, [refused], fit, reporter);
    const name = outcome === 'down' ? 'protocol_error' : 'rate_limited';
    expect(result).toMatchObject({ outcome, failure: { class: name }, response: { status } });
  });

  test('are one for each attempt, and the last is final', () => {
    const results = resultsOf(job, [failed('a'), failed('b'), attempt()], fit, reporter);
    expect(results.map(({ attempt: n, final, outcome }) => [n, final, outcome])).toEqual([
      [1, false, 'down'],
      [2, false, 'down'],
      [3, true, 'up'],
    ]);
  });

  test('of an unhealthy agent abstain only in the vote, and keep the observed failure', () => {
    const unfit: Fitness = {
      ...fit,
      unfit: { class: 'agent_offline', attribution: 'self', detail: 'connectivity checks fail' },
    };
    const [first, last] = resultsOf(job, [failed('a'), failed('b')], unfit, reporter);
    expect(first).toMatchObject({ outcome: 'down', failure: { class: 'protocol_error' } });
    expect(last).toMatchObject({
      outcome: 'abstain',
      failure: {
        class: 'agent_offline',
        detail: 'connectivity checks fail; the probe saw protocol_error: b',
      },
    });
  });

  test('contain no characters that PostgreSQL or canonical JSON reject', () => {
    const dirty = `a\0b\uD800c\uDC00d\u{1F600}`;
    const response = { ...emptyResponse(), headers: { [`x-${dirty}`]: dirty }, redirects: [dirty] };
    const [result] = resultsOf(job, [{ ...failed(dirty), response }], fit, reporter);
    const text = canonicalText(result);
    expect(text).not.toContain('\\u0000');
    expect(result?.failure?.detail).toBe('a\uFFFDb\uFFFDc\uFFFDd\u{1F600}');
    expect(resultParser.check(result)).toBe(true);
  });

  test('include clues in the vote only if they may be published', () => {
    const clue = {
      code: 'http_says',
      detail: '/ says db: timeout',
      values: { fields: ['db: timeout'] },
    };
    // From an earlier investigation.
    const path = { code: 'path', detail: 'ends after 192.0.2.1', values: {} };
    const seen = (captureBody?: 'excerpt'): Result[] => {
      const definition = httpCheck('http://127.0.0.1/') as HttpCheck;
      const http =
        captureBody === undefined ? definition.http : { ...definition.http, captureBody };
      const configured = {
        ...job,
        resultFormat: 2,
        check: { ...job.check, definition: { ...definition, http } },
      };
      const attempts = withFindings(configured, [{ ...failed('a'), clues: [clue] }], [path]);
      const votes = resultsOf(configured, attempts, fit, reporter);
      return [...votes, ...cluesBeside(configured, attempts, votes, reporter)];
    };
    const shown = (results: readonly Result[]) =>
      results.map((one) => [one.attempt, one.final, one.outcome, one.v === 2 && one.findings]);
    expect(shown(seen('excerpt'))).toEqual([[1, true, 'down', [clue, path]]]);
    const [vote, beside] = shown(seen());
    expect(vote).toEqual([1, true, 'down', [path]]);
    expect(beside).toEqual([2, false, 'abstain', [clue]]);
  });

  test('that violate the schema become an abstention', () => {
    const [result] = resultsOf(job, [attempt({ durationMs: -1.5 })], fit, reporter);
    expect(result).toMatchObject({ outcome: 'abstain', failure: { class: 'internal_error' } });
    expect(resultParser.check(result)).toBe(true);
  });

  test('of a job that was never run fit the schema', () => {
    const unfit = { class: 'agent_overloaded', attribution: 'self', detail: 'full' } as const;
    const result = abstention(job, { ...fit, unfit }, reporter);
    expect(resultParser.check(result)).toBe(true);
    expect(result).toMatchObject({ outcome: 'abstain', attempt: 1, final: true });
  });
});

describe('clean text', () => {
  test.each([
    ['', ''],
    ['plain', 'plain'],
    ['\0', '\uFFFD'],
    ['\uD83D\uDE00', '\uD83D\uDE00'],
    ['\uDE00\uD83D', '\uFFFD\uFFFD'],
    ['end\uD83D', 'end\uFFFD'],
  ])('%j', (dirty, clean) => {
    expect(cleanStrings(dirty)).toBe(clean);
  });

  test('costs no copy when there is nothing to clean', () => {
    const value = { a: ['b', { c: 1, d: null }], e: true };
    expect(cleanStrings(value)).toBe(value);
  });
});

function emptyResponse() {
  return {
    address: null,
    addresses: [],
    family: null,
    httpVersion: null,
    status: null,
    headers: {},
    bodyBytes: null,
    bodySha256: null,
    redirects: [],
    certificates: [],
    tlsVersion: null,
    tlsCipher: null,
    tlsVerified: null,
    dns: null,
    icmp: null,
    failedAssertions: [],
  };
}
