/** Open alerts follow changes of their settings. */
import { completeRouting, type RoutingInput } from '@trustmonitor/protocol';
import { describe, expect, test } from 'vitest';
import type { OwnRoute, Subject } from '../../src/index.ts';
import { Bench, HOUR, MINUTE, SECOND, T0 } from './bench.ts';

let revisions = 0;
const subject = (id: string, changes: Partial<Subject> = {}): Subject => ({
  revision: String((revisions += 1)),
  life: 'watched',
  monitor: { id, group: null, labels: {} },
  dependsOn: [],
  settleMs: 65 * SECOND,
  alerts: null,
  ...changes,
});
const subjects = (...all: Subject[]) => ({
  subjects: new Map(all.map((one) => [one.monitor?.id ?? '', one])),
});
const to = (notify: string, changes: Partial<OwnRoute> = {}): OwnRoute => ({
  notify,
  afterMs: 0,
  remindEveryMs: null,
  onResolve: true,
  ...changes,
});
const channels = (...all: [string, string | null][]) => ({
  channels: new Map(all.map(([id, receiver]) => [id, { maxItems: 9, receiver }])),
});
const tree = (input: RoutingInput, version = 'b') => ({
  tree: completeRouting({ groupInterval: 0, ...input }),
  version,
});

describe('a channel', () => {
  test('that is removed from the route gets the recovery but no reminders', () => {
    const alerts = [to('ops', { remindEveryMs: MINUTE }), to('team', { afterMs: 10 * MINUTE })];
    const bench = new Bench(subjects(subject('a', { alerts })));
    bench.open('a');
    bench.wait(MINUTE);
    expect(bench.takeSent()).toEqual(['ops opened a', 'ops reminder a']);
    bench.set(subjects(subject('a', { alerts: [] })));
    bench.wait(HOUR);
    bench.emit(['updated', 'a', { verdict: 'partial', severity: 'error' }], ['acknowledged', 'a']);
    expect(bench.takeSent()).toEqual([]);
    bench.resolve('a');
    expect(bench.takeSent()).toEqual(['ops resolved a']);
  });

  test('that is added to the route is notified at once, then reminded', () => {
    const bench = new Bench(subjects(subject('a', { alerts: [to('ops')] })));
    bench.open('a');
    bench.wait(HOUR);
    bench.set(subjects(subject('a', { alerts: [to('ops'), to('team', { remindEveryMs: HOUR })] })));
    bench.wait(0);
    bench.wait(HOUR);
    expect(bench.takeSent()).toEqual(['ops opened a', 'team opened a', 'team reminder a']);
  });

  test('is taken from the current routing tree', () => {
    const bench = new Bench(tree({ notify: ['ops'], remindEvery: '10m' }, 'a'));
    bench.open('a');
    bench.set(tree({ notify: ['team'] }));
    bench.wait(HOUR);
    bench.resolve('a');
    expect(bench.takeSent()).toEqual([
      ...['ops opened a', 'team opened a', 'team resolved a', 'ops resolved a'],
    ]);
  });

  test('that is renamed keeps its state and gets no duplicates', () => {
    const alerts = [to('ops', { remindEveryMs: MINUTE })];
    const bench = new Bench({
      ...subjects(subject('a', { alerts })),
      ...channels(['ops', 'https://hook'], ['team', 'https://other']),
    });
    bench.open('a');
    const renamed = [to('hook', { remindEveryMs: MINUTE })];
    bench.set({
      ...subjects(subject('a', { alerts: renamed })),
      ...channels(['hook', 'https://hook']),
      version: '2',
    });
    bench.wait(MINUTE);
    bench.resolve('a');
    expect(bench.takeSent()).toEqual(['ops opened a', 'hook reminder a', 'hook resolved a']);
  });

  test('that is renamed still gets its pending message', () => {
    const bench = new Bench({
      ...tree({ groupInterval: '10s' }, '1'),
      ...channels(['ops', 'https://hook']),
    });
    bench.open('a');
    bench.open('b');
    expect(bench.takeSent()).toEqual(['ops opened a']);
    bench.set({ ...channels(['hook', 'https://hook']), version: '2' });
    bench.wait(MINUTE);
    expect(bench.takeSent()).toEqual(['hook opened b']);
  });

  test('that is deleted is forgotten', () => {
    const bench = new Bench();
    bench.open('a');
    bench.set({ ...channels(['team', null]), version: '2' });
    bench.resolve('a');
    expect(bench.takeSent()).toEqual(['ops opened a', 'team opened a', 'team resolved a']);
    expect(bench.state.alerts.size).toBe(0);
  });
});

describe('a monitor that is paused', () => {
  const shop = subject('shop', { dependsOn: ['db'] });

  test('stops holding back its dependents immediately', () => {
    const bench = new Bench({ ...subjects(subject('db'), shop), ...channels(['ops', null]) });
    bench.open('db');
    bench.open('shop');
    bench.wait(HOUR);
    expect(bench.takeSent()).toEqual(['ops opened db']);
    bench.set(subjects(subject('db', { life: 'paused' }), shop));
    bench.resolve('db');
    expect(bench.takeSent()).toEqual(['ops resolved db', 'ops opened shop']);
  });

  test('stops flapping, which is notified at once', () => {
    const bench = new Bench({ ...subjects(subject('a')), ...channels(['ops', null]) });
    for (const i of [1, 2]) {
      bench.open(`a#${i}`);
      bench.wait(SECOND);
      bench.resolve(`a#${i}`);
      bench.wait(SECOND);
    }
    bench.open('a#3');
    expect(bench.takeSent()).toContain('ops opened flapping/a');
    bench.set(subjects(subject('a', { life: 'paused' })));
    bench.resolve('a#3');
    expect(bench.takeSent()).toEqual(['ops resolved flapping/a']);
    bench.wait(24 * HOUR);
    expect(bench.takeSent()).toEqual([]);
    expect(bench.state.monitors.size + bench.state.alerts.size).toBe(0);
  });
});

describe('a dependency by labels', () => {
  const labelled = (id: string, labels: Record<string, string>, changes: Partial<Subject> = {}) =>
    subject(id, { monitor: { id, group: null, labels }, ...changes });
  const needs = (labels: Record<string, string>) => ({ dependsOn: [{ labels }] });

  test('covers the monitors on a host, but not the host itself', () => {
    const on = { host: 'web-1' };
    const bench = new Bench({
      ...channels(['ops', null]),
      ...subjects(
        labelled('host', { ...on, kind: 'host' }),
        labelled('site', on, needs({ ...on, kind: 'host' })),
        labelled('other', { host: 'web-2' }, needs({ host: 'web-2', kind: 'host' })),
      ),
    });
    bench.open('host');
    for (const id of ['site', 'other']) bench.open(id);
    bench.wait(MINUTE);
    expect(bench.takeSent()).toEqual(['ops opened host', 'ops opened other']);
    expect(bench.holdOf('site')).toMatchObject({ kind: 'inhibition', by: 'host' });
    bench.resolve('host');
    expect(bench.holdOf('site')).toMatchObject({ untilMs: T0 + MINUTE + 65 * SECOND });
    bench.wait(65 * SECOND);
    expect(bench.takeSent()).toEqual(['ops resolved host', 'ops opened site']);
  });

  test('holds back neither of two mutual dependents', () => {
    const bench = new Bench({
      ...channels(['ops', null]),
      ...subjects(
        labelled('a', { of: 'a' }, needs({ of: 'b' })),
        labelled('b', { of: 'b' }, needs({ of: 'a' })),
      ),
    });
    bench.emit(['opened', 'a'], ['opened', 'b']);
    bench.wait(MINUTE);
    expect(bench.takeSent()).toEqual(['ops opened a', 'ops opened b']);
  });
});

describe('an SLO of several monitors', () => {
  const burning = {
    kind: 'slo',
    verdict: null,
    subject: 'slo/all',
    about: ['web', 'api'],
    monitor: { id: 'slo/all' },
    settleMs: 8 * MINUTE,
  } as const;
  const members = [subject('web'), subject('api', { dependsOn: ['db'] }), subject('db')];
  const silence = (id: string) => ({
    id,
    match: { monitors: [id] },
    reason: 'x',
    fromMs: T0,
    untilMs: T0 + HOUR,
  });

  test('is held if every monitor that spends its budget is held', () => {
    const bench = new Bench({ ...channels(['ops', null]), ...subjects(...members) });
    bench.open('db');
    bench.set({ silences: [silence('web')] });
    bench.open('slo', burning);
    expect(bench.takeSent()).toEqual(['ops opened db']);
    bench.wait(MINUTE);
    expect(bench.holdOf('slo')).toMatchObject({ kind: 'silence', by: 'web' });
    bench.set({ silences: [] });
    bench.wait(SECOND);
    expect(bench.takeSent()).toEqual(['ops opened slo']);
  });

  test('uses its own settings', () => {
    const own = subject('all', { monitor: null, alerts: [to('team')] });
    const bench = new Bench({ subjects: new Map([['slo/all', own]]) });
    bench.open('slo', burning);
    expect(bench.takeSent()).toEqual(['team opened slo']);
  });
});
