import { TIEBREAKER, isTiebreaker, type KeyRing } from '@trustmonitor/protocol';
import { expect, test } from 'vitest';
import {
  addSignatureLines,
  breakTie,
  jwkOf,
  lacksTiebreaker,
  parsePolicy,
  verifyBundle,
  vouchedRing,
  withTiebreaker,
  type Signer,
} from '../../src/index.ts';
import { nodeVerifier } from '../../src/node/index.ts';
import { OPENED, RESOLVED } from '../fixture/history.ts';
import { AGENTS, NETWORK, REPORT, ROOT, signerOf } from '../fixture/network.ts';
import { ENROLMENT, World, firstRing } from '../fixture/world.ts';

function witnessedBy(count: number, ring = firstRing()): KeyRing {
  const others = new Set(AGENTS.slice(count).map(({ agent }) => agent));
  const keys = ring.keys.filter((key) => key.role !== 'agent-witness' || !others.has(key.agent!));
  return vouchedRing({ ...ring, keys }, { before: ring });
}
const signed = (ring: KeyRing, signers = [ROOT]) => withTiebreaker(ring, ring, signers);
const names = ({ policy }: KeyRing) =>
  parsePolicy(policy.witness!).witnesses.map(({ name }) => name);

/** An incident after the second of two witnesses is gone. */
function verifyWith(agents: number, standIn?: Signer) {
  const world = new World(signed(witnessedBy(2)));
  world.witnesses = world.witnesses.slice(0, agents);
  const checkpoint = world.checkpoint.bind(world);
  world.checkpoint = (when) => {
    const note = checkpoint(when);
    return addSignatureLines(note, standIn ? [breakTie(note, standIn, NETWORK, when.atMs)] : []);
  };
  const bundle = world.incident(AGENTS, OPENED, RESOLVED);
  const { checks, grade } = verifyBundle(bundle, world.root, { verifier: nodeVerifier });
  return checks.find(({ ok }) => !ok)?.code ?? grade?.level;
}

test('the root stands in for one of two witnesses, and is no outsider', () => {
  expect(verifyWith(2)).toBe(2);
  expect(verifyWith(1, ROOT)).toBe(2);
});

test('the server’s keys cannot continue with one witness, nor the root with none', () => {
  expect(verifyWith(1)).toBe('witness.policy');
  expect(verifyWith(1, ENROLMENT)).toBe('witness.policy');
  expect(verifyWith(1, REPORT)).toBe('witness.policy');
  expect(verifyWith(0, ROOT)).toBe('witness.policy');
});

test('only a policy of two agents names the tiebreaker', () => {
  for (const count of [1, 3]) expect(signed(witnessedBy(count))).toEqual(witnessedBy(count));
  expect(lacksTiebreaker(witnessedBy(2))).toBe(true);
  const tied = signed(witnessedBy(2));
  expect(names(tied).at(-1)).toBe(TIEBREAKER.agent);
  expect([tied.policy.f, lacksTiebreaker(tied)]).toEqual([1, false]);
  expect(signed(tied)).toEqual(tied);
  expect(signed(tied, [])).toEqual(tied);
  expect(names(witnessedBy(1, tied))).toEqual([AGENTS[0]!.agent]);
});

test('a replaced root loses its tiebreaker, and several roots have none', () => {
  const tied = signed(witnessedBy(2));
  const next = signerOf('the next root');
  const tiebreakers = (roots: Signer[], signers: Signer[]) => {
    const root = { threshold: 1, keys: roots.map(({ publicKey }) => jwkOf(publicKey)) };
    const ring = withTiebreaker({ ...tied, root }, tied, signers);
    const found = ring.keys.filter(isTiebreaker);
    expect(names(ring)).toHaveLength(2 + found.length);
    return found;
  };
  expect(tiebreakers([next], [ROOT, next])).toHaveLength(1);
  expect(tiebreakers([next], [ROOT, next])[0]!.kid).not.toBe(tied.keys.at(-1)!.kid);
  expect(tiebreakers([next], [])).toEqual([]);
  expect(tiebreakers([ROOT, next], [ROOT, next])).toEqual([]);
});
