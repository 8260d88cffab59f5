import type { EvidenceCheck } from '../../src/index.ts';
import { expect, test } from 'vitest';
import { evidenceFindings } from '../../src/diagnosis/evidence.ts';

const at = '2026-01-31T12:00:00.000Z';
const keyring = { version: 7 };
const evidence = {
  level: 2,
  sentence: 'Signed.',
  notes: ['One machine.'],
  raise: 'Add a witness.',
};

function find(change: Partial<EvidenceCheck>, level = 2, isLogBlocked = false) {
  const evidenceCheck = {
    at,
    keyring: 7,
    verified: ['version 7 of the keys'],
    failure: null,
    limits: [],
    ...change,
  };
  return evidenceFindings(
    { at, keyring, evidence: { ...evidence, level }, stored: { evidenceCheck } },
    isLogBlocked,
  );
}

test('doctor states the grade and what was verified, and warns of the lowest grade', () => {
  const seen =
    'Grade 2 of 3: Signed. One machine. Verified at 2026-01-31 12:00 UTC: version 7 of the keys.';
  expect(find({})).toEqual([{ name: 'evidence', level: 'ok', seen, advice: 'Add a witness.' }]);
  expect(find({}, 1)).toMatchObject([{ level: 'warn' }]);
});

test('evidence is ok only after a recent check that passed', () => {
  expect(evidenceFindings({ at, keyring, evidence, stored: {} })).toMatchObject([
    { level: 'warn' },
  ]);
  expect(find({ at: '2026-01-29T11:00:00.000Z' })).toMatchObject([{ level: 'warn' }]);
  expect(find({ keyring: 6 })).toMatchObject([
    { level: 'warn', advice: expect.stringContaining('version 7 of the keys is not verified yet') },
  ]);
  expect(find({}, 2, true)).toMatchObject([{ level: 'warn' }]);
  expect(find({ failure: 'Broken', limits: ['Nearly full'] })).toMatchObject([
    { name: 'evidence', level: 'fail', seen: 'Broken' },
    { name: 'evidence limit', level: 'warn', seen: 'Nearly full' },
  ]);
});
