/** Invariants over all sequences of incidents, silences, acknowledgements and delays. */
import { completeRouting } from '@trustmonitor/protocol';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { isFiring } from '../../src/routing/index.ts';
import type { Silence } from '../../src/index.ts';
import { Bench, HOUR, MINUTE, SECOND, T0, type Delivered } from './bench.ts';

const MONITORS = ['db', 'api', 'web'] as const;

type Action =
  | { readonly do: 'wait'; readonly ms: number }
  | { readonly do: 'turn' | 'update' | 'ack'; readonly monitor: (typeof MONITORS)[number] }
  | { readonly do: 'silence' | 'out'; readonly monitor: (typeof MONITORS)[number] };

const monitor = fc.constantFrom(...MONITORS);
const action: fc.Arbitrary<Action> = fc.oneof(
  { weight: 4, arbitrary: fc.record({ do: fc.constant('turn' as const), monitor }) },
  { weight: 1, arbitrary: fc.record({ do: fc.constantFrom('update', 'ack'), monitor }) },
  { weight: 1, arbitrary: fc.record({ do: fc.constantFrom('silence', 'out'), monitor }) },
  {
    weight: 3,
    arbitrary: fc.record({
      do: fc.constant('wait' as const),
      ms: fc.oneof(fc.integer({ min: 0, max: 2 * MINUTE }), fc.integer({ min: 0, max: 2 * HOUR })),
    }),
  },
);

const trees = fc.constantFrom(
  completeRouting({ groupInterval: 0 }),
  completeRouting({}),
  completeRouting({
    remindEvery: '10m',
    escalate: [{ after: '20m', notify: ['team'] }],
    notify: ['ops'],
    groupInterval: 0,
  }),
  completeRouting({
    quietHours: { from: '12:30', to: '15:00', timezone: 'UTC', minSeverity: 'critical' },
    groupInterval: '1m',
  }),
  completeRouting({
    notify: ['ops'],
    quietHours: { from: '12:15', to: '14:00', timezone: 'UTC' },
    escalate: [{ after: '20m', notify: ['team'] }],
    remindEvery: '30m',
    groupInterval: 0,
  }),
);

/** Runs the actions. As in the database, a monitor has one incident at a time. */
class Story {
  readonly bench: Bench;
  readonly opened: string[] = [];
  readonly #open = new Map<string, string>();
  #silences: readonly Silence[] = [];

  constructor(tree: ReturnType<typeof completeRouting>) {
    this.bench = new Bench({ tree });
  }

  live(actions: readonly Action[]): void {
    for (const one of actions) this.#do(one);
  }

  /** Ends all holds and all incidents. */
  end(): void {
    this.#free();
    for (const name of MONITORS) if (this.#open.has(name)) this.#do({ do: 'turn', monitor: name });
    this.bench.wait(30 * HOUR);
  }

  /** Ends all holds, and leaves incidents open. */
  calm(): void {
    this.#free();
    this.bench.wait(30 * HOUR);
  }

  /** The router is called when that changes. */
  #free(): void {
    this.bench.set({ silences: [], regionsOut: new Map() });
    this.bench.wait(0);
  }

  get open(): string[] {
    return [...this.#open.values()];
  }

  #do(one: Action): void {
    const { bench } = this;
    if (one.do === 'wait') {
      bench.wait(one.ms);
      return;
    }
    const key = this.#open.get(one.monitor);
    const facts = {
      dependsOn: one.monitor === 'api' ? ['db'] : [],
      ...(one.monitor === 'web'
        ? { verdict: 'partial' as const, severity: 'error' as const, regionsDown: ['eu'] }
        : {}),
    };
    if (one.do === 'silence') {
      const match = { monitors: [one.monitor] };
      const untilMs = bench.atMs + 30 * MINUTE;
      const more = { id: 's', match, fromMs: bench.atMs, untilMs, reason: 'x' };
      this.#silences = [...this.#silences, more];
      bench.set({ silences: this.#silences });
    } else if (one.do === 'out') {
      const isOut = bench.config.regionsOut.size > 0;
      bench.set({ regionsOut: new Map(isOut ? [] : [['eu', 'x']]) });
    } else if (one.do === 'turn' && key === undefined) {
      const opened = `${one.monitor}#${this.opened.length}`;
      this.opened.push(opened);
      this.#open.set(one.monitor, opened);
      bench.open(opened, facts);
    } else if (key !== undefined) {
      if (one.do === 'turn') {
        this.#open.delete(one.monitor);
        bench.resolve(key, facts);
      } else bench.emit([one.do === 'ack' ? 'acknowledged' : 'updated', key, facts]);
    }
  }
}

const runs = { numRuns: 300 };
const stories = [trees, fc.array(action, { maxLength: 40 })] as const;

function simulate(tree: ReturnType<typeof completeRouting>, actions: readonly Action[]): Story {
  const story = new Story(tree);
  story.live(actions);
  return story;
}

function byReceiver(delivered: readonly Delivered[]): Delivered[][] {
  const receivers = new Map<string, Delivered[]>();
  for (const one of delivered) {
    const name = `${one.channel} ${one.alert}`;
    receivers.set(name, [...(receivers.get(name) ?? []), one]);
  }
  return [...receivers.values()];
}

const isFirst = ({ step }: Delivered): boolean => step === 'opened' || step === 'escalated';

describe('in every sequence,', () => {
  test('a channel gets the alert first and the recovery last, each once', async () => {
    await fc.assert(
      fc.property(...stories, (tree, actions) => {
        const story = simulate(tree, actions);
        story.end();
        for (const track of byReceiver(story.bench.delivered)) {
          const isIncident = !track[0]!.alert.startsWith('flapping/');
          if (!isIncident) continue;
          expect(track.map(isFirst).indexOf(true)).toBe(0);
          // The end of a silence repeats the step whose turn it was.
          const isSilenced = actions.some((action) => action.do === 'silence');
          if (!isSilenced) expect(track.filter(isFirst)).toHaveLength(1);
          expect(track.slice(1).filter(({ step }) => step === 'opened')).toEqual([]);
          expect(track.filter(({ step }) => step === 'resolved')).toEqual([track.at(-1)]);
          const steps = track.filter(({ step }) => step !== 'reminder' && step !== 'escalated');
          expect(new Set(steps.map(({ step, news }) => `${step} ${news}`)).size).toBe(steps.length);
        }
        expect(story.bench.state.alerts.size).toBe(0);
      }),
      runs,
    );
  });

  test('an open incident is notified, or held with a visible reason', async () => {
    await fc.assert(
      fc.property(...stories, (tree, actions) => {
        const { bench, open } = simulate(tree, actions);
        const pending = [...bench.state.groups.values()].flatMap((group) => group.pending);
        for (const key of open) {
          const { receivers } = bench.state.alerts.get(key)!;
          expect(receivers.length).toBeGreaterThan(0);
          for (const { channel, state, hold } of receivers) {
            const isNotified = bench.delivered.some(
              (delivered) =>
                delivered.channel === channel && delivered.alert === key && isFirst(delivered),
            );
            const isPending = pending.some((item) => item.alert === key);
            if (state.status === 'pending') expect(hold).not.toBeNull();
            else expect(isNotified || isPending).toBe(true);
          }
        }
      }),
      runs,
    );
  });

  test('an incident that stays open is notified once nothing holds it, unless it is acknowledged', async () => {
    await fc.assert(
      fc.property(...stories, (tree, actions) => {
        const story = simulate(tree, actions);
        story.calm();
        for (const key of story.open) {
          const alert = story.bench.state.alerts.get(key)!;
          if (alert.acknowledged !== null) continue;
          const isDependent =
            key.startsWith('api') && story.open.some((one) => one.startsWith('db'));
          if (!isDependent) expect(alert.receivers.every(isFiring)).toBe(true);
        }
      }),
      runs,
    );
  });

  /** One channel's notifications for a monitor that opens or resolves an incident after each gap. */
  const heardBy = (gaps: readonly number[]) => {
    const bench = new Bench({
      channels: new Map([['ops', { maxItems: 9 }]]),
    });
    for (const [i, gap] of gaps.entries()) {
      const key = `m#${Math.floor(i / 2)}`;
      if (i % 2 === 0) bench.open(key);
      else bench.resolve(key);
      bench.wait(gap);
    }
    return bench;
  };
  const gap = fc.oneof(
    fc.integer({ min: SECOND, max: 12 * MINUTE }),
    fc.integer({ min: SECOND, max: 70 * MINUTE }),
  );

  // Two episodes fit into an hour. Each has two outages and their recoveries, and the beginning, an update and the end of its flapping.
  test('outages under 90 s notify at most fourteen times an hour', async () => {
    const brief = fc.tuple(fc.integer({ min: SECOND, max: 90 * SECOND - 1 }), gap);
    const episode = [SECOND, SECOND, 30 * MINUTE].map((upMs): [number, number] => [SECOND, upMs]);
    await fc.assert(
      fc.property(fc.array(brief, { maxLength: 30 }), (outages) => {
        const bench = heardBy(outages.flat());
        bench.wait(10 * HOUR);
        const { delivered } = bench;
        for (const { atMs: since } of delivered) {
          const withinHour = delivered.filter(({ atMs }) => atMs >= since && atMs < since + HOUR);
          expect(withinHour.length).toBeLessThanOrEqual(14);
        }
        const notices = delivered.filter(({ alert }) => alert === 'flapping/m');
        expect(notices.map(({ step }) => `${step};`).join('')).toMatch(
          /^(opened;(updated;)?resolved;)*$/,
        );
      }),
      { numRuns: 150, examples: [[[...episode, ...episode, ...episode]]] },
    );
  });

  test('the last message is true two minutes after the last change', async () => {
    const quick = fc.oneof(fc.integer({ min: SECOND, max: 3 * MINUTE }), gap);
    await fc.assert(
      fc.property(fc.array(quick, { maxLength: 20 }), (gaps) => {
        const { verdict, step } = heardBy([...gaps, 2 * MINUTE]).delivered.at(-1)!;
        expect(verdict ?? (step === 'resolved' ? 'up' : 'down')).toBe(
          gaps.length % 2 === 0 ? 'down' : 'up',
        );
      }),
      runs,
    );
  });

  test('every outage of five minutes is notified by then, and its recovery at once', async () => {
    await fc.assert(
      fc.property(fc.array(fc.tuple(gap, gap), { maxLength: 30 }), (outages) => {
        const { delivered } = heardBy(outages.flat());
        let openedAtMs = T0;
        for (const [i, [downMs, upMs]] of outages.entries()) {
          const [opened, resolved] = delivered.filter(({ alert }) => alert === `m#${i}`);
          if (i < 2) expect(opened?.atMs).toBe(openedAtMs);
          if (downMs > 5 * MINUTE) {
            expect(opened?.atMs).toBeLessThanOrEqual(openedAtMs + 5 * MINUTE);
            expect(resolved).toMatchObject({ step: 'resolved', atMs: openedAtMs + downMs });
          }
          openedAtMs += downMs + upMs;
        }
      }),
      { numRuns: 150 },
    );
  });

  test('the order of simultaneous events of different monitors does not matter', async () => {
    await fc.assert(
      fc.property(fc.shuffledSubarray([0, 1, 2, 3, 4, 5, 6, 7], { minLength: 8 }), (order) => {
        const bench = new Bench();
        bench.emit(...order.map((i) => ['opened', `m${i}`] as const));
        bench.emit(...order.toReversed().map((i) => ['resolved', `m${i}`] as const));
        for (const track of byReceiver(bench.delivered)) {
          expect(track.map(({ step }) => step)).toEqual(['opened', 'resolved']);
        }
        expect(byReceiver(bench.delivered)).toHaveLength(16);
      }),
      { numRuns: 30 },
    );
  });
});
