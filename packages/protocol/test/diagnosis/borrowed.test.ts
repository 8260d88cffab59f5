import { expect, test } from 'vitest';
import { borrowedFindings } from '../../src/diagnosis/borrowed.ts';

test('doctor names a function that is gone, and not a Globalping that is off', () => {
  const use = { lastAskedAt: null, lastProblem: 'HTTP 403', budget: 0 };
  const globalping = { enabled: false, fixed: false, ...use };
  const lambda = { agent: 'lambda', region: 'lambda', group: 'aws', url: 'https://f.example/' };
  const functions = [
    { ...lambda, ...use },
    { ...lambda, ...use, agent: 'spare', lastProblem: null },
  ];
  expect(borrowedFindings({ globalping, functions })).toMatchObject([
    { level: 'warn', seen: 'the last request to lambda failed: HTTP 403' },
  ]);
});
