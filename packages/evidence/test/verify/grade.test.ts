/** What raises a grade, and what does not. */
import { describe, expect, it } from 'vitest';
import type { Bundle } from '@trustmonitor/protocol';
import {
  canonicalBytes,
  computeGrade,
  decodeUtf8,
  enrolAgent,
  jwkOf,
  networkBasis,
  noteKeyOf,
  verifyBundle,
  verifyReport,
  vouchedRing,
  type VerifyOptions,
} from '@trustmonitor/evidence';
import { nodeVerifier } from '@trustmonitor/evidence/node';
import { reportBasis } from '../../src/verify/grade-basis.ts';
import type { Basis } from '../../src/verify/grade.ts';
import { OPENED, RESOLVED } from '../fixture/attempts.ts';
import {
  AGENTS,
  T0,
  agentOf,
  at,
  ringKey,
  signerOf,
  type FixtureAgent,
} from '../fixture/network.ts';
import { ENROLMENT, World, firstRing, type When } from '../fixture/world.ts';

function gradeOf(world: World, bytes: Uint8Array, options: Partial<VerifyOptions> = {}) {
  const { grade, checks } = verifyBundle(bytes, world.root, { ...options, verifier: nodeVerifier });
  if (grade === null) throw new Error(checks.at(-1)?.detail);
  return grade;
}
const honest = (world: World) => world.incident(AGENTS, OPENED, RESOLVED);
const now = ({ ring }: World, authorities: string[] = []) =>
  computeGrade(networkBasis(ring, { authorities }));

describe('the grade', () => {
  it("is the operator's word until the root vouches", () => {
    const world = new World(firstRing());
    const grade = gradeOf(world, honest(world));
    expect(grade).toMatchObject({ level: 1, colour: 'amber', title: "The operator's word" });
    expect(grade.raise).toContain('keys vouch');
    expect(now(world, ['tsa.example'])).toEqual(grade);
  });

  it('is the second once the root has named the agents, for the network as for its files', () => {
    const world = new World();
    expect(gradeOf(world, honest(world))).toEqual({
      level: 2,
      colour: 'blue',
      title: 'Signed by named agents',
      sentence: 'Signed by agents that the root named beforehand.',
      raise:
        'Time-stamps by an outside authority, or an outsider who cosigns the log, would raise it.',
      trust:
        'You have to trust the owners of the machines that made the checks, who may all be the operator.',
      sharedMachines: [],
      notes: ["Regions and places are the operator's statement."],
    });
    expect(now(world)).toEqual(gradeOf(world, honest(world)));
    expect(gradeOf(world, honest(world), { insecureIgnoreWitnesses: true }).level).toBe(1);
  });

  it('falls when an agent votes that only the coordinator enrolled', () => {
    const world = new World();
    const newcomer = { ...AGENTS[0]!, agent: 'newcomer', signer: signerOf('newcomer') };
    const keys = {
      voteKey: jwkOf(newcomer.signer.publicKey),
      witnessKey: jwkOf(signerOf('its witness').publicKey),
    };
    const moment = { logSize: world.leaves.length, nowMs: T0 - 3_600_000 };
    const ring = enrolAgent(world.ring, { ...newcomer, ...keys }, moment);
    world.publish(ring, ENROLMENT, { atMs: T0 - 3_500_000 });
    const voted = world.incident([newcomer, ...AGENTS.slice(1)], OPENED, RESOLVED);
    expect(gradeOf(world, voted)).toMatchObject({
      level: 1,
      raise: expect.stringContaining('new agents'),
    });
    expect(now(world).level).toBe(1);
    expect(gradeOf(world, honest(world)).level).toBe(2);
  });

  it('rises by a time-stamp only for a reader who pinned its authority', () => {
    const world = new World();
    world.authorities = [() => Uint8Array.of(1)];
    const bytes = honest(world);
    expect(gradeOf(world, bytes).level).toBe(2);
    expect(gradeOf(world, bytes).raise).toContain('--authority');
    const authorities = () => ({ timeMs: RESOLVED.atMs, authority: 'Example\u202eTSA' });
    expect(gradeOf(world, bytes, { authorities })).toMatchObject({
      level: 3,
      colour: 'green',
      sentence:
        'Signed by agents that the root named beforehand, and time-stamped by Example\ufffdTSA.',
      raise: null,
    });
  });

  it('rises by an external witness that saw both ends in time', () => {
    const signer = signerOf('outsider');
    const key = noteKeyOf('witness.example', 'cosignature', signer.publicKey);
    const seen = (when: When, afterMs: number): When => ({
      ...when,
      tame: [{ name: key.name, signer, atMs: when.atMs + afterMs }],
    });
    const graded = (opened: When, resolved: When, options = {}) => {
      const world = new World(vouchedRing(firstRing(), { others: [{ name: 'other', key }] }));
      return gradeOf(world, world.incident(AGENTS, opened, resolved), options);
    };
    expect(graded(seen(OPENED, 0), seen(RESOLVED, 0))).toMatchObject({
      level: 3,
      sentence:
        'Signed by agents that the root named beforehand, and witnessed by witness.example.',
    });
    expect(graded(seen(OPENED, 0), seen(RESOLVED, 0), { maxStampDelayMs: 500 }).level).toBe(3);
    expect(graded(seen(OPENED, 3 * 3_600_000), seen(RESOLVED, 0)).level).toBe(2);
    expect(graded(seen(OPENED, 0), seen(RESOLVED, 3 * 3_600_000)).level).toBe(2);
  });

  it('is none for a file that fails', () => {
    const world = new World();
    const bundle = JSON.parse(decodeUtf8(honest(world))) as Bundle;
    const broken = canonicalBytes({ ...bundle, votes: bundle.votes.slice(1) });
    expect(verifyBundle(broken, world.root, { verifier: nodeVerifier }).grade).toBeNull();
    expect(verifyReport(broken, world.root, { verifier: nodeVerifier }).grade).toBeNull();
  });

  it('says whom the reader has to trust where one machine made every check', () => {
    const trustIn = (...voters: readonly FixtureAgent[]) => {
      const ring = firstRing();
      const keys = [
        ...ring.keys.filter(({ role }) => role !== 'agent-vote'),
        ...voters.map((voter) => ringKey(voter.signer, 'agent-vote', voter)),
      ];
      return now(new World(vouchedRing({ ...ring, keys }))).trust;
    };
    const demo = ['local-eu', 'local-us'].map((name) => agentOf(name, name));
    expect(trustIn(agentOf('local', 'local'))).toContain('one server made every check and holds');
    expect(trustIn(agentOf('local', 'aws'))).toContain('the one machine');
    expect(trustIn(agentOf('office', 'local'))).toContain('the one machine');
    expect(trustIn()).toContain('nobody else confirms');
    expect(trustIn(...demo)).toContain('one server made every check and holds');
    expect(trustIn(AGENTS[0]!)).toContain('the one machine that made every check');
    expect(trustIn(...demo, AGENTS[0]!)).toContain('the owners of the machines');
  });

  it('names the agents that share a machine, once', () => {
    const notesOf = (machines: Record<string, string[]>) =>
      computeGrade({
        weakness: null,
        voters: Object.entries(machines).map(([agent, own]) => ({ agent, machines: own })),
        authorities: [],
        witnesses: [],
        hasUnreadStamps: false,
      }).notes.slice(0, -1);
    expect(notesOf({ a: ['x'], b: ['y'], c: [] })).toEqual([]);
    expect(notesOf({ b: ['x', 'rebooted'], a: ['x', 'rebooted'], c: ['y'] })).toEqual([
      'a and b run on one machine, so they are one point of view.',
    ]);
    expect(notesOf({ a: ['x', 'local'], b: ['x', 'local'], c: ['local'] })).toEqual([
      'All 3 agents run on one machine, so they are one point of view.',
    ]);
  });
});

describe('what a grade claims', () => {
  const { ring } = new World();
  const named = networkBasis(ring, { authorities: [] });
  const stamped = { ...named, authorities: ['tsa.example'] };
  const witnessed = { ...named, witnesses: ['witness.example'] };

  it('of a report is no more than of its weakest part', () => {
    const report = { ring, newest: ring, tlogProof: null, predicate: { recordedAt: at(T0) } };
    const levelWith = (second: Basis) =>
      computeGrade(reportBasis(report, [stamped, second], stamped, { verifier: nodeVerifier }))
        .level;
    expect([stamped, named, { ...stamped, weakness: 'undated' as const }].map(levelWith)).toEqual([
      3, 2, 1,
    ]);
  });

  it('of outsiders is only what they did', () => {
    expect(computeGrade(stamped).title).toBe('Also time-stamped by others');
    expect(computeGrade(witnessed).title).toBe('Also witnessed by others');
    expect(computeGrade(stamped).trust).toContain('outsiders confirm only the times');
    const warns = (basis: Basis) => computeGrade(basis).notes.join().includes('compare their keys');
    expect([witnessed, stamped, { ...witnessed, weakness: 'undated' as const }].map(warns)).toEqual(
      [true, false, false],
    );
  });

  it('of machines follows from the voters', () => {
    const machines = new Map(AGENTS.map(({ agent }) => [agent, 'x']));
    expect(computeGrade(networkBasis(ring, { authorities: [], machines })).trust).toContain(
      'the one machine',
    );
    expect(computeGrade({ ...named, voters: [] })).toMatchObject({
      notes: [],
      trust: expect.not.stringContaining('one server'),
    });
  });
});
