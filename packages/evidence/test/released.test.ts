/** Evidence signed by version 0.1.0 must verify in every later version. */
import { readFileSync } from 'node:fs';
import { verifyBundle } from '@trustmonitor/evidence';
import { nodeVerifier } from '@trustmonitor/evidence/node';
import { parserOf, RootFile } from '@trustmonitor/protocol';
import { expect, test } from 'vitest';

const read = (name: string): Buffer =>
  readFileSync(new URL(`fixture/released/${name}`, import.meta.url));

test('an outage and recovery signed by the first release verify', () => {
  const root = parserOf(RootFile).parseJson(read('root.json').toString());
  const report = verifyBundle(read('incident.bundle'), root, { verifier: nodeVerifier });
  expect(report.checks.filter(({ ok }) => !ok)).toEqual([]);
  expect(report.passed).toBe(true);
  expect(read('incident.bundle').toString()).toContain('"v\\":1');
});
