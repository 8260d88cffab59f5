/** The warning for a region that alone fails, over rounds of the real engine. */
import { initialState, step } from '@trustmonitor/quorum';
import { pino } from 'pino';
import { expect, test } from 'vitest';
import { buildEngineConfig } from '../../../src/core/rounds/engine-config.ts';
import { WarningEvaluator } from '../../../src/alerting/warnings/evaluator.ts';
import { judgeRound, type Known } from '../../../src/alerting/warnings/judge.ts';
import { REGION } from '../../../src/alerting/warnings/kinds/region.ts';
import { resultOf } from '../../support/rows.ts';
import { T0, monitorOf } from '../../support/scheduled.ts';

const members = ['ap', 'eu', 'us'].map((region) => ({ region, group: region }));
const failure = { class: 'connect_refused', attribution: 'target', detail: 'port 443' } as const;

/** One round every 30 s, each with the region that fails in it, or `all` at different steps. Returns what is open after each. */
function openAfter(failing: readonly string[], limit = '3m'): Known['open'][] {
  const monitor = monitorOf('shop', { mode: 'all', warnings: { region: limit } });
  let state = initialState(1, buildEngineConfig(monitor));
  let known: Known = {};
  return failing.map((failed, i) => {
    const [at, round] = [T0 + i * 30_000, `r${i}`];
    const results = members.map(({ region }) =>
      resultOf({
        region,
        agent: region,
        outcome: 'up',
        failure: null,
        ...([region, 'all'].includes(failed) && { outcome: 'down', failure }),
      }),
    );
    const votes = results.map(({ agent, region, outcome }, place) => ({
      agent,
      region,
      vote: outcome,
      slow: false,
      ...(failed === 'all' && { step: place }),
    }));
    const asked = step(state, { type: 'round.due', at, round, members });
    const decided = step(asked.state, { type: 'votes', at, round, votes });
    state = decided.state;
    const closed = decided.effects.find((effect) => effect.type === 'round.closed');
    known = judgeRound(REGION, { monitor, state, round: closed!.round, results }, known);
    return known.open;
  });
}

const times = (count: number, ...rounds: string[]): string[] =>
  Array.from({ length: count }, () => rounds).flat();

test('it opens after its limit, says what the region sees, and resolves', () => {
  const open = openAfter([...times(9, 'eu'), ...times(2, 'none')]);
  expect(open.map((problems) => problems?.length ?? 0).join('')).toBe('00000001110');
  expect(open[7]).toMatchObject([
    { summary: 'The shop fails from eu', reason: 'eu: the connection was refused (port 443)' },
  ]);
});

test('failures that move between regions do not open it', () => {
  expect(openAfter(times(10, 'eu', 'eu', 'us', 'ap')).flatMap((open) => open ?? [])).toEqual([]);
});

test('it does not claim that other regions reach a page that fails at different steps', () => {
  expect(openAfter(times(9, 'all')).at(-1)).toMatchObject([
    { summary: 'The shop fails from every region that votes, at different steps' },
  ]);
});

test('by default, it opens with the round that confirms the failure', () => {
  const open = openAfter(['none', 'eu', 'eu', 'none', 'none'], 'on');
  expect(open.map((problems) => problems?.length ?? 0).join('')).toBe('00110');
});

test('while requests fail by chance, a region is named only after eight failures in a row', () => {
  const chance = ['us', 'us', 'none', 'ap', 'none', 'us', 'none'];
  const open = openAfter([...chance, ...times(9, 'eu')], 'on').slice(chance.length);
  expect(open.map((problems) => problems?.length ?? 0).join('')).toBe('000000011');
  expect(open.at(-1)).toMatchObject([{ summary: 'The shop fails from eu' }]);
});

test('a warning from memory outlasts the rounds that ask other regions', () => {
  const monitor = monitorOf('shop');
  let state = initialState(1, buildEngineConfig(monitor));
  const problem = { summary: '', reason: '', regions: ['eu'], stage: 2 };
  let known: Known = { open: [problem], isAhead: true };
  const open = ['ap', 'us', 'eu'].map((region, i) => {
    const [at, id] = [T0 + i * 30_000, `r${i}`];
    const votes = members.map((one) => ({ ...one, agent: 'a', vote: 'up' as const, slow: false }));
    const asked = step(state, { type: 'round.due', at, round: id, members });
    const decided = step(asked.state, { type: 'votes', at, round: id, votes });
    const closed = decided.effects.find((effect) => effect.type === 'round.closed');
    const round = { ...closed!.round, votes: votes.filter((one) => one.region === region) };
    state = decided.state;
    known = judgeRound(REGION, { monitor, state, round, results: [] }, known);
    return known.open?.length;
  });
  expect(open).toEqual([1, 1, 0]);
});

test.for([
  { at: T0 - 5_000, writes: 0 },
  { at: T0 + 5_000, writes: 1 },
])('only a later round resolves a warning from memory: $writes writes', async ({ at, writes }) => {
  const definition = monitorOf('shop');
  const votes = members.map((one) => ({ ...one, agent: 'a', vote: 'up' as const, slow: false }));
  const first = initialState(1, buildEngineConfig(definition));
  const asked = step(first, { type: 'round.due', at, round: 'r', members });
  const { state, effects } = step(asked.state, { type: 'votes', at, round: 'r', votes });
  const effect = effects.find(({ type }) => type === 'round.closed');
  const scheduled = { definition, state };
  const warning = { monitor: 'shop', kind: 'region', regions: ['eu'], stage: 2 };
  const written: unknown[] = [];
  const evaluator = new WarningEvaluator({
    scheduler: { get: () => scheduled },
    roster: { addresses: () => [] },
    store: {
      kinds: [REGION],
      load: () => Promise.resolve({ open: [{ ...warning, openedAt: new Date(T0) }], memories: [] }),
      write: (all: unknown[]) => Promise.resolve(void written.push(...all)),
    },
    log: pino({ level: 'silent' }),
  } as never);
  evaluator.observe({ results: [], rounds: [{ scheduled, effect }], regions: [] } as never);
  // The first run loads and judges, and the second writes.
  await evaluator.run();
  await evaluator.run();
  expect(written).toHaveLength(writes);
});
