/** Scenarios of flapping monitors. */
import { describe, expect, test } from 'vitest';
import { Bench, HOUR, MINUTE, SECOND, T0 } from './bench.ts';

describe('a monitor that flaps', () => {
  const alone = () => new Bench({ channels: new Map([['ops', { maxItems: 9 }]]) });
  const heardOf = (bench: Bench) =>
    bench.delivered.map(({ atMs, step, alert }) => [(atMs - T0) / MINUTE, `${step} ${alert}`]);

  test('every 45 s notifies of the first outage, the flapping and the final state', () => {
    const bench = alone();
    for (let i = 0; i < 40; i++) {
      bench.open(`m#${i}`);
      bench.wait(45 * SECOND);
      bench.resolve(`m#${i}`);
      bench.wait(45 * SECOND);
    }
    expect(bench.state.monitors.get('m')?.flappingSinceMs).toBe(T0 + 3 * MINUTE);
    expect(heardOf(bench)).toEqual([
      [0, 'opened m#0'],
      [0.75, 'resolved m#0'],
      [1.5, 'opened m#1'],
      [2.25, 'resolved m#1'],
      [3, 'opened flapping/m'],
    ]);
    bench.takeSent();
    bench.open('m#40');
    expect(bench.holdOf('m#40')).toMatchObject({ kind: 'flapping', untilMs: T0 + 65 * MINUTE });
    bench.wait(5 * MINUTE);
    expect(bench.takeSent()).toEqual(['ops opened m#40']);
    bench.wait(60 * MINUTE);
    // Uses the message of the latest event, not the first.
    expect(bench.delivered).toMatchObject([
      { alert: 'flapping/m', step: 'resolved', news: 81, atMs: T0 + 90 * MINUTE },
    ]);
    bench.takeSent();
    bench.resolve('m#40');
    bench.wait(48 * HOUR);
    expect(bench.takeSent()).toEqual(['ops resolved m#40']);
    expect(bench.state.monitors.size).toBe(0);
  });

  const flap = (): Bench => {
    const bench = alone();
    for (const key of ['m#0', 'm#1', 'm#2']) {
      bench.open(key);
      bench.resolve(key);
    }
    expect(bench.delivered.at(-1)).toMatchObject({ alert: 'flapping/m', verdict: 'down' });
    bench.takeSent();
    return bench;
  };

  test.each([
    [SECOND, 'flapping/m'],
    [6 * MINUTE, 'm#3'],
  ])('tells of an acknowledgement after %i ms once, as %s', (afterMs, alert) => {
    const bench = flap();
    bench.open('m#3');
    bench.wait(afterMs);
    bench.takeSent();
    bench.emit(['acknowledged', 'm#3']);
    bench.wait(10 * MINUTE);
    expect(bench.delivered).toMatchObject([{ alert, step: 'acknowledged', news: 8 }]);
  });

  test('reports each state that stands for 90 s, once', () => {
    const bench = flap();
    bench.wait(3 * MINUTE);
    bench.open('m#3');
    bench.wait(4 * MINUTE);
    expect(bench.delivered).toMatchObject([
      { alert: 'flapping/m', verdict: 'up', atMs: T0 + 1.5 * MINUTE },
      { alert: 'flapping/m', verdict: 'down', atMs: T0 + 4.5 * MINUTE },
    ]);
  });

  test('reports its recovery during a silence, but no further outage', () => {
    const bench = flap();
    const match = { monitors: ['m'] };
    bench.set({ silences: [{ id: 's', match, fromMs: T0, untilMs: T0 + HOUR, reason: 'x' }] });
    bench.wait(3 * MINUTE);
    bench.open('m#3');
    bench.wait(10 * MINUTE);
    expect(bench.delivered).toMatchObject([{ verdict: 'up' }]);
  });

  const partial = { verdict: 'partial', severity: 'error' } as const;

  test('has had more than two outages in an hour, however gradual they were', () => {
    const bench = alone();
    for (const key of ['m#0', 'm#1']) {
      bench.open(key, partial);
      for (const facts of [{}, partial]) bench.emit(['updated', key, facts]);
      bench.resolve(key);
      const steps = ['opened', 'updated', 'updated', 'resolved'];
      expect(bench.takeSent()).toEqual(steps.map((step) => `ops ${step} ${key}`));
      bench.wait(MINUTE);
    }
  });

  test('notifies of an outage that lasts, although its verdict keeps changing', () => {
    const bench = alone();
    for (const key of ['m#0', 'm#1', 'm#2']) {
      bench.open(key);
      bench.resolve(key);
    }
    bench.takeSent();
    bench.open('m#3');
    for (let i = 0; i < 20; i++) {
      bench.wait(MINUTE);
      bench.emit(['updated', 'm#3', i % 2 === 0 ? partial : {}]);
    }
    expect(heardOf(bench)).toEqual([[5, 'opened m#3']]);
  });

  test('is not one whose incident changes its reason', () => {
    const bench = alone();
    bench.open('m');
    for (let i = 0; i < 6; i++) bench.emit(['updated', 'm', {}]);
    expect(bench.takeSent()).toEqual(['ops opened m', ...Array<string>(6).fill('ops updated m')]);
  });

  test("in an open incident's verdict is notified alike, but a gradual outage is not", () => {
    const bench = alone();
    const turns = [{}, partial, {}] as const;
    bench.open('tail', partial);
    for (const facts of turns.slice(0, 2)) bench.emit(['updated', 'tail', facts]);
    bench.resolve('tail');
    expect(bench.takeSent()).toEqual([
      ...['ops opened tail', 'ops updated tail', 'ops updated tail', 'ops resolved tail'],
    ]);
    bench.open('m', partial);
    for (const facts of [...turns.slice(0, 2), ...turns, partial]) {
      bench.wait(MINUTE);
      bench.emit(['updated', 'm', facts]);
    }
    bench.wait(2 * HOUR);
    expect(heardOf(bench)).toEqual([
      [0, 'opened m'],
      [1, 'updated m'],
      [2, 'updated m'],
      [3, 'updated m'],
      [4, 'opened flapping/m'],
      [7.5, 'updated m'],
      [36, 'resolved flapping/m'],
    ]);
  });
});
