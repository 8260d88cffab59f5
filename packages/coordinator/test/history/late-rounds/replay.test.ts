/**
 * A script has a word for each round, 30 s apart, with a letter for each region: up, down, or `-` for silence. Capitals
 * are late rounds, and `.` is no round. A timeline has a letter for each of them, and `.` where it is left alone.
 */
import type { Verdict } from '@trustmonitor/protocol';
import { decideRound, replay as verify, type CountedVote } from '@trustmonitor/quorum';
import { expect, test } from 'vitest';
import { newRoundId } from '../../../src/core/rounds/round-id.ts';
import type { Gap, GapRound, KnownIncident } from '../../../src/history/late-rounds/gap.ts';
import { keepsFailures, setUpdatesAside } from '../../../src/history/late-rounds/later-updates.ts';
import { flatten } from '../../../src/history/late-rounds/layers.ts';
import { Replay } from '../../../src/history/late-rounds/replay.ts';
import { listSpans } from '../../../src/history/late-rounds/spans.ts';
import { MEMBERS, scheduledMonitor, T0 } from '../../support/scheduled.ts';

const STEP = 30_000;
const rule = { ...scheduledMonitor('shop', { interval: '30s' }), sinceMs: 0 };
const at = (round: number): number => T0 + round * STEP;

function toRound(word: string, n: number): GapRound[] {
  if (word === '.') return [];
  const votes = MEMBERS.flatMap(({ region }, i): CountedVote[] =>
    word[i] === '-'
      ? []
      : [{ region, agent: region, slow: false, vote: /u/i.test(word[i]!) ? 'up' : 'down' }],
  );
  const verdict =
    word === 'u--' ? 'up' : (decideRound(MEMBERS, votes, 2, { final: true }) as Verdict);
  const stored = word === word.toLowerCase() && { stored: { verdict, required: 2 } };
  return [
    {
      id: newRoundId(at(n)),
      rule,
      members: MEMBERS,
      votes,
      openedAtMs: at(n),
      closedAtMs: at(n) + 50,
      ...stored,
    },
  ];
}

function incident(
  opened: number,
  resolved: number | null = null,
  kind: KnownIncident['kind'] = 'down',
  isClosed = false,
): Partial<Gap> {
  const [openedAtMs, resolvedAtMs] = [
    at(opened) + 50,
    resolved === null ? null : at(resolved) + 50,
  ];
  const times = {
    openedAtMs,
    beganAtMs: openedAtMs,
    resolvedAtMs,
    settledMs: openedAtMs,
    endedAtMs: resolved === null || isClosed ? resolvedAtMs : at(resolved - 1),
  };
  return {
    incidents: [
      {
        id: newRoundId(at(opened)),
        kind,
        verdict: resolved === null || isClosed ? kind : 'up',
        standing: kind,
        failures: [{ atMs: openedAtMs, standing: kind }],
        unsigned: null,
        regionsDown: ['us'],
        ...times,
      },
    ],
  };
}

function run(script: string, more: Partial<Gap> = {}) {
  const rounds = script.split(' ').flatMap(toRound);
  const lastMs = rounds.findLast(({ stored }) => !stored)!.openedAtMs;
  const frontierMs = rounds.findLast(({ stored }) => stored)!.closedAtMs;
  const live = rounds.flatMap(({ stored, openedAtMs: fromMs }) =>
    stored ? [[{ state: stored.verdict, fromMs, toMs: fromMs + 2 * STEP }]] : [],
  );
  const read: Gap = {
    fromMs: T0,
    rounds,
    lastMs,
    frontierMs,
    incidents: [],
    timeline: flatten([[{ state: 'unwatched', fromMs: T0, toMs: frontierMs }], ...live]),
    pauses: [],
    reach: {},
    ...more,
  };
  const gap = setUpdatesAside(read) ?? read;
  const replay = new Replay(gap);
  Array.from(replay.run());
  const spans = listSpans(gap, replay);
  const stateAt = (ms: number) =>
    spans.find(({ fromMs, toMs }) => fromMs <= ms && ms < toMs)?.state;
  const timeline = script
    .split(' ')
    .map((_, n) => stateAt(at(n + 0.5))?.replace(/^un/, '?')[0] ?? '.')
    .join('');
  return { gap, replay, timeline, isPending: replay.isPending(rounds.at(-1)!.closedAtMs) };
}

test.each<[string, string, Partial<Gap>, string, (string | null)[]]>([
  ['a healthy target', 'u-- UUU UU- u--', {}, '.uu.', []],
  ['an outage within the gap', 'u-- DDD DD- UUU UUU u--', {}, '.dduu.', ['resolved']],
  ['one failed check', 'u-- UUU DDD UUU u--', {}, '.udu.', []],
  ['one good check in an outage', 'u-- DDD DDD UUU DDD UUU UUU u--', {}, '.dddduu.', ['resolved']],
  ['a lone region', 'u-- D-- D-- D-- u--', {}, '.....', []],
  ['a missing vote that could make an outage', 'u-- DU- DU- u--', {}, '....', []],
  ['an outvoted region', 'u-- DUU DUU u--', {}, '.pp.', []],
  ['an outage that ends with the gap', 'u-- DDD DDD uuu uuu', {}, '.dd..', ['resolved']],
  ['one that goes on', 'u-- UUU DDD DDD ddd ddd', incident(5), '.uddd.', ['continued']],
  ['one whose agents stop', 'u-- DDD DDD . . . . uuu uuu', {}, '.ddd.....', ['unfinished']],
  ['one whose end no quorum sees', 'u-- DDD DDD u-- u-- u-- u--', {}, '.dd....', ['unfinished']],
  [
    'one that is paused',
    'u-- DDD DDD . uuu uuu',
    { pauses: [{ fromMs: at(3), toMs: at(4) }] },
    '.dd...',
    ['unfinished'],
  ],
  ['an earlier one that ends within', 'ddd DDD UUU UUU uuu', incident(0), '.duuu', ['resolved']],
  ['the same with a hole after it', 'ddd UUU UUU . . uuu', incident(0), '.uuu?u', ['resolved']],
  ['the same with a relapse', 'ddd UUU UUU DDD DDD ddd', incident(0), '.uuddd', ['resolved', null]],
  ['an earlier one that lasts', 'ddd DDD UUU DDD ddd', incident(0), '.ddd.', [null]],
  ['the same with a hole in it', 'ddd . . . DDD UUU DDD ddd', incident(0), '....ddd.', [null]],
  ['a new one with a hole in it', 'u-- DDD DDD . . DDD UUU UUU u--', {}, '.ddd.duu.', ['resolved']],
  [
    'one whose end is signed too late',
    'ddd UUU UUU uuu uuu',
    incident(0, 4),
    '.uuu.',
    ['resolved'],
  ],
  ['one whose end is signed rightly', 'ddd DDD DDD uuu uuu', incident(0, 4), '.dd..', ['kept']],
  [
    'one that was closed by hand',
    'ddd DDD UUU UUU UUU UUU u--',
    incident(0, 4, 'down', true),
    '.duuuu.',
    ['resolved'],
  ],
  [
    'the same just after its end',
    'ddd DDD UUU UUU u--',
    incident(0, 2, 'down', true),
    '.duu.',
    ['resolved'],
  ],
  [
    'the same before its end',
    'ddd DDD DDD DDD DDD UUU UUU u--',
    incident(0, 2, 'down', true),
    '.dddduu.',
    ['kept', 'resolved'],
  ],
  [
    'one that ends just after the gap',
    'u-- DDD DDD ddd ddd uuu uuu',
    incident(4),
    '.ddd.uu',
    ['continued', 'resolved'],
  ],
  [
    'the same, closed by hand while its recovery was held',
    'u-- DDD DDD ddd ddd uuu uuu uuu',
    incident(4, 7, 'down', true),
    '.ddd.uu.',
    ['continued', 'resolved'],
  ],
  [
    'one whose only late failure the opening confirms',
    'u-- UUU DDD ddd',
    incident(3),
    '.ud.',
    ['continued'],
  ],
  [
    'a partial one without its witness',
    'uud UU- UU- uud',
    incident(0, null, 'partial'),
    '....',
    [null],
  ],
  ['live failures alone', 'u-- UUU ddd ddd uuu uuu', {}, '.u....', []],
])('%s', (_name, script, more, expected, ends) => {
  const { replay, timeline, isPending } = run(script, more);
  expect([timeline, replay.episodes.map(({ end }) => end), isPending]).toEqual([
    expected,
    ends,
    false,
  ]);
  for (const { step, verdict, rounds } of replay.episodes.flatMap(({ steps }) =>
    steps.map(({ effect }) => effect),
  )) {
    const claim = {
      policy: rule.definition.policy,
      members: MEMBERS,
      step,
      verdict,
      rounds: rounds.map((one) => ({ ...one, round: one.id })),
    };
    expect(verify({ ...claim, standing: step === 'open' ? null : 'down' }).reason).toBeNull();
  }
});

test.each<[string, string, Partial<Gap>]>([
  ['the first live round', 'u-- UUU UUU', {}],
  ['the live incident', 'u-- DDD DDD ddd', {}],
  ['a recovery to be confirmed', 'u-- DDD DDD uuu', {}],
  ['that of an earlier incident', 'ddd DDD DDD uuu', incident(0)],
  ['the live update of a partial outage', 'uud DDD DDD ddd', incident(0, null, 'partial')],
])('it waits for %s', (_name, script, more) => {
  expect(run(script, more).isPending).toBe(true);
});

test.each([
  ['the next outage', 'uud UUU UUU DDD DDD ddd ddd', ['resolved', null], true],
  ['the same outage, which has ended', 'uud UUD UUD DDD DDD ddd ddd uuu uuu', ['resolved'], true],
  ['the same outage, which goes on', 'uud UUD UUD DDD DDD ddd ddd', [null], true],
  ['the same outage, which got worse only then', 'uud UUD UUD UUD UUD ddd ddd', [null], false],
  [
    'one that is better again, unlike its incident',
    'uud UUD UUD DDD DDD ddd ddd uud uud',
    [null],
    false,
  ],
  [
    'one that breaks off',
    'uud UUU UUU DDD DDD ddd ddd . . . . uuu',
    ['resolved', 'unfinished'],
    false,
  ],
])('an update that was signed after the gap belongs to %s', (_name, script, ends, isSetAside) => {
  const [partial] = incident(0, null, 'partial').incidents!;
  const update = { atMs: at(6) + 50, standing: 'down' } as const;
  const failures = [...partial!.failures, update];
  const incidents = [
    {
      ...partial!,
      kind: 'down',
      verdict: 'down',
      failures,
      settledMs: update.atMs,
      standing: 'down',
    },
  ] as const;
  const { gap, replay } = run(script, { incidents });
  expect(replay.episodes.map(({ end }) => end)).toEqual(ends);
  expect(keepsFailures(gap, replay)).toBe(isSetAside);
});

test('a partial outage that was a full one for a part of the gap has both updates', () => {
  const { replay, timeline, isPending } = run(
    'uud UUD DDD DDD UUD UUD uud',
    incident(0, null, 'partial'),
  );
  const verdicts = replay.worsening?.steps.map(({ effect }) => effect.verdict);
  expect([timeline, verdicts, isPending]).toEqual(['.pddpp.', ['down', 'partial'], false]);
});
