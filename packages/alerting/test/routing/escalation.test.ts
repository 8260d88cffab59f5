/** The steps of an escalation: whom they page, repeats, low severities, and escalating by hand. */
import { completeRouting, type RoutingInput } from '@trustmonitor/protocol';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import type { Callee, ChannelFacts, Severity } from '../../src/index.ts';
import { Bench, HOUR, MINUTE, T0 } from './bench.ts';

/** Each person's channels, with their delays in minutes. */
const PEOPLE: Record<string, Record<string, number>> = {
  ada: { ada: 0, 'ada-call': 2 },
  ben: { ben: 0 },
  cy: { cy: 0 },
};
const [ADA, BEN, CY] = ['person:ada@x.test', 'person:ben@x.test', 'person:cy@x.test'] as const;
const ALL = 'people:all';

const calleeOf = (...names: string[]): Callee => ({
  onCall: names.map((name) => ({
    sees: null,
    channels: Object.entries(PEOPLE[name]!).map(([channel, m]) => ({
      channel,
      afterMs: m * MINUTE,
    })),
  })),
  fallback: [],
  members: [],
});

function staff(bench: Bench, now: string, next: string): void {
  const callees = new Map([
    ...Object.keys(PEOPLE).map((name) => [`person:${name}@x.test`, calleeOf(name)] as const),
    [ALL, calleeOf(...Object.keys(PEOPLE))],
    ['rotation:r', calleeOf(now)],
    ['rotation:r/next', calleeOf(next)],
  ]);
  bench.set({ version: now + next, callees });
  bench.wait(0);
}

function benchOf(input: RoutingInput): Bench {
  const personal = Object.values(PEOPLE).flatMap((one) => Object.keys(one));
  const channels = new Map<string, ChannelFacts>([
    ['chat', { maxItems: 9 }],
    ...personal.map((id): [string, ChannelFacts] => [
      id,
      { maxItems: 9, isPersonal: true, isPaging: id.endsWith('call') },
    ]),
  ]);
  const bench = new Bench({ channels, tree: completeRouting({ groupInterval: 0, ...input }) });
  staff(bench, 'ada', 'ben');
  return bench;
}

/** The messages of these steps by the end of a day, as `channel@minute`. */
function pagesOf(bench: Bench, steps = ['opened', 'escalated']): string[] {
  bench.wait(24 * HOUR);
  return bench.delivered
    .filter(({ step }) => steps.includes(step))
    .toSorted((a, b) => a.atMs - b.atMs || a.channel.localeCompare(b.channel))
    .map(({ channel, atMs }) => `${channel}@${(atMs - T0) / MINUTE}`);
}

const step = (minutes: number, ...notify: string[]) => ({ after: `${minutes}m`, notify });
const CHAIN = { notify: [ADA], escalate: [step(10, BEN), step(30, CY)] };
const inbound = (severity: Severity) =>
  ({
    kind: 'warning',
    source: 'infra',
    verdict: null,
    severity,
    ...(['warning', 'info'].includes(severity) && { pagesBy: 'warning-route' as const }),
  }) as const;

describe('in every escalation,', () => {
  const names = fc.uniqueArray(fc.constantFrom('chat', ADA, BEN, CY, ALL, 'rotation:r'), {
    minLength: 1,
    maxLength: 3,
  });
  const plans = fc.record({
    first: names,
    later: fc.array(fc.record({ minutes: fc.integer({ min: 1, max: 40 }), names }), {
      maxLength: 4,
    }),
    repeat: fc.record({ times: fc.nat(3), minutes: fc.integer({ min: 1, max: 15 }) }),
  });
  type Plan = typeof plans extends fc.Arbitrary<infer T> ? T : never;
  const ruleOf = ({ first, later, repeat }: Plan) => ({
    notify: first,
    escalate: later.map((one) => step(one.minutes, ...one.names)),
    repeat: { times: repeat.times, after: `${repeat.minutes}m` },
  });
  const channelsOf = (name: string): [string, number][] => {
    if (name === 'chat') return [['chat', 0]];
    const who = name === ALL ? Object.keys(PEOPLE) : [/:(\w+)@/.exec(name)?.[1] ?? 'ada'];
    return who.flatMap((one) => Object.entries(PEOPLE[one]!));
  };
  function expected({ first, later, repeat }: Plan): string[] {
    const steps = [{ minutes: 0, names: first }, ...later];
    const pass = Math.max(...steps.map(({ minutes }) => minutes)) + repeat.minutes;
    const pages = new Set<string>();
    for (let i = 0; i <= repeat.times; i++)
      for (const one of steps)
        for (const [channel, delay] of one.names.flatMap(channelsOf))
          pages.add(`${channel}@${i * pass + one.minutes + delay}`);
    return [...pages].toSorted();
  }

  test("an unacknowledged critical alert reaches each step's people at that step's time", async () => {
    // Neither reminders nor unrelated changes of the settings move, add or drop a page.
    const changes = fc.array(fc.integer({ min: 0, max: 30 }), { maxLength: 5 });
    await fc.assert(
      fc.property(plans, changes, fc.boolean(), (plan, waits, reminds) => {
        const bench = benchOf({ ...ruleOf(plan), ...(reminds && { remindEvery: '47m' }) });
        bench.open('x');
        for (const [i, minutes] of waits.entries()) {
          bench.wait(minutes * MINUTE);
          bench.set({ version: `edit ${i}` });
        }
        expect(pagesOf(bench).toSorted()).toEqual(expected(plan));
      }),
      { numRuns: 150 },
    );
  });

  test('an acknowledgement stops every later page', async () => {
    await fc.assert(
      fc.property(plans, fc.nat(90), (plan, minute) => {
        const bench = benchOf(ruleOf(plan));
        bench.open('x');
        bench.wait(minute * MINUTE);
        bench.emit(['acknowledged', 'x']);
        const before = expected(plan).filter((page) => Number(page.split('@')[1]) <= minute);
        expect(pagesOf(bench).toSorted()).toEqual(before);
      }),
      { numRuns: 100 },
    );
  });

  test('nothing below error reaches a second step, unless a route asks for it', async () => {
    const low = fc.constantFrom<Severity>('warning', 'info');
    await fc.assert(
      fc.property(plans, low, (plan, severity) => {
        const inherits = { severity: [severity], groupBy: ['severity'] };
        for (const input of [ruleOf(plan), { ...ruleOf(plan), routes: [inherits] }]) {
          const bench = benchOf(input);
          bench.open('x', inbound(severity));
          const named = plan.first.flatMap(channelsOf).map(([channel]) => `${channel}@0`);
          const allowed = ['chat@0', ...(severity === 'info' ? [] : named)];
          const pages = pagesOf(bench);
          expect(pages).not.toEqual([]);
          expect(allowed).toEqual(expect.arrayContaining(pages));
        }
        const asked = benchOf({ routes: [{ severity: [severity], ...ruleOf(plan) }] });
        asked.open('x', inbound(severity));
        expect(pagesOf(asked).toSorted()).toEqual(expected(plan));
      }),
      { numRuns: 100 },
    );
  });
});

test('reminders go on between the steps that name a person', () => {
  const bench = benchOf({ notify: [BEN], escalate: [step(25, BEN)], remindEvery: '10m' });
  bench.open('x');
  expect(pagesOf(bench, ['reminder', 'escalated']).slice(0, 4).join()).toBe(
    'ben@10,ben@20,ben@25,ben@35',
  );
});

test('the steps wait for the end of a silence', () => {
  const bench = benchOf({ notify: [BEN], repeat: { times: 3 } });
  const span = { fromMs: T0 + MINUTE, untilMs: T0 + 25 * MINUTE };
  bench.set({ silences: [{ id: 's', match: { monitors: ['x'] }, reason: '', ...span }] });
  bench.open('x');
  expect(pagesOf(bench).join()).toBe('ben@0,ben@25,ben@35,ben@45');
});

test('the steps follow an alert that a silence held from its start', () => {
  const bench = benchOf({ notify: [BEN], escalate: [step(10, CY)] });
  const span = { fromMs: T0, untilMs: T0 + HOUR };
  bench.set({ silences: [{ id: 's', match: { monitors: ['x'] }, reason: '', ...span }] });
  bench.open('x');
  expect(pagesOf(bench).join()).toBe('ben@60,cy@70');
});

test('an expired acknowledgement starts all steps and repeats again', () => {
  const bench = benchOf({ notify: [BEN], escalate: [step(5, CY)], repeat: { times: 1 } });
  bench.open('x');
  bench.emit(['acknowledged', 'x']);
  bench.set({ ackEndsMs: new Map([['x', T0 + HOUR]]) });
  bench.wait(0);
  expect(pagesOf(bench).join()).toBe('ben@0,ben@60,cy@65,ben@75,cy@80');
});

test('a handover does not put off the steps that are ahead', () => {
  const escalate = [step(10, 'rotation:r/next'), step(20, 'chat')];
  const bench = benchOf({ notify: ['rotation:r'], escalate });
  staff(bench, 'cy', 'ada');
  bench.open('x');
  bench.wait(4 * MINUTE);
  staff(bench, 'ben', 'cy');
  expect(pagesOf(bench).join()).toBe('cy@0,ben@4,cy@10,chat@20');
  const other = benchOf({ notify: ['rotation:r'], escalate });
  other.open('x');
  other.wait(MINUTE);
  staff(other, 'ben', 'cy');
  expect(pagesOf(other).join()).toBe('ada@0,ben@1,cy@10,chat@20');
});

test('an alert that 0.6.0 stored is paged by the steps that are ahead, and by no earlier one', () => {
  const bench = benchOf({ notify: [BEN] });
  bench.open('x');
  bench.wait(15 * MINUTE);
  // That release kept only the first step of a channel.
  expect(Object.keys(bench.state.alerts.get('x')!.receivers[0]!)).not.toContain('pages');
  const escalate = [step(10, BEN), step(20, BEN)];
  bench.set({ version: 'new', tree: completeRouting({ notify: [BEN], escalate }) });
  bench.wait(0);
  expect(pagesOf(bench).join()).toBe('ben@0,ben@20');
});

describe('an alert below error', () => {
  test("takes only the first of a monitor's own steps", () => {
    const alerts = [10, 20].map((minutes, i) => ({
      notify: [BEN, CY][i]!,
      afterMs: minutes * MINUTE,
      remindEveryMs: null,
      onResolve: true,
    }));
    const bench = benchOf({});
    bench.open('x', { kind: 'slo', severity: 'warning', alerts });
    expect(pagesOf(bench)).toEqual(['ben@10']);
  });

  test('escalates if its source pages for every severity', () => {
    const bench = benchOf(CHAIN);
    bench.open('x', { kind: 'warning', source: 'infra', severity: 'info' });
    expect(pagesOf(bench).join()).toBe('ada@0,ada-call@2,ben@10,cy@30');
  });

  test('starts its escalation when it first becomes critical, and pauses it while it is not', () => {
    const bench = benchOf({ ...CHAIN, escalate: [step(10, BEN), step(20, BEN), step(30, CY)] });
    bench.open('x', inbound('warning'));
    for (const [minutes, severity] of [
      [60, 'critical'],
      [15, 'warning'],
      [10, 'critical'],
    ] as const) {
      bench.wait(minutes * MINUTE);
      bench.emit(['updated', 'x', inbound(severity)]);
    }
    expect(pagesOf(bench).join()).toBe('ada@0,ada-call@62,ben@70,cy@90');
  });
});

describe('escalating by hand', () => {
  test('pages the next step now, spares the later channels, and keeps the distance of later steps', () => {
    const bench = benchOf({ ...CHAIN, repeat: { times: 1 } });
    bench.open('x');
    bench.wait(MINUTE);
    expect(bench.escalate('x')).toMatchObject({ outcome: 'escalated', channels: ['ben'] });
    bench.set({ version: 'edit' });
    expect(pagesOf(bench).join()).toBe('ada@0,ben@1,cy@21,ada@31,ada-call@33,ben@41,cy@61');
  });

  test('goes one step each time, also to the same person, and ends at the last', () => {
    const bench = benchOf({ notify: [BEN], escalate: [step(10, BEN), step(20, CY)] });
    bench.open('x');
    const outcomes = [1, 2, 3].map(() => bench.escalate('x').outcome);
    expect(outcomes).toEqual(['escalated', 'escalated', 'last_step']);
    expect(pagesOf(bench).join()).toBe('ben@0,ben@0,cy@0');
  });

  test('ends an acknowledgement, and goes on from where that stopped it', () => {
    const bench = benchOf(CHAIN);
    bench.open('x');
    bench.emit(['acknowledged', 'x']);
    bench.wait(HOUR);
    bench.escalate('x');
    expect(pagesOf(bench).join()).toBe('ada@0,ben@60,cy@80');
  });

  test('ends an acknowledgement that the router has not seen yet', () => {
    const bench = benchOf(CHAIN);
    bench.open('x');
    bench.escalate('x', { news: 2 });
    bench.emit(['acknowledged', 'x']);
    expect(pagesOf(bench).join()).toBe('ada@0,ben@0,cy@20');
  });

  test('passes over nobody for the answer to an earlier step', () => {
    const bench = benchOf(CHAIN);
    bench.open('x');
    const outcomes = [1, 2].map(() => bench.escalate('x', { channel: 'ada-call' }).outcome);
    expect(outcomes).toEqual(['escalated', 'already_escalated']);
  });
});
