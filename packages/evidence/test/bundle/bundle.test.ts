import { describe, expect, it } from 'vitest';
import { CHECKS, nobleVerifier, verifyBundle } from '@trustmonitor/evidence';
import { nodeVerifier } from '@trustmonitor/evidence/node';
import type { Result, ResultV2, Vote } from '@trustmonitor/protocol';
import { incidentFixture, resultOf } from '../fixture/incident.ts';
import {
  AGENTS,
  DEFINITION,
  REPORT,
  T0,
  at,
  network,
  ringKey,
  signerOf,
} from '../fixture/network.ts';

/** As an agent signs it for a coordinator that reads format 2. */
const inFormat2 =
  (fields: (outcome: Vote) => Partial<ResultV2> & Record<string, unknown> = () => ({})) =>
  (...[agent, changes]: Parameters<typeof resultOf>): Result => ({
    ...resultOf(agent, changes),
    v: 2,
    warnings: [{ code: 'address_failed', detail: '192.0.2.9 refused' }],
    timeoutMs: DEFINITION.timeoutMs,
    ...fields(changes?.outcome ?? 'up'),
  });

const failureOf = (fields: Parameters<typeof inFormat2>[0]) => {
  const { net, bytes } = incidentFixture(network(), inFormat2(fields));
  return verifyBundle(bytes, net.root, { verifier: nodeVerifier }).checks.find(({ ok }) => !ok);
};

describe('results of format 2', () => {
  const timedOut = (changes: Partial<ResultV2>, totalUs: number) => (outcome: Vote) =>
    outcome === 'down'
      ? {
          failure: { class: 'read_timeout', attribution: 'target', detail: 'silence' } as const,
          phases: { ...resultOf(AGENTS[0]!).phases, totalUs },
          ...changes,
        }
      : {};

  it('verify with any failure class and steps', () => {
    expect(failureOf(undefined)).toBeUndefined();
    const failure = { class: 'eaten_by_a_dog', attribution: 'target', detail: 'woof' } as const;
    const step = {
      name: 'log in',
      outcome: 'down',
      timeoutMs: 5_000,
      phases: resultOf(AGENTS[0]!).phases,
      status: 502,
      failure,
    } as const;
    const fields = {
      steps: [step],
      findings: [{ code: 'path', detail: 'ends at 192.0.2.1', values: { hops: ['192.0.2.1'] } }],
      measurements: [{ name: 'load1', value: '-0.25', unit: '' }],
    };
    expect(
      failureOf((outcome) => (outcome === 'down' ? { failure, ...fields } : {})),
    ).toBeUndefined();
  });

  it('vote down on a timeout only after the full timeout of the check', () => {
    const wholeMs = DEFINITION.timeoutMs;
    expect(failureOf(timedOut({}, wholeMs * 1_000))).toBeUndefined();
    const shorter = { timeoutMs: wholeMs - 1 };
    expect(failureOf(timedOut(shorter, shorter.timeoutMs * 1_000))).toMatchObject({
      code: 'votes.binding',
      detail: expect.stringContaining('less time than') as string,
    });
    // Its phases contradict its reported timeout.
    expect(failureOf(timedOut({}, 1_000))).toMatchObject({ code: 'votes.binding' });
    const refused = { class: 'connect_refused', attribution: 'target', detail: '' } as const;
    expect(failureOf(timedOut({ ...shorter, failure: refused }, 900))).toBeUndefined();
  });

  it('of a later format ask for a newer verifier', () => {
    expect(failureOf(() => ({ v: 3 }) as never)).toEqual({
      code: 'votes.binding',
      ok: false,
      detail: 'this file is of format 3, this verifier reads up to 2: update it',
    });
    const { net, bytes } = incidentFixture();
    const later = Buffer.from(bytes).toString().replace('evidence.v1+json', 'evidence.v8+json');
    const report = verifyBundle(Buffer.from(later), net.root, { verifier: nodeVerifier });
    expect(report).toMatchObject({
      malformed: false,
      checks: [{ detail: 'this file is of format 8, this verifier reads up to 7: update it' }],
    });
    // A file must declare the oldest format that has its check types.
    const third = Buffer.from(bytes).toString().replace('evidence.v1+json', 'evidence.v3+json');
    expect(
      verifyBundle(Buffer.from(third), net.root, { verifier: nodeVerifier }).checks[0],
    ).toMatchObject({
      detail: 'the fields are not those of format 3',
    });
  });
});

describe('verifyBundle', () => {
  const { net, bytes, steps } = incidentFixture();

  it.each([
    ['noble', nobleVerifier],
    ['node', nodeVerifier],
  ])('passes every check of a valid bundle with %s', (_, verifier) => {
    const report = verifyBundle(bytes, net.root, { verifier });
    expect(report.checks.filter(({ ok }) => !ok)).toEqual([]);
    expect(report.checks.map(({ code }) => code)).toEqual(Object.keys(CHECKS));
    expect(report).toMatchObject({ passed: true, malformed: false });
    expect(report.statement?.predicate.step).toBe(steps.at(-1)!.predicate.step);
  });

  it.each([
    ['before its report key was rotated', 3_600_000, null],
    ['after it, by the key of before', 60_000, 'record.signature'],
  ])('judges an incident that was signed %s', (_, endsAfterMs, failure) => {
    const old = ringKey(REPORT, 'coordinator-report');
    const rotated = network({
      keys: [
        { ...old, validFor: { ...old.validFor, end: at(T0 + endsAfterMs) } },
        ringKey(signerOf('report of tomorrow'), 'coordinator-report'),
        ...AGENTS.map((agent) => ringKey(agent.signer, 'agent-vote', agent)),
      ],
    });
    const report = verifyBundle(incidentFixture(rotated).bytes, rotated.root, {
      verifier: nodeVerifier,
    });
    expect(report.checks.find(({ ok }) => !ok)?.code ?? null).toBe(failure);
  });
});
