/** Borrowed places: when they are asked, what they can hold back, and that every incident still replays. */
import type { DecisionPolicy, Member, Vote } from '@trustmonitor/protocol';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { initialState, nextWake, replay, step } from '../src/index.ts';
import type { Effect, EngineEvent, MonitorState } from '../src/index.ts';

const HOME = { region: 'home', group: 'home' };
const LAMBDA = { region: 'lambda', group: 'aws' };
const WORKER = { region: 'worker', group: 'cloudflare' };
const POLICY = {
  quorum: 'majority',
  confirmRounds: 2,
  confirmAfterMs: 0,
  recoverRounds: 2,
  partialOpens: false,
};

/** What each place would say in one round. */
interface Weather {
  readonly own: Vote;
  readonly functions?: readonly Vote[];
  readonly relays?: readonly Vote[];
  readonly isOwnLink?: boolean;
  readonly isSilent?: boolean;
  readonly relayGroup?: string;
}

class OneMachine {
  state: MonitorState;
  readonly effects: Effect[] = [];
  members: readonly Member[] = [HOME];
  #now = 0;
  readonly #borrowed;

  constructor(functions: number, relays: boolean, policy: DecisionPolicy = POLICY) {
    this.#borrowed = { members: [LAMBDA, WORKER].slice(0, functions), relays, waitMs: 2_000 };
    this.state = initialState(1, { policy, mode: 'rotate', jobMs: 500, settleMs: 0, lingerMs: 0 });
    this.rounds(1, { own: 'up' });
  }

  of<T extends Effect['type']>(type: T) {
    return this.effects.filter(
      (effect): effect is Extract<Effect, { type: T }> => effect.type === type,
    );
  }

  /** Ten seconds apart. */
  rounds(count: number, weather: Weather): this {
    for (let i = 0; i < count; i += 1) this.#round(weather);
    return this;
  }

  #round({
    own,
    functions = [],
    relays = [],
    isOwnLink = false,
    isSilent,
    relayGroup,
  }: Weather): void {
    const at = (this.#now += 10_000);
    const round = `round-${at}`;
    const { members } = this;
    const cast = (region: string, vote: Vote) =>
      this.#feed({ type: 'vote', at, round, agent: region, region, vote, slow: false });
    this.#feed({ type: 'round.due', at, round, members, borrowed: this.#borrowed });
    for (const { region } of members) cast(region, own);
    const borrowing = this.state.round?.borrowing;
    if (borrowing !== undefined && isSilent !== true) {
      for (const [i, { region }] of [LAMBDA, WORKER].entries())
        cast(region, functions[i] ?? 'abstain');
      const relayed = (borrowing.relays ? relays : []).map((vote, i) => {
        const place = { region: `globalping-${i}`, group: relayGroup ?? `as${i}` };
        return { ...place, vote, relay: 'globalping', measurement: 'm', detail: '' };
      });
      this.#feed({ type: 'opinion', at, round, relayed, why: 'because', isOwnLink });
    }
    const wake = nextWake(this.state);
    if (wake !== null) this.#feed({ type: 'time', at: wake });
  }

  #feed(event: EngineEvent): void {
    const { state, effects } = step(this.state, event);
    this.state = state;
    this.effects.push(...effects);
  }
}

const DOWN: Weather = { own: 'down', relays: ['down', 'down'], functions: ['down', 'down'] };
const UP: Weather = { own: 'up', relays: ['up', 'up'], functions: ['up', 'up'] };
const OWN_FAULT: Weather = { ...UP, own: 'down' };
const outcomes = (machine: OneMachine) =>
  machine
    .of('incident')
    .map(({ step: name, rounds }) => `${name} ${rounds.at(-1)?.second?.outcome}`);

test('a relay is asked once for an outage and once for its end, however long it lasts', () => {
  const machine = new OneMachine(0, true).rounds(50, UP).rounds(1, DOWN).rounds(20, UP);
  expect(machine.of('borrow')).toEqual([]);
  machine.rounds(500, DOWN).rounds(50, UP);
  expect(machine.of('borrow').map(({ own }) => own)).toEqual(['down', 'up']);
  expect(outcomes(machine)).toEqual(['open confirmed', 'resolve confirmed']);
});

test('functions are members of every round that a record lists, and of no other', () => {
  const machine = new OneMachine(2, false).rounds(100, DOWN).rounds(100, UP);
  expect(machine.of('borrow')).toHaveLength(4);
  const listed = machine.of('incident').flatMap(({ rounds }) => rounds);
  expect(
    listed.map(({ members, required, votes }) => [members.length, required, votes.length]),
  ).toEqual(Array.from({ length: 4 }, () => [3, 2, 3]));
});

test.each([
  [0, true],
  [1, false],
  [2, true],
])(
  'with %i functions and relays %s, a failure that only the own region sees opens nothing',
  (functions, relays) => {
    const machine = new OneMachine(functions, relays, { ...POLICY, partialOpens: true }).rounds(
      360,
      OWN_FAULT,
    );
    expect(machine.of('incident')).toEqual([]);
    expect(machine.state).toMatchObject({ verdict: 'partial', standing: 'up' });
    expect(machine.of('borrow').length).toBeLessThanOrEqual(19);
    // A real outage behind it is found at the next look, four minutes later at most.
    machine.rounds(26, DOWN);
    expect(outcomes(machine)).toEqual(['open confirmed']);
  },
);

test('an opinion stands for five minutes while nobody can be asked again', () => {
  const machine = new OneMachine(0, true).rounds(2, OWN_FAULT).rounds(27, { own: 'down' });
  expect(machine.of('incident')).toEqual([]);
  expect(outcomes(machine.rounds(5, { own: 'down' }))).toEqual(['open unconfirmed']);
});

test.each<Weather>([
  { own: 'down' },
  { own: 'down', isSilent: true },
  { ...DOWN, functions: [], relayGroup: 'home' },
])('a failure that nobody can confirm opens as unconfirmed: %o', (weather) => {
  expect(outcomes(new OneMachine(1, true).rounds(2, weather))).toEqual(['open unconfirmed']);
});

test('a function that answers every other time cannot keep an incident from opening', () => {
  const machine = new OneMachine(1, false);
  for (let i = 0; i < 2; i += 1) machine.rounds(1, DOWN).rounds(1, { own: 'down' });
  expect(outcomes(machine)).toEqual(['open unconfirmed']);
});

test('a cut link opens nothing, also not with the last failure before it is back', () => {
  const machine = new OneMachine(0, true).rounds(500, { own: 'down', isOwnLink: true });
  expect(machine.state.verdict).toBe('unknown');
  machine.rounds(1, { own: 'down' }).rounds(1, UP);
  expect(machine.of('incident')).toEqual([]);
  expect(machine.of('monitoring.unknown')).toEqual([]);
  expect(machine.state).toMatchObject({ verdict: 'up', overruled: undefined });
});

test('one sign that the link works is enough for the incident to open', () => {
  const silence: Weather = { own: 'down', isOwnLink: true };
  const machine = new OneMachine(0, true).rounds(5, silence).rounds(1, { own: 'down' });
  expect(outcomes(machine.rounds(1, silence))).toEqual(['open unconfirmed']);
});

test('places that still see a failure hold a recovery back for five minutes', () => {
  const machine = new OneMachine(1, true).rounds(2, DOWN).rounds(29, { ...DOWN, own: 'up' });
  expect(machine.state.verdict).toBe('down');
  machine.rounds(4, { ...DOWN, own: 'up' });
  expect(outcomes(machine)).toEqual(['open confirmed', 'resolve unconfirmed']);
  expect(machine.state.overruled).toBeUndefined();
});

test('a function that agrees only now and then holds a recovery back for five minutes too', () => {
  const machine = new OneMachine(1, false).rounds(2, DOWN);
  const agreesNext = () => machine.of('borrow').length % 2 === 1;
  for (let i = 0; i < 34; i += 1) machine.rounds(1, agreesNext() ? UP : { ...DOWN, own: 'up' });
  expect(outcomes(machine)).toEqual(['open confirmed', 'resolve unconfirmed']);
});

test('a function has no veto over three groups that see an outage', () => {
  const machine = new OneMachine(1, true).rounds(6, { ...DOWN, functions: ['up'] });
  expect(outcomes(machine)).toEqual(['open confirmed']);
  expect(machine.of('incident')[0]?.rounds.map(({ members }) => members)).toEqual([[HOME], [HOME]]);
});

test('with `partial: incident`, a failure of several own groups is not held back', () => {
  const machine = new OneMachine(0, true, { ...POLICY, partialOpens: true });
  machine.members = [HOME, { region: 'office', group: 'office' }];
  expect(machine.rounds(2, OWN_FAULT).of('incident')).toMatchObject([{ step: 'open' }]);
});

test('whatever the borrowed places say, each step follows from signed votes, and from the own region', async () => {
  const vote = fc.constantFrom<Vote>('up', 'down', 'down', 'abstain');
  const two = fc.array(vote, { minLength: 2, maxLength: 2 });
  const rare = fc.constantFrom(false, false, false, true);
  const weather = fc.record({
    own: vote,
    functions: two,
    relays: two,
    isOwnLink: rare,
    isSilent: rare,
  });
  const policy = fc.record({
    quorum: fc.constantFrom('majority', 'all', 'any', '1', '60%'),
    confirmRounds: fc.integer({ min: 1, max: 3 }),
    confirmAfterMs: fc.constantFrom(0, 5_000, 25_000),
    recoverRounds: fc.integer({ min: 1, max: 3 }),
    partialOpens: fc.boolean(),
  });
  const spells = fc.array(fc.tuple(fc.integer({ min: 1, max: 8 }), weather), {
    minLength: 4,
    maxLength: 20,
  });
  let steps = 0;
  await fc.assert(
    fc.property(
      fc.nat({ max: 2 }),
      fc.boolean(),
      policy,
      spells,
      (functions, relays, rule, all) => {
        const machine = new OneMachine(functions, relays, rule);
        for (const [count, one] of all) machine.rounds(count, one);
        let standing: 'down' | null = null;
        for (const { step: name, verdict, rounds } of machine.of('incident')) {
          const listed = rounds.map((closed) => ({ ...closed, round: closed.id }));
          const claim = {
            policy: rule,
            members: rounds.at(-1)!.members,
            rounds: listed,
            step: name,
            verdict,
          };
          expect(replay({ ...claim, standing }).reason).toBeNull();
          for (const { votes } of rounds)
            expect(votes).toContainEqual(
              expect.objectContaining({ region: 'home', vote: verdict }),
            );
          standing = name === 'resolve' ? null : 'down';
          steps += 1;
        }
      },
    ),
    { numRuns: 200 },
  );
  expect(steps).toBeGreaterThan(80);
});
