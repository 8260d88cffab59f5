/** `gate`, `gate decisions`, and the log audit of gate decisions. */
import { canonicalBytes } from '@trustmonitor/evidence';
import type { GatePredicate, IncidentPredicate } from '@trustmonitor/protocol';
import { expect, test } from 'vitest';
import { GateDecisions } from '../../../../auditor/src/audit/decisions.ts';
import { Findings } from '../../../../auditor/src/audit/report.ts';
import { EXIT } from '../../../../cli-base/src/exit.ts';
import { ID, OTHER, PREDICATE, ROLLOUT, decisionOf } from '../../support/decisions.ts';
import { page, problem, tmWith } from '../../support/fake-api.ts';

test.each<[string, number, Partial<GatePredicate>]>([
  ['allowed', EXIT.ok, { outcome: 'allowed', reasons: [] }],
  ['refused', EXIT.failed, {}],
  ['indeterminate', EXIT.indeterminate, { outcome: 'indeterminate' }],
])('a deployment that is %s exits with %i', async (word, code, changes) => {
  const args = ['gate', '-s', 'checkout', '--stage', 'canary', '--release', 'v2'];
  const ran = await tmWith(args, () => ({ body: decisionOf(changes) }));
  expect(ran.code).toBe(code);
  expect(ran.stdout).toContain(`\n${word.toUpperCase()}: checkout to canary\n`);
  expect(ran.stdout).toMatch(/^Open incidents +1: shop \(down\); at most 0$/m);
  expect(ran.stdout).toMatch(/^Monitors +1: 1 down \(and 1 disabled\)$/m);
  expect(ran.stdout).toMatch(/^Budget left +paid -2\.5 %; at least 10 %$/m);
  expect(ran.stdout).toMatch(/^Burn rate +paid 14\.4 over 1h; at most 2$/m);
  expect(ran.stdout).toMatch(
    /^p99 latency +112 ms of 27 probes in the last 2m, as 30s is too short;/m,
  );
  expect(ran.stdout).toMatch(/^incidents\.open +failed +1 incident open$/m);
  expect(ran.stderr).toContain(`Decision ${ID}, signed: `);
  const { asked } = ran;
  expect(asked.map(({ method, url, body }) => [method, url, body])).toEqual([
    ['POST', '/v1/gate', { service: 'checkout', stage: 'canary', version: 'v2' }],
  ]);
});

test('too few requests exit with 7 under any policy, and a note is shown', async () => {
  const policy = { kind: 'opa', url: 'http://opa/v1/data/g', decisionId: null } as const;
  const ask = (...reasons: string[]) =>
    tmWith(['gate', '-s', 'checkout'], () => ({
      body: {
        ...decisionOf({ policy, rules: [], outcome: 'indeterminate', reasons }),
        notes: ['No such stage.'],
      },
    }));
  const few = await ask('traffic.errors: not enough data');
  expect([few.code, few.stdout]).toEqual([
    EXIT.notEnoughData,
    expect.stringContaining('No such stage.'),
  ]);
  expect((await ask('traffic.errors: few', 'burn.rate: none')).code).toBe(EXIT.indeterminate);
});

test('shows the reasons of an external policy, and fails on an invalid response', async () => {
  const policy = { kind: 'opa', url: 'http://opa/v1/data/g', decisionId: null } as const;
  const changes = { policy, rules: [], reasons: ['frozen\u001b[31m'] };
  const ran = await tmWith(['gate', '-s', 'checkout'], () => ({ body: decisionOf(changes) }));
  expect(ran.stdout).toContain('OPA at http://opa/v1/data/g says:\nfrozen');
  expect(ran.stdout).not.toContain('\u001b[31m');
  const noStage = await tmWith(['gate', '-s', 'c'], () => problem(422, 'input.invalid'));
  expect(noStage.code).toBe(EXIT.usage);
  const other = await tmWith(['gate', '-s', 'c'], () => ({ body: { outcome: 'allowed' } }));
  expect(other.code).not.toBe(EXIT.ok);
});

test('exports signed decisions as Markdown, with their requesters', async () => {
  const lied = { ...decisionOf({ decision: OTHER }), outcome: 'allowed' as const };
  const unreadable = { ...decisionOf(), id: OTHER, envelope: decisionOf().envelope };
  unreadable.envelope = {
    ...unreadable.envelope,
    payload: Buffer.from(canonicalBytes({ a: 1 })).toString('base64'),
  };
  const answer = ({ url }: { url: string }) => {
    if (!url.startsWith('/v1/gate')) return problem(403, 'auth.forbidden');
    return { body: { data: [decisionOf(), lied, unreadable], nextCursor: null } };
  };
  const args = [
    'gate',
    'decisions',
    '-s',
    'checkout',
    '--from',
    '2026-01-01',
    '--to',
    '2026-01-31',
  ];
  const ran = await tmWith(args, answer);
  expect(ran.stdout).toContain(
    '# Decisions of the gate\n\nService checkout, 2026-01-01 00:00:00Z to 2026-02-01 00:00:00Z, network local.\n',
  );
  expect(ran.stdout).toContain(
    '3 decisions: 0 allowed, 2 refused, 0 indeterminate. Signatures were not checked.',
  );
  expect(ran.stdout).toContain(
    '| 2026-01-31 12:00:00Z | checkout | canary | v2\\|\\`x\\` | refused | - |',
  );
  expect(ran.stdout).toContain('- incidents.open: 1 incident open \\<b\\>');
  expect(ran.stdout).toContain('- Signature: **does not verify**');
  // An unreadable one fails even if no signature is checked.
  expect(ran.code).toBe(EXIT.failed);
  expect(ran.stderr).toContain('requesters are omitted');
  const entry = {
    id: ID,
    at: PREDICATE.recordedAt,
    actor: 'ci*',
    action: 'gate.decided',
    requestId: 'r-1',
    subject: 'checkout',
    detail: { decision: ID },
    address: null,
    before: null,
    after: null,
  };
  const override = { by: 'ada', reason: 'the *fix*' };
  const reported = await tmWith(args, ({ url }) => {
    if (url.startsWith('/v1/deployments')) return page(ROLLOUT);
    return page(url.startsWith('/v1/audit') ? entry : { ...decisionOf(), override });
  });
  expect(reported.stdout).toContain(
    '| checkout | v2 | canary refused, overridden | succeeded | ci |',
  );
  expect(reported.stdout).toContain('- **Overridden** by ada: the \\*fix\\*');
  expect(reported.stdout).toContain('- Asked by: ci\\*, request `r-1`');
  expect(reported.code).toBe(EXIT.ok);
  const [decisions, entries] = reported.asked.map(({ url }) => new URL(url, 'http://x'));
  expect([decisions!.pathname, entries!.pathname]).toEqual(['/v1/gate/decisions', '/v1/audit']);
  // Only the requested period is read.
  expect(Object.fromEntries(entries!.searchParams)).toMatchObject({
    subject: 'checkout',
    action: 'gate.decided',
    from: '2025-12-31T23:50:00.000Z',
    to: '2026-02-01T00:10:00.000Z',
  });
});

test('the audit detects a decision with an outdated log size or time', () => {
  const reported = (logSize: number, at: string, recordedAt = at) => {
    const findings = new Findings();
    const decisions = new GateDecisions(findings);
    const record = (index: number, minute: string) =>
      decisions.noteRecord(index, {
        incident: `i${index}`,
        monitor: 'elsewhere',
        resolvedAt: null,
        recordedAt: `2026-01-31T12:${minute}:00.000Z`,
      } as IncidentPredicate);
    record(10, '00');
    record(20, '10');
    const facts = { ...PREDICATE.facts, logSize, at: `2026-01-31T12:${at}:00.000Z`, monitors: [] };
    const decided = `2026-01-31T12:${recordedAt}:00.000Z`;
    decisions.add(40, { ...PREDICATE, recordedAt: decided, facts });
    decisions.finish();
    return findings.list().map(({ ok, detail }) => (ok ? 'sound' : detail));
  };
  expect(reported(40, '20')).toEqual(['sound']);
  expect(reported(21, '20')).toEqual(['sound']);
  // Allows for clock skew and logging delay.
  expect(reported(20, '11')).toEqual(['sound']);
  expect(reported(20, '13')).toEqual([expect.stringContaining('20 leaves, without leaf 20')]);
  expect(reported(5, '20')).toEqual([expect.stringContaining('5 leaves, without leaf 10')]);
  expect(reported(20, '05')).toEqual([expect.stringContaining('dated before leaf 20')]);
  expect(reported(40, '20', '25')).toEqual([expect.stringContaining('of another time')]);
});

test('the audit detects a decision that omits an open incident', () => {
  const reported = (logSize: number | null, named: readonly string[], monitors = ['shop']) => {
    const findings = new Findings();
    const decisions = new GateDecisions(findings);
    const record = (index: number, incident: string, resolvedAt: string | null) =>
      decisions.noteRecord(index, { incident, monitor: 'shop', resolvedAt } as IncidentPredicate);
    record(10, 'A', null);
    record(12, 'A', null);
    record(20, 'A', 'then');
    record(25, 'A', 'then');
    record(30, 'B', null);
    const { facts } = PREDICATE;
    const incidents = named.map((incident) => ({ ...facts.incidents[0]!, incident }));
    const asked = monitors.map((monitor) => ({ ...facts.monitors[0]!, monitor }));
    decisions.add(40, {
      ...PREDICATE,
      facts: { ...facts, logSize, incidents, monitors: asked, disabledMonitors: [] },
    });
    decisions.finish();
    return findings.list().map(({ ok, detail }) => `${ok} ${detail}`);
  };
  const sound = ['true 1 decision, each with all incidents then open'];
  const leavesOut = (incident: string) => [
    `false leaf 40: it leaves out incident ${incident} of shop, which was open`,
  ];
  expect(reported(10, [])).toEqual(sound);
  expect(reported(11, [])).toEqual(leavesOut('A'));
  expect(reported(11, ['A'])).toEqual(sound);
  expect(reported(20, [])).toEqual(leavesOut('A'));
  expect(reported(21, [])).toEqual(sound);
  expect(reported(31, ['A'])).toEqual(leavesOut('B'));
  expect(reported(31, [], ['other'])).toEqual(sound);
  expect(reported(41, ['B'])[0]).toContain('the log had 41 leaves before it');
  expect(reported(null, [])[0]).toContain('the log had no leaves');
});
