/** Evidence signed by version 0.1.0 must verify in every later version. */
import { readFileSync } from 'node:fs';
import { verifyBundle, verifyReport } from '@trustmonitor/evidence';
import { nodeVerifier } from '@trustmonitor/evidence/node';
import { parserOf, RootFile } from '@trustmonitor/protocol';
import { expect, test } from 'vitest';

const read = (name: string): Buffer =>
  readFileSync(new URL(`../fixture/released/${name}`, import.meta.url));

test('an outage and recovery signed by the first release verify', () => {
  const root = parserOf(RootFile).parseJson(read('root.json').toString());
  const report = verifyBundle(read('incident.bundle'), root, { verifier: nodeVerifier });
  expect(report.checks.filter(({ ok }) => !ok)).toEqual([]);
  expect(report.passed).toBe(true);
  expect(read('incident.bundle').toString()).toContain('"v\\":1');
});

test.each([
  ['0.1.0', 'incident-down'],
  ['0.2.0', 'measured-down'],
])('the report of an outage by a stack of release %s verifies as it is', (version, downtime) => {
  const root = parserOf(RootFile).parseJson(read(`report-${version}/root.json`).toString());
  const file = read(`report-${version}/uptime.report`);
  const { checks, statement, uncountedMs } = verifyReport(file, root, { verifier: nodeVerifier });
  expect(checks.filter(({ ok }) => !ok)).toEqual([]);
  expect(statement?.predicate).toMatchObject({ policy: { downtime }, incidents: { length: 1 } });
  expect(uncountedMs).toBe(0);
});
