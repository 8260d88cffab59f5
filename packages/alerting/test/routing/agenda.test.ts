/** A coordinator's `Router` looks only at the alerts that are due, and sends what a turn over all would. */
import { describe, expect, test } from 'vitest';
import type { AlertChange, AlertFacts, RoutingConfig, Subject } from '../../src/index.ts';
import { finish, NO_ALERTS, route, Router } from '../../src/routing/index.ts';
import { HOUR, MINUTE, SECOND, T0 } from './bench.ts';
import { later, monitorOf, QUIET, SAME, start } from './transcript.ts';

const OUTAGE = {
  kind: 'incident',
  severity: 'critical',
  verdict: 'down',
  settleMs: 65_000,
} as const;

class Night {
  config: RoutingConfig;
  readonly #router: Router;
  #state = NO_ALERTS;
  #atMs = T0;
  #events = 0;

  constructor(config: Partial<RoutingConfig> = {}, restMs = Infinity) {
    this.config = { ...start().config, unknown: new Set(), ...config };
    this.#router = new Router(restMs);
  }

  emit(step: AlertChange['step'], key: string, more: Partial<AlertFacts> = {}): string[] {
    const facts = {
      ...OUTAGE,
      key,
      monitor: monitorOf(key),
      regionsDown: [],
      dependsOn: [],
      alerts: null,
      ...more,
    };
    return this.#turn([{ id: (this.#events += 1), step, facts }]);
  }

  /** Sweeps every five seconds, and returns what was sent. */
  wait(ms: number): string[] {
    return Array.from({ length: ms / (5 * SECOND) }, () => {
      this.#atMs += 5 * SECOND;
      return this.#turn([]);
    }).flat();
  }

  set(changes: Partial<RoutingConfig>): void {
    this.config = { ...this.config, ...changes };
  }

  /** The monitors whose alerts the next turn takes. For those, maintenance is asked more than once. */
  listTaken(): string[] {
    const asked: string[] = [];
    const mutesOf = ({ id }: { id: string }) => (asked.push(id), []);
    finish(
      this.#router.turn(this.#state, { atMs: this.#atMs, news: [] }, { ...this.config, mutesOf }),
    );
    return [...new Set(asked.filter((id, i) => asked.indexOf(id) < i))];
  }

  #turn(news: AlertChange[]): string[] {
    const input = [this.#state, { atMs: this.#atMs, news }, this.config] as const;
    const routed = finish(this.#router.turn(...input));
    expect(routed).toEqual(route(...input));
    this.#state = routed.state;
    return routed.sends.flatMap(({ channel, items }) =>
      items.map(({ step, alert }) => `${channel} ${step} ${alert}`),
    );
  }
}

const treeOf = (more: object) => ({ tree: { groupIntervalMs: 0, notify: ['sms'], ...more } });
const subjectOf = (id: string, more: Partial<Subject>) => ({
  subjects: new Map<string, Subject>([
    [
      id,
      {
        revision: '2',
        life: 'watched',
        monitor: monitorOf(id),
        dependsOn: [],
        settleMs: null,
        alerts: null,
        ...more,
      },
    ],
  ]),
});

test('a turn takes what has changed, with its peers and dependents, and nothing else', () => {
  const night = new Night();
  for (const key of ['a', 'b']) night.emit('opened', key, SAME);
  for (const key of ['db', 'other']) night.emit('opened', key);
  night.emit('opened', 'shop', { dependsOn: ['db'] });
  night.wait(2 * MINUTE);
  expect(night.listTaken()).toEqual([]);
  night.emit('acknowledged', 'a');
  expect(night.listTaken()).toEqual(['a', 'b']);
  night.wait(MINUTE);
  night.emit('updated', 'db');
  expect(night.listTaken()).toEqual(['db', 'shop']);
});

test('no alert rests for longer than its limit', () => {
  const night = new Night({}, 0);
  night.emit('opened', 'a');
  night.wait(MINUTE);
  expect(night.listTaken()).toEqual(['a']);
});

describe('an alert that rests wakes', () => {
  test('for its timer', () => {
    const night = new Night(treeOf(later('boss', 120)));
    night.emit('opened', 'a');
    expect(night.wait(2 * MINUTE)).toEqual(['boss escalated a']);
  });

  const silence = {
    id: 's',
    match: { monitors: ['a'] },
    fromMs: T0,
    untilMs: T0 + HOUR,
    reason: '',
  };
  const mute = { kind: 'maintenance', by: 'm', untilMs: T0 + HOUR, why: '' } as const;
  const own = [{ notify: 'sms', afterMs: 0, remindEveryMs: null, onResolve: true }];
  test.for<[string, Partial<RoutingConfig>, Partial<RoutingConfig>]>([
    ['a silence is deleted', { silences: [silence] }, { silences: [] }],
    ['maintenance ends early', { mutesOf: () => [mute] }, { mutesOf: () => [] }],
    [
      'a region is back',
      { regionsOut: new Map([['eu', 'it is drained']]) },
      { regionsOut: new Map() },
    ],
    ['the tree changes', treeOf({ notify: [] }), { ...treeOf({}), version: '2' }],
    [
      'its monitor changes',
      subjectOf('a', { revision: '1', alerts: [] }),
      subjectOf('a', { alerts: own }),
    ],
  ])('when %s', ([, before, after]) => {
    const night = new Night(before);
    night.emit('opened', 'a', { verdict: 'partial', regionsDown: ['eu'] });
    expect(night.wait(MINUTE)).toEqual([]);
    night.set(after);
    expect(night.wait(5 * SECOND)).toEqual(['sms opened a']);
  });

  test('when its acknowledgement is taken back', () => {
    const night = new Night();
    night.emit('opened', 'a');
    night.emit('acknowledged', 'a');
    night.wait(MINUTE);
    night.set({ ackEndsMs: new Map([['a', T0 + MINUTE]]) });
    expect(night.wait(5 * SECOND)).toEqual(['sms escalated a']);
  });

  test.for<[string, (night: Night) => unknown]>([
    ['recovers', (night) => night.emit('resolved', 'db', { verdict: 'up' })],
    ['is paused', (night) => night.set(subjectOf('db', { revision: '1', life: 'paused' }))],
    ['is unknown', (night) => night.set({ unknown: new Set(['db']) })],
    ['reaches nobody', (night) => night.set({ failingChannels: ['boss'] })],
  ])('when its dependency %s', ([, change]) => {
    const alerts = [{ ...own[0]!, notify: 'boss' }];
    const night = new Night(subjectOf('db', { revision: '1', alerts }));
    night.emit('opened', 'db');
    night.emit('opened', 'shop', { dependsOn: ['db'] });
    expect(night.wait(2 * MINUTE)).toEqual([]);
    change(night);
    expect(night.wait(2 * MINUTE)).toContain('sms opened shop');
  });

  test('when the quiet hours end that held its group’s summary', () => {
    const night = new Night(
      treeOf({ notify: ['chat'], quietHours: { ...QUIET.quietHours, from: '12:01', to: '12:05' } }),
    );
    night.emit('opened', 'a', SAME);
    night.wait(30 * SECOND);
    night.emit('opened', 'b', SAME);
    expect(night.wait(4 * MINUTE)).toEqual([]);
    expect(night.wait(MINUTE)).toEqual(['chat updated a']);
  });

  test('when a recheck no longer shows a recovery', () => {
    const answer = { checkedAtMs: T0, failing: [], isRecovering: true } as const;
    const night = new Night({
      ...treeOf(later('boss', 60)),
      answers: new Map([['recheck a', answer]]),
    });
    night.emit('opened', 'a', { settleMs: 10 * MINUTE });
    expect(night.wait(2 * MINUTE)).toEqual([]);
    night.set({ answers: new Map() });
    expect(night.wait(5 * SECOND)).toEqual(['boss escalated a']);
  });
});

test('a storm is routed in slices', () => {
  const news = Array.from({ length: 1_000 }, (_, id): AlertChange => {
    const facts = {
      ...OUTAGE,
      key: `m${id}`,
      monitor: monitorOf(`m${id}`),
      regionsDown: [],
      dependsOn: [],
      alerts: null,
    };
    return { id, step: 'opened', facts };
  });
  const slices: Set<string>[] = [new Set()];
  const mutesOf = ({ id }: { id: string }) => (slices.at(-1)!.add(id), []);
  const turn = new Router().turn(NO_ALERTS, { atMs: T0, news }, { ...start().config, mutesOf });
  while (!turn.next().done) slices.push(new Set());
  expect(Math.max(...slices.map(({ size }) => size))).toBe(20);
});
