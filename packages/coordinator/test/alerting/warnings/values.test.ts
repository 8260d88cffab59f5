/** Which readings of a value are notified, in simulated time. */
import {
  completeMonitor,
  identifySource,
  replaceTimes,
  VALUES_ATTEMPT,
  writeFlawFinding,
  writeValueFinding,
  type MonitorInput,
  type Result,
} from '@trustmonitor/protocol';
import { describe, expect, test } from 'vitest';
import { judgeRound, type Known, type Round } from '../../../src/alerting/warnings/judge.ts';
import { VALUES } from '../../../src/alerting/warnings/kinds/values.ts';
import { newRoundId } from '../../../src/core/rounds/round-id.ts';

const REGIONS = ['ap', 'eu', 'us'];
const [AWAY, OLD_AGENT, MISSING] = ['(away)', '(old agent)', '(missing)'];
/** An agent of 0.10.0 says nothing about a value that is `MISSING`. Later ones say that it is absent. */
const ABSENT = '(absent)';
type Serve = string | ((region: string, atMs: number) => string);

function watch(input: Partial<MonitorInput> = {}) {
  const define = (from: string) =>
    completeMonitor({
      name: 'Shop',
      url: 'https://shop.example/',
      values: from === '' ? {} : { build: { from, changes: 'warn' } },
      ...input,
    });
  let monitor = define('body');
  let known: Known = {};
  let [atMs, turn] = [Date.parse('2026-01-07T12:00:00Z'), 0];
  const report = (region: string, round: string, text: string): object[] => {
    if (text === AWAY) return [];
    const vote = { v: 2, region, round, final: true, attempt: 1, outcome: 'up' };
    if (text === OLD_AGENT) return [vote];
    const source = identifySource(monitor.values?.[0]?.from ?? '');
    const named = { name: 'build', source };
    const finding =
      text === ABSENT
        ? writeFlawFinding({ ...named, why: 'missing', seen: '' })
        : writeValueFinding({
            ...named,
            digest: text,
            text: text.length > 8_000 ? `${text.slice(0, 7_997)}...` : text,
          });
    const findings = text === MISSING ? [] : [finding];
    return [vote, { ...vote, final: false, attempt: VALUES_ATTEMPT, outcome: 'abstain', findings }];
  };
  const restart = (): void => {
    const stored = JSON.stringify(VALUES.stored?.(known.memory as never) ?? null);
    known = { open: known.open ?? [], memory: JSON.parse(stored) ?? undefined };
  };
  return {
    restart,
    edit(from: string) {
      monitor = define(from);
      restart();
    },
    /** Returns the messages. */
    play(seconds: number, serve: Serve): string[] {
      const messages: string[] = [];
      for (const endMs = atMs + seconds * 1_000; atMs < endMs; atMs += monitor.intervalMs) {
        const id = newRoundId(atMs);
        const asked = monitor.mode === 'all' ? REGIONS : [REGIONS[turn++ % 3]!];
        const results = asked.flatMap((region) =>
          report(region, id, typeof serve === 'string' ? serve : serve(region, atMs)),
        ) as Result[];
        const members = REGIONS.map((region) => ({ region, group: region }));
        const round = { id, openedAt: atMs, closedAt: atMs, members };
        const seen = { monitor, state: { incident: null }, round, results } as unknown as Round;
        const { events = [], ...after } = judgeRound(VALUES, seen, known);
        const [was, is] = [known.open?.[0], after.open?.[0]];
        messages.push(
          ...events.map(({ kind, reason }) => (kind === 'change' ? reason : 'volatile')),
        );
        if (was?.subject !== is?.subject) messages.push(is?.reason ?? 'resolved');
        known = after;
      }
      return messages;
    },
  };
}

/** Park and Miller's generator. */
function seeded(seed: number): () => number {
  let state = (seed * 48_271_123) % 2_147_483_647;
  return () => (state = (state * 48_271) % 2_147_483_647) / 2_147_483_647;
}

const SEEDS = Array.from({ length: 25 }, (_, i) => i + 1);

describe.each([
  ['rotate', 30],
  ['all', 30],
  ['all', 5],
  ['rotate', 3_600],
] as const)('in the mode %s, every %d s', (mode, interval) => {
  /** Long enough for anything to be decided. */
  const LONG = Math.max(900, interval * 40);
  const settled = () => {
    const shop = watch({ mode, interval, timeout: '1s' });
    expect(shop.play(LONG, 'A')).toEqual([]);
    return shop;
  };

  test('a change and its rollback are one message each', () => {
    const shop = settled();
    expect(shop.play(interval * 6, 'B')).toEqual(['"A" → "B"']);
    expect(shop.play(LONG, 'A')).toEqual(['"B" → "A"']);
  });

  test('a minute of rolling deployment is one message', () => {
    for (const random of SEEDS.map(seeded)) {
      const shop = settled();
      const rolling = shop.play(60, () => (random() < 0.5 ? 'A' : 'B'));
      expect([...rolling, ...shop.play(LONG, 'B')]).toEqual(['"A" → "B"']);
    }
  });

  test('a restart in any round of a change leaves one message', () => {
    for (let rounds = 0; rounds < 8; rounds += 1) {
      const shop = settled();
      const before = shop.play(interval * rounds, 'B');
      shop.restart();
      expect([...before, ...shop.play(LONG, 'B')]).toEqual(['"A" → "B"']);
    }
  });

  test('a missing value is no change, and hides none', () => {
    const shop = settled();
    expect([...shop.play(LONG, MISSING), ...shop.play(LONG, 'A')]).toEqual([]);
    expect([...shop.play(LONG, MISSING), ...shop.play(LONG, 'B')]).toEqual(['"A" → "B"']);
  });

  test('a text that appears or goes away is a change, also across a restart', () => {
    const shop = watch({ mode, interval, timeout: '1s' });
    expect(shop.play(LONG, ABSENT)).toEqual([]);
    shop.restart();
    expect(shop.play(LONG, 'API v1 ends')).toEqual(['nothing → "API v1 ends"']);
    expect(shop.play(LONG, ABSENT)).toEqual(['"API v1 ends" → nothing']);
  });

  test('a text that is absent from every second response is no change, and hides none', () => {
    const shop = settled();
    const flaky =
      (text: string): Serve =>
      (_region, atMs) =>
        (atMs / 1_000 / interval) % 2 === 0 ? text : ABSENT;
    expect(shop.play(LONG, flaky('A'))).toEqual([]);
    expect(shop.play(LONG, flaky('B'))).toEqual(['"A" → "B"']);
  });

  test('a clock is reported once, also across a restart, and is watched again when it stops', () => {
    const shop = settled();
    const clock: Serve = (_region, atMs) => String(atMs);
    expect(shop.play(LONG, clock)).toEqual(['volatile']);
    shop.restart();
    expect(shop.play(LONG, clock)).toEqual([]);
    expect(shop.play(LONG + 1_800, 'B')).toEqual(['"A" → "B"']);
  });

  test('a poisoned region is one warning, through a restart, its absence and a real change', () => {
    const shop = settled();
    const poisoned = (own: string, others: string) => (region: string) =>
      region === 'ap' ? own : others;
    expect(shop.play(LONG, poisoned('X', 'A'))).toEqual(['ap sees "X"; eu, us see "A"']);
    shop.restart();
    expect(shop.play(LONG, poisoned(AWAY, 'A'))).toEqual([]);
    expect(shop.play(LONG, poisoned('X', 'B'))).toEqual(['"A" → "B"']);
    expect(shop.play(LONG, 'B')).toEqual(['resolved']);
  });

  test('two regions confirm without the third, and one alone does not', () => {
    const shop = settled();
    expect(shop.play(LONG, (region) => (region === 'ap' ? AWAY : 'B'))).toEqual(['"A" → "B"']);
    expect(shop.play(LONG, (region) => (region === 'eu' ? 'X' : AWAY))).toEqual([]);
  });

  test('an edit of from starts afresh', () => {
    const shop = settled();
    shop.edit('text');
    expect(shop.play(LONG, 'B')).toEqual([]);
    shop.edit('');
    expect(shop.play(interval, OLD_AGENT)).toEqual([]);
    shop.edit('text');
    expect([...shop.play(LONG, 'C'), ...shop.play(LONG, 'D')]).toEqual(['"C" → "D"']);
  });
});

test('regions with old agents leave the decision to the others', () => {
  const shop = watch();
  const only = (text: string) => (region: string) => (region === 'eu' ? text : OLD_AGENT);
  expect([...shop.play(900, only('A')), ...shop.play(900, only('B'))]).toEqual(['"A" → "B"']);
});

test('regions that never agreed are told apart', () => {
  expect(watch().play(900, (region) => region)).toEqual([
    'ap sees "ap"; eu sees "eu"; us sees "us"',
  ]);
});

test('a clock that shows minutes falls silent after a few changes', () => {
  const shop = watch({ mode: 'all', interval: '10s' });
  const messages = shop.play(7_200, (_region, atMs) => String(Math.floor(atMs / 60_000)));
  expect(messages.slice(4)).toEqual(['volatile']);
});

test('of a long text, the message has the part that differs', () => {
  const shop = watch();
  const page = (price: number) =>
    `${'before '.repeat(40)}it costs ${price} euros${' after'.repeat(40)}`;
  expect([...shop.play(900, page(10)), ...shop.play(900, page(12))]).toEqual([
    '"…before it costs 10 euros after after…" → "…before it costs 12 euros after after…"',
  ]);
});

const writeTerms = (changes: Readonly<Record<number, string>>, words = 600): string =>
  Array.from({ length: words }, (_, i) => changes[i] ?? `w${i}`).join(' ');

test.each([
  [
    { 0: 'new', 598: 'fee' },
    600,
    '"w0 w1 w2 w3…" → "new w1 w2 w3…"; "…w595 w596 w597 w598 w599" → "…w595 w596 w597 fee w599"',
  ],
  [{ 10: 'a', 20: 'b', 30: 'c', 40: 'd' }, 600, / c w31 w32 w33…"; more differs$/],
  [
    { 10: 'much longer' },
    2_000,
    /^[^;]* much longer [^;]*; only the first 8,000 characters are compared$/,
  ],
  [{ 1_990: 'fee' }, 2_000, /^the difference is after the first 8,000 characters$/],
])(
  'a long text with the changes %j shows each place, or says that there is more',
  (changes, words, expected) => {
    const shop = watch();
    shop.play(900, writeTerms({}, words));
    const [reason, ...others] = shop.play(900, writeTerms(changes, words));
    expect([reason, others]).toEqual([
      typeof expected === 'string' ? expected : expect.stringMatching(expected),
      [],
    ]);
  },
);

test("a time in a value is not converted to the reader's zone, which would drop its seconds", () => {
  const shop = watch();
  shop.play(900, '2026-01-07T12:00:10Z');
  const [reason = ''] = shop.play(900, '{"at":"2026-01-07T12:00:40Z"}');
  expect(replaceTimes(`${reason} at 2026-01-07T12:01:00Z`, () => 'noon')).toBe(
    '"2026-01-07T12:00:10Z" → "{"at":"2026-01-07T12:00:40Z"}" at noon',
  );
});
