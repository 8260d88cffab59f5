/** Each script has a word for each round, 30 s apart, and in it a letter for each region: up, down, or `-` for silence. Capitals are repeated. */
import {
  formatTimestamp,
  FUNCTION_OPERATOR,
  makeUuid7,
  PRIVATE_OPERATOR,
  PUSH,
  type KeyRing,
  type Result,
  type RingKey,
  type UptimeRevision,
  type Verdict,
  type CompositeRule,
} from '@trustmonitor/protocol';
import { expect, test } from 'vitest';
import {
  accountTime,
  figureOf,
  recountReport,
  SignedVotes,
  TrustedKeyRing,
  deriveRoundId,
} from '../../src/index.ts';
import type { RecountInput } from '../../src/index.ts';

const [START, STEP] = [Date.UTC(2026, 0), 30_000];
const at = (round: number): string => formatTimestamp(START + round * STEP);
const VERDICTS: Record<string, Verdict> = { u: 'up', d: 'down', '?': 'unknown' };
const RULE: UptimeRevision = {
  revision: 1,
  check: 'check',
  enabled: true,
  intervalMs: STEP,
  regions: ['*'],
  policy: {
    quorum: 'majority',
    confirmRounds: 2,
    confirmAfterMs: 0,
    recoverRounds: 2,
    partialOpens: false,
  },
  since: at(0),
  deletedAt: null,
  changes: [],
  rule: 'logged',
};

type Key = Partial<RingKey> & { readonly region: string; readonly isVouched?: boolean };
const THREE: Key[] = [{ region: 'ap' }, { region: 'eu' }, { region: 'us' }];
const OFFICE = { region: 'office', operator: PRIVATE_OPERATOR };

function sign(script: string, agents = THREE, lateMs = 0) {
  const keys = agents.map((key, i) => {
    const names = { kid: `${i}`, agent: `agent-${i}`, group: key.region, role: 'agent-vote' };
    return { ...names, revokedAtLogSize: null, isVouched: true, ...key } as Required<Key>;
  });
  const votes = new SignedVotes();
  for (const [n, word] of script.split(' ').entries()) {
    for (const [i, key] of keys.entries()) {
      const outcome = VERDICTS[word.charAt(i).toLowerCase()];
      const round = /[A-Z]/.test(word.charAt(i))
        ? deriveRoundId('shop', 'check', START + n * STEP)
        : makeUuid7(START + n * STEP, new Uint8Array(10));
      const result = {
        v: 1,
        monitor: 'shop',
        check: 'check',
        final: true,
        round,
        outcome,
        startedAt: at(n + lateMs / STEP),
      };
      if (outcome !== undefined) votes.add(result as Result, key, i);
    }
  }
  return { keys, votes };
}

/** `claimed` has the report's verdict for each round. */
function recount(
  script: string,
  claimed: string,
  { agents = THREE, revisions = [RULE], lateMs = 0, stated = {} } = {},
  more: Partial<Pick<RecountInput, 'composite' | 'incidents'>> = {},
) {
  const { keys, votes } = sign(script, agents, lateMs);
  const audited = { fromMs: START, toMs: START + claimed.length * STEP };
  const spans = claimed.split('').map((letter, n) => {
    return { fromMs: START + n * STEP, toMs: START + (n + 1) * STEP, verdict: VERDICTS[letter]! };
  });
  const time = accountTime(audited, [], spans);
  const period = { from: at(0), to: at(claimed.length), time, figure: figureOf(time) };
  const report = { ...period, maintenance: [], history: { revisions, drains: [] }, ...stated };
  const document = { version: 1, issuedAt: at(0), keys } as unknown as KeyRing;
  const found = recountReport({
    report: report as unknown as RecountInput['report'],
    ring: new TrustedKeyRing(document, '', { previous: null, signedBy: 'root' }),
    incidents: [],
    ...more,
    votes,
    audited,
    incomplete: [],
    wasActive: (region) => region === 'office',
  });
  return { ...found, said: found.findings.map(({ level, code }) => `${level} ${code}`) };
}

test.each([
  ['a counted brief failure', 'u-- ddd uuu -u-', 'uduu', []],
  ['one that a restart loses', 'u-- ddd --- -u-', 'uu?u', ['note outage.uncounted']],
  ['an uncounted outage', 'u-- ddd dd- uuu', 'uuuu', ['missing outage.uncounted']],
  ['one that is called not measured', 'u-- ddd dd- uuu', 'u??u', ['missing outage.uncounted']],
  [
    'one with a healthy region asked in between',
    'ddu --u ddu --u',
    'uuuu',
    ['missing outage.uncounted'],
  ],
  [
    'a repeated outage that is not counted',
    'u-- DDD DDD UUU',
    'uu?u',
    ['missing outage.uncounted'],
  ],
  [
    'a counted one without an incident',
    `u--${' DDD'.repeat(12)}`,
    `u${'d'.repeat(12)}`,
    ['note outage.no_incident'],
  ],
  [
    'the same beside a lone live region',
    `u--${' dDD'.repeat(12)}`,
    `u${'d'.repeat(12)}`,
    ['note outage.no_incident'],
  ],
  [
    'one that goes on live for half an hour without one',
    `u-- DDD${' ddd'.repeat(69)}`,
    `u${'d'.repeat(70)}`,
    ['missing outage.no_incident'],
  ],
  ['a lone region that is cut off', 'u-D -uD u-D -uD', 'uuuu', []],
  ['repeated failures beside live rounds', 'uDD uDD uDD', 'uuu', []],
  ['an outvoted failure', 'duu duu duu', 'uuu', []],
  [
    'downtime while the database was away',
    'u-- --- --- --- u--',
    'uuddu',
    ['note time.unmeasured'],
  ],
  [
    'downtime that a quorum signed as up',
    `u-- DDD DDD${' UUU'.repeat(8)}`,
    `u${'d'.repeat(10)}`,
    ['note outage.no_incident', 'missing outage.overcounted'],
  ],
  ['uptime while nobody checked', 'u-- --- --- --- u--', 'uuu?u', ['missing time.unmeasured']],
])('%s', (_name, script, claimed, said) => {
  expect(recount(script, claimed).said).toEqual(said);
});

test('confirmations that were asked ahead may be dropped, for one interval at most', () => {
  const revisions = [{ ...RULE, intervalMs: 3 * STEP }];
  const ahead = { revisions, lateMs: -STEP / 4 };
  const [note, missing] = [['note outage.uncounted'], ['missing outage.uncounted']];
  expect(recount('uu- dd- dd- uu-', 'uuuu', ahead).said).toEqual(note);
  expect(recount('uu- dd- dd- uu-', 'uuuu', { revisions }).said).toEqual(missing);
  expect(recount('uu- dd- dd- dd- dd- uu-', 'uuuuuu', ahead).said).toEqual(missing);
});

test('a private region raises no quorum and is not missed, unless the rule names it', () => {
  const agents = [...THREE, OFFICE];
  expect(recount('ddu ddu', 'uu', { agents }).said).toEqual(['missing outage.uncounted']);
  expect(recount('d d d', '???', { agents }).said).toContain('note failure.unasked');
  const revisions = [{ ...RULE, regions: ['office'] }];
  expect(recount('---u ---d ---u', 'udu', { agents, revisions })).toMatchObject({
    said: [],
    downMs: STEP,
  });
});

test('an agent that is not vouched for measures, but cannot displace the vote of one that is', () => {
  const agents = [{ region: 'eu', isVouched: false }, { region: 'eu' }];
  expect(recount('u- u- -u', 'uuu', { agents })).toMatchObject({ said: [], unvouchedMs: 2 * STEP });
  expect(recount('ud ud', 'uu', { agents }).said).toEqual(['missing outage.uncounted']);
});

test("regions outside a target's network do not outvote the server's own", () => {
  const agents = [{ region: 'local' }, { region: 'eu' }, { region: 'us' }];
  expect(recount('udd udd u--', 'uuu', { agents })).toMatchObject({
    said: [],
    outsideRegions: ['eu', 'us'],
  });
  expect(recount('udd udd uuu', 'uuu', { agents }).said).toEqual(['missing outage.uncounted']);
});

test('a function is a member only where it votes', () => {
  const agents = [{ region: 'eu' }, { region: 'lambda', operator: FUNCTION_OPERATOR }];
  expect(recount('du du d- u-', 'uudu', { agents })).toMatchObject({ said: [], downMs: STEP });
});

test('each round is counted under the rule of its time, and a pause ends a verdict', () => {
  const revisions = [
    RULE,
    { ...RULE, revision: 2, since: at(1), policy: { ...RULE.policy, quorum: 'any' } },
    { ...RULE, revision: 3, since: at(2), enabled: false },
  ];
  expect(recount('duu duu', 'ud??', { revisions })).toMatchObject({ said: [], downMs: STEP });
});

test('a check that ran at another time than its round says proves nothing', () => {
  expect(recount('u u', 'uu', { lateMs: 3_600_000 }).said).toEqual(['missing time.unmeasured']);
});

test("what rests on the coordinator's word stays open", () => {
  expect(recount('u u', 'uu', { agents: [PUSH] }).said).toEqual(['doubt check.heartbeat']);
  expect(recount('u u', 'uu', { revisions: [{ ...RULE, rule: null }] }).said).toEqual([
    'doubt rule.unlogged',
  ]);
});

/** A member's script has a letter for each round, on which all regions agree. By default, the report claims that all was up. */
function recountComposite(
  rule: CompositeRule,
  scripts: Record<string, string>,
  leavesAt = 16,
  claimed = UP,
) {
  const members = Object.entries(scripts).map(([monitor, script]) => ({
    monitor,
    during: [{ fromMs: START, toMs: START + (monitor === 'b' ? leavesAt : 16) * STEP }],
    history: { revisions: [RULE], drains: [] },
    votes: sign(script.replaceAll(/./g, '$&$&$& '), monitor === 'job' ? [PUSH] : THREE).votes,
  }));
  const composite = { rules: new Map([['check', { ...rule, words: '' }]]), members };
  const { said } = recount('', claimed, {}, { composite });
  expect(said).toContain('note rule.composite');
  return said.filter((one) => one !== 'note rule.composite');
}

const [UP, DOWN] = ['u'.repeat(16), `u${'d'.repeat(12)}uuu`];
const HIDDEN = ['missing outage.no_incident'];

test.each([
  ['a lost spare', 'all', { a: DOWN, b: UP }, []],
  ['one member of any', 'any', { a: DOWN, b: UP }, HIDDEN],
  ['half of them', '50%', { a: DOWN, b: UP }, HIDDEN],
  ['both members', 'all', { a: DOWN, b: DOWN }, HIDDEN],
  ['one after the other', 2, { a: 'dddddddduuuuuuuu', b: 'uuuuuuuudddddddd' }, []],
  ['an unconfirmed failure', 'any', { a: 'uduuuuuuuuuuuuuu', b: UP }, []],
  ['a barely confirmed one', 'any', { a: 'udduuuuuuuuuuuuu', b: UP }, ['note outage.no_incident']],
  ['a short outage', 'any', { a: 'udddduuuuuuuuuuu', b: UP }, ['doubt outage.no_incident']],
  [
    'a gap that outlasts its verdict',
    'any',
    { a: 'uu----uuuuuuuuuu', b: UP },
    ['missing time.unmeasured'],
  ],
  ['one that does not', 'any', { a: 'uu---uuuuuuuuuuu', b: UP }, ['note time.unmeasured']],
  ['an unchecked spare', 'all', { a: UP, b: '' }, []],
  ['an unchecked member that matters', 'any', { a: UP, b: '' }, ['missing time.unmeasured']],
  ['one that the server swaps', 'any', { a: UP, other: UP }, ['missing time.unmeasured']],
])('a composite with %s', (_name, downWhen, scripts, said) => {
  expect(recountComposite({ members: ['a', 'b'], downWhen }, scripts)).toEqual(said);
});

test.each([
  ['in a gap', 'uDDDDDUUuuuuuuuu', 'missing'],
  ['that outlasts a gap', 'uUUDDddduuuuuuuu', 'missing'],
  ['soon after one in a gap', 'uDUUudddddduuuuu', 'doubt'],
])("a composite's outage %s needs its downtime", (_name, a, level) => {
  const judge = (claimed: string) =>
    recountComposite({ members: ['a'], downWhen: 'any' }, { a }, 16, claimed).filter(
      (one) => !one.startsWith('note'),
    );
  expect(judge(UP)).toEqual([`${level} outage.uncounted`]);
  expect(judge(a.toLowerCase())).toEqual([]);
});

test('a selector counts a monitor while it matches, and a heartbeat is a doubt only where it matters', () => {
  const all = { members: { groups: ['Web'] }, downWhen: 'all' };
  expect(recountComposite(all, { a: DOWN, b: UP })).toEqual([]);
  expect(recountComposite(all, { a: DOWN, b: UP }, 1)).toEqual(HIDDEN);
  expect(recountComposite(all, { a: UP, job: UP })).toEqual([]);
  expect(recountComposite({ ...all, downWhen: 'any' }, { a: UP, job: UP })).toEqual([
    'doubt check.heartbeat',
  ]);
});

test.each([{ enabled: false }, { check: 'edited' }])(
  'repeated failures do not count after %j',
  (change) => {
    const revisions = [RULE, { ...RULE, revision: 2, since: at(1), ...change }];
    expect(recount(`u--${' DDD'.repeat(8)}`, `u${'?'.repeat(8)}`, { revisions }).downMs).toBe(0);
  },
);

test('an incident that was closed long after a quorum saw its end contradicts the votes', () => {
  const rounds = [
    {
      round: makeUuid7(START, new Uint8Array(10)),
      openedAt: at(0),
      closedAt: at(0),
      verdict: 'down',
    },
  ];
  const open = {
    step: 'open',
    verdict: 'down',
    openedAt: at(0),
    resolvedAt: null,
    rounds,
    policy: RULE.policy,
  };
  const closedAt = (round: number) =>
    ({
      incidents: [[open, { ...open, step: 'amend', rounds: [], resolvedAt: at(round) }]],
    }) as unknown as Pick<RecountInput, 'incidents'>;
  const script = `ddd DDD${' UUU'.repeat(8)}`;
  expect(recount(script, 'dduuuuuuuu', {}, closedAt(2)).said).toEqual([]);
  expect(recount(script, 'ddddddddd?', {}, closedAt(9)).said).toEqual([
    'missing outage.overcounted',
  ]);
});

test('an outage in a gap may lack one check of its downtime, and no more', () => {
  const script = `u--${' DDD'.repeat(12)} uuu`;
  expect(recount(script, `u${'d'.repeat(11)}?u`).said).toEqual(['note outage.uncounted']);
  expect(recount(script, `u${'d'.repeat(10)}??u`).said).toEqual(['missing outage.uncounted']);
});

test.each([
  ['no check ran', '--- --- --- ---', ['note time.unmeasured']],
  ['checks failed', 'ddd ddd ddd ddd', ['missing outage.uncounted']],
])('a part of an incident is listed as unobserved where %s', (_, gap, said) => {
  const { policy } = RULE;
  const opening = { step: 'open', verdict: 'down', openedAt: at(0), resolvedAt: null, rounds: [] };
  const incidents = [[{ ...opening, policy }]] as unknown as RecountInput['incidents'];
  const stated = { unobserved: [{ from: at(2), to: at(6) }] };
  expect(recount(`ddd --- ${gap} ddd`, 'dd????d', { stated }, { incidents }).said).toEqual(said);
});
