/** The audit of one monitor and of rules, against a server that hides things. test/evidence/outsider.test.ts has a real one. */
import {
  logLeafOf,
  markerPayload,
  parseRule,
  parseStatement,
  payloadOf,
  signEnvelope,
} from '@trustmonitor/evidence';
import {
  PAYLOAD_TYPES,
  type Envelope,
  type MonitorLogResource,
  type RulePredicate,
} from '@trustmonitor/protocol';
import { expect, test } from 'vitest';
import { POLICY, signSteps, story } from '../../../evidence/test/fixture/incident.ts';
import { at, REPORT, T0 } from '../../../evidence/test/fixture/network.ts';
import { World } from '../../../evidence/test/fixture/world.ts';
import { parseLeaf } from '../../src/audit/leaf.ts';
import { OneMonitor } from '../../src/audit/one-monitor.ts';
import { Findings } from '../../src/audit/report.ts';
import { LoggedRules } from '../../src/audit/rules.ts';

const world = new World();
const when = { atMs: T0 - 3_600_000 };
const rule = world.logRule(when);
const steps = story(world);
const [open, resolve] = signSteps(steps) as [Envelope, Envelope];
const variant = (changes: object) =>
  signSteps([{ proofs: [], predicate: { ...steps[0]!.predicate, ...changes } }])[0]!;
const [foreign, later] = [variant({ monitor: 'cart' }), variant({ revision: 2 })];
const marker = (number: number) =>
  signEnvelope(PAYLOAD_TYPES.marker, markerPayload('checkout', 'salt', number), REPORT);
const LEAVES = [rule.envelope, open, foreign, marker(1), resolve, marker(2), later].map(
  (envelope, index) => parseLeaf(index, logLeafOf(envelope, [REPORT.publicKey])),
);

function outcomeOf(findings: Findings): string {
  const { code, ok, detail } = findings.list().at(-1)!;
  return `${code} ${ok ? 'ok' : 'FAIL'} ${detail}`;
}

test.each<[string, Partial<MonitorLogResource>, RegExp]>([
  ['everything', {}, /complete ok .* since 2026-01-31T11:00:00.000Z; records and reports: 2/],
  ['nothing', { documents: [] }, /FAIL leaf 3 counts 1 .* shows 0/],
  ['no end', { documents: [open] }, /FAIL leaf 5 counts 2 .* shows 1/],
  ['one record twice', { documents: [open, open] }, /FAIL leaf 5/],
  ["another monitor's record", { documents: [open, foreign] }, /FAIL leaf 2 is about another/],
  ['a record that it logged later', { documents: [open, later] }, /FAIL leaf 5/],
  ['another salt', { documents: [], salt: 'pepper' }, /FAIL the salt/],
  ["another monitor's rule", { rule: world.logRule(when, { monitor: 'cart' }) }, /FAIL the salt/],
  ['a rule of another log', { rule: world.logRule(when, { revision: 9 }) }, /FAIL the rule/],
  ['a rule without proof', { rule: { ...rule, tlogProof: null } }, /FAIL .* no inclusion proof/],
])('a server that shows %s', (_, changes, expected) => {
  const findings = new Findings();
  const shown = { salt: 'salt', rule, documents: [open, resolve], next: null, ...changes };
  const audit = new OneMonitor('checkout', shown, world.ring, findings);
  audit.take(LEAVES);
  audit.finish();
  expect(outcomeOf(findings)).toMatch(expected);
});

test.each<[string, Partial<RulePredicate>[], RegExp]>([
  ['its rule', [{}, { revision: 2, recordedAt: at(T0) }], /ok rules logged: 2; .*: 0$/],
  ['no rule', [], /ok .* without an earlier rule: 1$/],
  ['another quorum', [{ policy: { ...POLICY, quorum: 'all' } }], /FAIL .* does not follow/],
  ['two rules to choose from', [{ enabled: false }, {}], /FAIL leaf 1: a second rule/],
  ['a newer revision', [{}, { revision: 2 }], /FAIL .* had been replaced/],
  ['another salt', [{}, { revision: 3, saltDigest: '00' }], /FAIL .* changes the salt/],
])('a record after %s', (_, logged, expected) => {
  const findings = new Findings();
  const rules = new LoggedRules(findings);
  const statement = parseRule(payloadOf(rule.envelope, PAYLOAD_TYPES.record));
  for (const [index, changes] of logged.entries()) {
    rules.add(index, { ...statement, predicate: { ...statement.predicate, ...changes } });
  }
  rules.noteRecord(9, parseStatement(payloadOf(open, PAYLOAD_TYPES.record)));
  rules.finish();
  expect(outcomeOf(findings)).toMatch(expected);
});
