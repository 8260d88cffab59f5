/** A page is held only while somebody knows: the router before an independent judge. */
// @module-tag scenario
import * as alerting from '@trustmonitor/alerting';
import * as router from '@trustmonitor/alerting/routing';
import { readFileSync } from 'node:fs';
import { expect, test, vi } from 'vitest';
import type { KindOfAlert } from '../../packages/coordinator/src/notifying/alerts/kinds.ts';
import { isLongRun, listSeeds } from '../support/long-run.ts';
import { ROUTES, type Route } from './holds/configure.ts';
import { judge } from './holds/judge.ts';
import { drawBatching, drawSetup, KEPT_SEEDS, playMix } from './holds/mix.ts';
import { MOVES } from './holds/moves.ts';
import { MINUTE } from './holds/people.ts';
import { World } from './holds/world.ts';
import { Rng } from './kernel/rng.ts';

interface Scene {
  readonly moves: readonly string[];
  readonly route: Route;
  /** The second move is made on the target that the first has brought. */
  readonly isChained: boolean;
  /** How many moves come before the shop fails. */
  readonly failsAfter: number;
  readonly gapMs: number;
  readonly facts?: Partial<alerting.AlertFacts>;
}

function play({ moves, route, isChained, failsAfter, gapMs, facts }: Scene): string[] {
  const world = new World(router);
  let id = 'shop';
  world.edit(id, { ...(facts && { facts }), ...(route === 'rings' && { route }) });
  const plays = moves.map((name) => {
    const one = MOVES[name]!(world, id, route);
    if (isChained) id = one.other ?? id;
    return one;
  });
  for (const one of plays.toSpliced(failsAfter, 0, { start: () => world.fail('shop') })) {
    one.start();
    world.wait(gapMs);
  }
  for (const one of [undefined, ...plays]) {
    one?.stop?.();
    world.wait(10 * MINUTE);
  }
  return judge(world.end());
}

const TIMINGS = [0, 1, 2].flatMap((failsAfter) =>
  [20_000, 2 * MINUTE].map((gapMs) => ({ failsAfter, gapMs })),
);

function listScenes(moves: readonly string[], isWhole = isLongRun): Scene[] {
  const rng = new Rng(1, moves.join());
  return ROUTES.flatMap((route) =>
    [false, true].flatMap((isChained) =>
      (isWhole ? TIMINGS : [rng.pick(TIMINGS)]).map((timing) => ({
        moves,
        route,
        isChained,
        ...timing,
      })),
    ),
  );
}

const listBreaches = (scenes: readonly Scene[]): string[] =>
  scenes.flatMap((scene) => play(scene).map((breach) => `${breach} in ${JSON.stringify(scene)}`));

/** The stages that hold something in a night with this move alone. */
function listReached(move: string): string[] {
  const spies = alerting.STAGES.map((stage) => {
    const [field] = Object.entries(stage).find(([, value]) => typeof value === 'function')!;
    return vi.spyOn(stage as unknown as Record<string, (...all: Given[]) => Given | null>, field);
  });
  for (const failsAfter of [0, 1])
    play({ moves: [move], route: 'wakes', isChained: false, failsAfter, gapMs: 20_000 });
  const reached = alerting.STAGES.filter((_, i) => {
    const { calls, results } = spies[i]!.mock;
    return results.some(({ value }, n) => isHold(calls[n]![0]!, value as Given | null));
  });
  for (const spy of spies) spy.mockRestore();
  return reached.map(({ name }) => name);
}

type Given = Partial<Pick<alerting.RoutingConfig, 'spares'> & { why: string; steps: string[] }>;
const isHold = (input: Given, output: Given | null): boolean =>
  output?.why !== undefined ||
  (output?.spares?.size ?? 0) > 0 ||
  (output?.steps?.length ?? 0) < (input.steps?.length ?? 0);

const REACHED = Object.keys(MOVES).map((move) => ({ move, stages: listReached(move) }));
const STAGES = alerting.STAGES.map(({ name }) => ({
  name,
  moves: REACHED.filter(({ stages }) => stages.includes(name)).map(({ move }) => move),
}));
const HOLDING = [...new Set(STAGES.flatMap(({ moves }) => moves))];

test('some move reaches each stage', () => {
  expect(STAGES.filter(({ moves }) => moves.length === 0)).toEqual([]);
});

test('the manual lists the stages in their order', () => {
  const manual = readFileSync(new URL('../../docs/why-paged.md', import.meta.url), 'utf8');
  const listed = [...manual.matchAll(/^\| ([a-z ]+?) +\| `[a-z_]+` /gm)].map(([, name]) => name);
  expect(listed).toEqual(STAGES.map(({ name }) => name));
});

test.for(HOLDING)('%s, followed by each other hold', { timeout: 300_000 }, (first) => {
  expect(listBreaches(HOLDING.flatMap((second) => listScenes([first, second])))).toEqual([]);
});

const KINDS = {
  // An incident is the default, so this is the outage in some regions.
  outage: { kind: 'warning', verdict: null, regionsDown: ['eu', 'us'] },
  warning: { kind: 'warning', verdict: null },
  anomaly: { kind: 'warning', verdict: null, pagesBy: 'any-route' },
  notice: { kind: 'notice', verdict: null, notice: { channels: ['chat'] } },
  blind: { kind: 'notice', verdict: null, notice: { channels: ['chat'] }, covers: ['shop'] },
  burn: { kind: 'slo', verdict: null },
  source: { kind: 'warning', verdict: null, source: 'prometheus' },
} as const satisfies Record<KindOfAlert, Partial<alerting.AlertFacts>>;

test.for(Object.entries(KINDS))('each hold of an alert of the kind %s', ([, facts]) => {
  const scenes = HOLDING.flatMap((move) => listScenes([move, 'acknowledge']));
  expect(listBreaches(scenes.map((scene) => ({ ...scene, facts })))).toEqual([]);
});

const mix = (seed: number, draw = drawBatching): string[] =>
  judge(playMix(seed, new World(router, draw(seed)))).map(
    (breach) => `${breach} with seed ${seed}`,
  );

test('random mixes, with edits and restarts during the outage', { timeout: 900_000 }, () => {
  const seeds = listSeeds(isLongRun ? 3_000 : 100, [222, 362, 91_000_249, 91_001_195, 91_001_259]);
  expect(seeds.flatMap((seed) => mix(seed, drawSetup))).toEqual([]);
});

test('the mixes without rare moves that have found a fault', () => {
  const seeds = [
    995, 1_251, 2_488, 2_634, 2_799, 50_648, 51_089, 52_326, 52_505, 52_756, 87_619_224, 87_619_571,
  ];
  expect([...seeds, ...KEPT_SEEDS].flatMap((seed) => mix(seed))).toEqual([]);
});

test(
  'one fault that takes half a minute to reach 1,000 monitors is one page',
  { timeout: 120_000 },
  () => {
    const world = new World(router);
    const rng = new Rng(1, 'wide');
    // Each is checked every minute, and has passed the check before the one that fails.
    const seenMs = Array.from({ length: 1_000 }, () => rng.below(30_000) + rng.below(MINUTE));
    for (const i of seenMs.keys()) world.edit(`m${i}`, { host: 'ingress', intervalMs: MINUTE });
    for (let tick = 0; tick < 18; tick++) {
      for (const [i, ms] of seenMs.entries())
        if (Math.floor(ms / 5_000) === tick) world.fail(`m${i}`);
      world.wait(5_000);
    }
    const heard = world.end().moments.flatMap(({ messages }) => messages);
    const texts = heard.filter(({ inbox, isSummary }) => inbox === 'ada-text' && !isSummary);
    expect(texts.map(({ says }) => says)).toEqual(['down', 'up']);
    const events = heard.filter(({ inbox, isSummary }) => inbox === 'pager' && !isSummary);
    expect(events.map(({ says }) => says)).toEqual(['down', 'up']);
  },
);

test.each([
  [['dependency']],
  [['dependency', 'lost agents']],
  [['symptom']],
  [['neighbour', 'acknowledge']],
  [['composite', 'acknowledge', 'maintenance']],
])('the chain %j wakes somebody, and nobody twice', (moves) => {
  expect(listBreaches(listScenes(moves, true))).toEqual([]);
});

test('the pairs that failed in the long run', () => {
  const chained = [
    ['neighbour', 'dependency'],
    ['dependency', 'neighbour'],
  ].flatMap((moves) => listScenes(moves, true));
  const regional = listScenes(['neighbour', 'acknowledge'], true).map((scene) => ({
    ...scene,
    facts: KINDS.outage,
  }));
  expect(listBreaches([...chained, ...regional].filter(({ route }) => route === 'rings'))).toEqual(
    [],
  );
});

test('a later outage of a dependency does not postpone an escalation, however it flaps', () => {
  const scene = { route: 'wakes', isChained: true, failsAfter: 0, gapMs: 2 * MINUTE } as const;
  expect(play({ ...scene, moves: ['dependency', 'flap'] })).toEqual([]);
});

test.for([
  ['a spare’s warning is grouped as the root route says', 1_532],
  ['a move ends an acknowledgement that is routed in the same step', 2_676],
  ['a page that waits is not sent to the person who has handed over', 21],
  ['a recovery does not pass the opening that it stands for', 302],
  ['a recovery does not rely on a page that is taken back', 605],
  ['the quiet hours of a composite hold no step of its members', 667],
  ['an outage whose page is held explains no symptom', 742],
  ['an acknowledged episode that gets worse rings the pager', 1_143],
  ['an acknowledged episode pages nobody when its flapping and its silence have ended', 87_618_525],
  ['the author of an acknowledgement is not told who has it', 87_619_074],
  ['a pager hears of an acknowledgement after an outage that lasted', 87_620_310],
  ['a person who has answered for all members knows of their composite', 87_621_304],
] as const)('%s', ([, seed]) => {
  expect(mix(seed)).toEqual([]);
});

test.for([
  ['a covered composite that flaps takes the later steps of its members', 91_002_801],
  ['a composite that fails again takes no acknowledgement that is about to end', 91_001_000],
  ['a member takes no acknowledgement that its composite has only inherited', 91_002_225],
  ['the first page of a covered episode repeats no later step', 91_001_039],
  ['an outage that passes within quiet hours has no recovery', 91_002_768],
  ['a pager hears once of an acknowledgement that withdraws its page', 91_002_823],
  ['a dependent pages for a dependency that wakes nobody, beside its neighbour', 91_002_220],
  ['two outages that were texted apart are called apart', 91_002_528],
  ['a member that outlasts its fault rings a pager that was added meanwhile', 91_002_861],
  ['each monitor whose flapping was paged has its own recovery', 91_002_537],
  ['a step of a member’s route keeps its quiet hours at the composite', 91_002_687],
  ['a page that passes to a member of another route does not wait again', 92_001_088],
  ['a member that was answered for itself does not ring a pager that was held', 92_000_690],
  ['nor does one that was answered through its flapping', 92_000_998],
  ['a person who takes over gets the call that was planned for their later step', 92_000_936],
  ['after a handover in a silence, the second step is paged once', 92_001_090],
  ['a recovery does not pass its opening, which waits under an earlier route', 93_001_139],
  ['a dependency that was down for an instant holds a page', 92_001_314],
  ['an outage that joins a flapping one goes on from its step', 92_001_384],
  ['an alert of several is held by the dependency of its only unsilenced monitor', 92_001_410],
] as const)('%s', ([, seed]) => {
  expect(mix(seed, drawSetup)).toEqual([]);
});
