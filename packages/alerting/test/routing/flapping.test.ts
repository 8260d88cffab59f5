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
    expect(bench.state.monitors.get('m')?.flappingSinceMs).toBe(T0 + 90 * SECOND);
    expect(heardOf(bench)).toEqual([
      ...[
        [0, 'opened m#0'],
        [0.75, 'resolved m#0'],
      ],
      [1.5, 'opened flapping/m'],
    ]);
    bench.takeSent();
    bench.open('m#40');
    expect(bench.holdOf('m#40')).toMatchObject({ kind: 'flapping', untilMs: T0 + 70 * MINUTE });
    bench.wait(10 * MINUTE);
    // It stays down. The end of flapping waits, because the hour's second slot is for bad news.
    expect(bench.takeSent()).toEqual(['ops opened m#40']);
    bench.wait(60 * MINUTE);
    // Uses the message of the latest event, not the first.
    expect(bench.delivered).toMatchObject([
      { alert: 'flapping/m', step: 'resolved', news: 81, atMs: T0 + 130 * MINUTE },
    ]);
    bench.takeSent();
    bench.resolve('m#40');
    bench.wait(48 * HOUR);
    expect(bench.takeSent()).toEqual(['ops resolved m#40']);
    expect(bench.state.monitors.size).toBe(0);
  });

  test("in an open incident's verdict is notified alike, but a gradual outage is not", () => {
    const partial = { verdict: 'partial', severity: 'error' } as const;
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
      [64, 'resolved flapping/m'],
      [64, 'updated m'],
    ]);
  });
});
