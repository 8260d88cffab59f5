/** The verifier in Python and ours give a bundle the same grade. */
// @module-tag scenario
// @module-tag soak
import { noteKeyOf, verifyBundle, vouchedRing } from '@trustmonitor/evidence';
import { nodeVerifier } from '@trustmonitor/evidence/node';
import { execFileSync, spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { ATTEMPTS, OPENED, RESOLVED } from '../../packages/evidence/test/fixture/attempts.ts';
import {
  Outage,
  WORLDS,
  backdated,
  bundleIn,
  softenedByStaleVotes,
} from '../../packages/evidence/test/fixture/long-outage.ts';
import { AGENTS, signerOf } from '../../packages/evidence/test/fixture/network.ts';
import { World, firstRing, type When } from '../../packages/evidence/test/fixture/world.ts';
import { honest } from './forge.ts';

const hasPython = spawnSync('python3', ['-c', 'from datetime import UTC']).status === 0;

function witnessedAfter(delayMs: number) {
  const signer = signerOf('outsider');
  const key = noteKeyOf('witness.example', 'cosignature', signer.publicKey);
  const seen = (when: When): When => ({
    ...when,
    tame: [{ name: key.name, signer, atMs: when.atMs + delayMs }],
  });
  const world = new World(vouchedRing(firstRing(), { others: [{ name: 'other', key }] }));
  return { root: world.root, bytes: world.incident(AGENTS, seen(OPENED), seen(RESOLVED)) };
}

const shortened = (steps: typeof backdated, world = WORLDS[5]()) => ({
  root: world.root,
  bytes: bundleIn(world, steps(new Outage(world))),
});

test('they agree on honest evidence, and on what an operator gets past the checks', ({ skip }) => {
  skip(!hasPython, 'needs python3 (3.11 or later) on PATH');
  const possible = ATTEMPTS.filter(({ refusedBy }) => refusedBy === null).map(({ make }) => {
    const world = new World();
    return { root: world.root, bytes: make(world) };
  });
  const graded = [
    honest(0),
    honest(1),
    witnessedAfter(0),
    witnessedAfter(3 * 3_600_000),
    shortened(backdated),
    shortened(softenedByStaleVotes),
    ...possible,
  ]
    .map(({ root, bytes }) => ({
      root,
      file: Buffer.from(bytes).toString('base64'),
      level: verifyBundle(bytes, root, { verifier: nodeVerifier }).grade?.level,
    }))
    .filter(({ level }) => level !== undefined);
  const theirs = execFileSync('python3', ['-B', join(import.meta.dirname, 'python/grades.py')], {
    input: graded.map((one) => JSON.stringify(one)).join('\n'),
    encoding: 'utf8',
  });
  const ours = graded.map(({ level }) => level);
  expect(theirs.trimEnd().split('\n').map(Number)).toEqual(ours);
  expect(new Set(ours)).toEqual(new Set([1, 2, 3]));
});
