/**
 * Scenarios that read as transcripts. Each action is followed by all the messages that it causes, by time and then by
 * alphabet. An action without any must send nothing.
 */
import { expect } from 'vitest';
import type { ChannelFacts, RoutingConfig, Subject } from '../../src/index.ts';
import { mergeInto, reportReceivers, splitOff, type AlertState } from '../../src/routing/index.ts';
import { Bench, HOUR, SECOND } from './bench.ts';

type Action = (bench: Bench) => unknown;
type Line = Action | string;
export type Scenario = [rule: string, ...lines: Line[]];
export type Facts = NonNullable<Parameters<Bench['open']>[1]>;

const PHONE = { perGroup: 'page', isPhone: true, isPaging: true } as const;
const CHANNELS: Record<string, Partial<ChannelFacts>> = {
  sms: { ...PHONE, owner: 'ada' },
  call: { ...PHONE, owner: 'ada', isCall: true },
  boss: { ...PHONE, owner: 'bo' },
  pd: { isPaging: true },
  hook: { isProgram: true },
  chat: { perGroup: 'summary' },
  dm: { perGroup: 'page', isPersonal: true, owner: 'ada' },
  pay: { perGroup: 'summary', teams: [{ monitors: ['pay*'] }] },
};

export const SAME = { signs: [{ reason: 'address', place: '192.0.2.7', failure: '502' }] } as const;
export const ON_DB = { dependsOn: ['db'] };
export const PARTIAL = { verdict: 'partial', severity: 'error' } as const;
export const REGIONAL = { kind: 'warning', verdict: null } as const;
export const WARNING = { ...REGIONAL, severity: 'warning', regionsDown: [] } as const;
/** The first hour of a scenario. */
export const QUIET = { quietHours: { from: '12:00', to: '13:00', timezone: 'UTC' } };

/** Everything goes to `sms`, a monitor needs 65 s to recover, and `db` has passed its check. The key `a#2` is an alert of `a`. */
export function start(...actions: Action[]): Bench {
  const bench = new Bench({
    tree: { groupIntervalMs: 0, notify: ['sms'] },
    channels: new Map(
      Object.entries(CHANNELS).map(([id, one]) => [id, { maxItems: 100, receiver: id, ...one }]),
    ),
    answers: new Map([['db', { checkedAtMs: Infinity, failing: [] }]]),
  });
  given(...actions)(bench);
  return bench;
}

/** Returns the actions with the messages that were really sent. */
export function play(lines: readonly Line[]): Line[] {
  const bench = start();
  return lines
    .filter((line) => typeof line !== 'string')
    .flatMap((act) => {
      const [fromMs, count] = [bench.atMs, bench.delivered.length];
      act(bench);
      const sent = bench.delivered
        .slice(count)
        .map(({ atMs, channel, step, alert }) => ({
          ms: atMs - fromMs,
          text: `${channel} ${step} ${alert}`,
        }))
        .toSorted((a, b) => a.ms - b.ms || (a.text < b.text ? -1 : 1));
      return [
        act,
        ...sent.map(({ ms, text }) => (ms === 0 ? text : `${text} after ${ms / SECOND} s`)),
      ];
    });
}

/** Actions whose messages do not matter. */
export const given =
  (...actions: Action[]): Action =>
  (bench) => {
    const { length } = bench.delivered;
    for (const act of actions) act(bench);
    bench.delivered.length = length;
  };

export const read = ({ state, ended }: Bench, key: string): AlertState =>
  state.alerts.get(key) ?? ended.findLast(({ facts }) => facts.key === key)!;

const emit =
  (step: 'updated' | 'acknowledged' | 'resolved', keys: string, facts: Facts): Action =>
  (bench) =>
    bench.emit(
      ...keys
        .split(' ')
        .map((key) => [step, key, { ...(read(bench, key).facts as Facts), ...facts }] as const),
    );

/** Here and below, `keys` are separated by spaces, and their events arrive together. */
export const open =
  (keys: string, ...facts: Facts[]): Action =>
  (bench) =>
    bench.emit(
      ...keys
        .split(' ')
        .map((key) => ['opened', key, Object.assign({}, ...facts) as Facts] as const),
    );
export const update = (keys: string, facts: Facts = {}) => emit('updated', keys, facts);
export const resolve = (keys: string, facts: Facts = {}) =>
  emit('resolved', keys, { verdict: 'up', ...facts });
export const ack = (keys: string, by = 'ada') =>
  emit('acknowledged', keys, { ack: { by, isForGroup: false } });
export const ackGroup = (keys: string, by = 'ada') =>
  emit('acknowledged', keys, { ack: { by, isForGroup: true } });
/** As the store records it for outages that Ada was not told of. */
export const inherit = (keys: string, by = 'ada') =>
  emit('acknowledged', keys, { ack: { by, isForGroup: true, isInherited: true } });
export const wait =
  (seconds = 3_600): Action =>
  (bench) =>
    bench.wait(seconds * SECOND);
/** Time passes, and the router's next step is that of the next action. */
export const jump =
  (seconds: number): Action =>
  (bench) =>
    (bench.atMs += seconds * SECOND);
export const escalate =
  (key: string): Action =>
  (bench) =>
    bench.escalate(key);

const edit =
  (change: (bench: Bench) => Partial<RoutingConfig>): Action =>
  (bench) => {
    bench.set(change(bench));
    bench.wait(0);
  };
export const set = (changes: Partial<RoutingConfig>) =>
  edit(({ config }) => ({ version: `${config.version}+`, ...changes }));
export const notify = (names: string, tree: RoutingConfig['tree'] = {}) =>
  set({ tree: { groupIntervalMs: 0, notify: names.split(' '), ...tree } });
export const unknown = (...ids: string[]) => edit(() => ({ unknown: new Set(ids) }));
export const unack = (key: string) => edit(({ atMs }) => ({ ackEndsMs: new Map([[key, atMs]]) }));
/** For an hour. */
export const silence = (...monitors: string[]) =>
  edit(({ atMs }) => ({
    silences: [{ id: 's', match: { monitors }, fromMs: atMs, untilMs: atMs + HOUR, reason: '' }],
  }));
export const monitorOf = (id: string, ...teams: string[]) => ({
  id,
  group: null,
  labels: {},
  teams,
});
export const configure = (id: string, settings: Partial<Subject> = {}) =>
  edit(({ config }) => ({
    subjects: new Map(config.subjects).set(id, {
      revision: JSON.stringify(settings),
      life: 'watched',
      monitor: monitorOf(id),
      dependsOn: [],
      settleMs: null,
      alerts: null,
      ...settings,
    }),
  }));

/** A monitor's own routes. */
export const to = (names: string, seconds = 0) => ({
  alerts: names.split(' ').map((name) => ({
    notify: name,
    afterMs: seconds * SECOND,
    remindEveryMs: null,
    onResolve: true,
  })),
});
export const later = (name: string, seconds: number) => ({
  escalate: [{ afterMs: seconds * SECOND, notify: [name] }],
});

export const store =
  (change: (bench: Bench) => AlertState[]): Action =>
  (bench) => {
    const changed = change(bench).map((one) => [one.facts.key, one] as const);
    bench.state = { ...bench.state, alerts: new Map([...bench.state.alerts, ...changed]) };
    bench.wait(0);
  };
/** As when alerts are not carried over from memory. */
export const forget =
  (keys: string): Action =>
  (bench) => {
    const kept = [...bench.state.alerts].filter(([key]) => !keys.split(' ').includes(key));
    bench.state = { ...bench.state, alerts: new Map(kept) };
    bench.wait(0);
  };
export const merge = (keys: string, group = 'merged') =>
  store((bench) =>
    mergeInto(
      group,
      keys.split(' ').map((key) => ({ alert: read(bench, key), reason: 'merged', place: null })),
    ),
  );
export const split = (key: string) =>
  store((bench) =>
    splitOff(
      read(bench, key),
      [...bench.state.alerts.values()].filter(({ facts }) => facts.key !== key),
      bench.atMs,
    ),
  );

const pick = (from: object, like: object) =>
  Object.fromEntries(Object.keys(like).map((key) => [key, Reflect.get(from, key) as unknown]));

/** Checks the latest message. A field that is `undefined` must be missing. */
export const saying =
  (fields: object): Action =>
  ({ delivered }) =>
    expect(pick(delivered.at(-1)!, fields)).toMatchObject(fields);
/** Checks what people read about one of the alert's receivers, by default the first. */
export const shows =
  (key: string, fields: object, channel?: string): Action =>
  (bench) => {
    const all = reportReceivers(read(bench, key));
    const receiver = channel === undefined ? all[0] : all.find((one) => one.channel === channel);
    expect(pick(receiver!, fields)).toMatchObject(fields);
  };
/** Checks which alerts the store is asked to acknowledge. */
export const heirs =
  (...keys: string[]): Action =>
  ({ inheritedAcks }) =>
    expect(inheritedAcks.map(({ key }) => key)).toEqual(keys);
export const members =
  (...lines: string[]): Action =>
  ({ state }) =>
    expect(
      [...state.alerts].flatMap(([key, { member }]) =>
        member ? `${key} in ${member.group}: ${member.reason}` : [],
      ),
    ).toEqual(lines);
