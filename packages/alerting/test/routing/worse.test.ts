/** Alerts that get worse after being acknowledged. */
import { completeRouting, type RoutingInput } from '@trustmonitor/protocol';
import { describe, expect, test } from 'vitest';
import { completeEarlierAlerts } from '../../src/routing/index.ts';
import { Bench, HOUR, MINUTE, T0 } from './bench.ts';

const treeOf = (input: RoutingInput) => completeRouting({ groupInterval: 0, ...input });

describe('an acknowledged alert that gets worse', () => {
  const own = { afterMs: 0, remindEveryMs: null, onResolve: true };
  const less = { verdict: 'partial', severity: 'error' } as const;
  const channels = new Map(['chat', 'pager', 'boss'].map((id) => [id, { maxItems: 9 }]));
  const tree = treeOf({
    notify: ['chat'],
    routes: [
      {
        severity: ['critical'],
        notify: ['pager'],
        remindEvery: '20m',
        escalate: [{ after: '15m', notify: ['boss'] }],
      },
    ],
  });

  test('notifies its current channels and escalates until acknowledged again', () => {
    const bench = new Bench({ tree, channels });
    bench.open('a', less);
    bench.emit(['acknowledged', 'a', less]);
    bench.wait(HOUR);
    expect(bench.takeSent()).toEqual(['chat opened a', 'chat acknowledged a']);
    bench.emit(['updated', 'a']);
    bench.wait(25 * MINUTE);
    expect(bench.takeSent()).toEqual([
      ...['pager opened a', 'chat updated a', 'boss escalated a', 'pager reminder a'],
    ]);
    expect(bench.delivered).toEqual([]);
    bench.emit(['acknowledged', 'a']);
    bench.wait(2 * HOUR);
    expect(bench.takeSent().toSorted()).toEqual([
      ...['boss acknowledged a', 'chat acknowledged a', 'pager acknowledged a'],
    ]);
    // Better, then as bad as when acknowledged: no notification.
    bench.emit(['updated', 'a', less]);
    bench.emit(['updated', 'a']);
    bench.wait(2 * HOUR);
    expect(bench.takeSent().filter((words) => !words.includes('updated'))).toEqual([]);
    bench.resolve('a');
    expect(bench.takeSent().toSorted()).toEqual([
      'boss resolved a',
      'chat resolved a',
      'pager resolved a',
    ]);
  });

  test('gives immediate channels the full delay before escalating, regardless of its age', () => {
    const bench = new Bench({ tree, channels });
    bench.open('a', less);
    bench.wait(HOUR);
    bench.emit(['updated', 'a']);
    expect(bench.takeSent()).toEqual(['chat opened a', 'pager opened a', 'chat updated a']);
    expect(bench.holdOf('a', 'boss')).toMatchObject({
      kind: 'escalation',
      untilMs: T0 + 75 * MINUTE,
    });
    const mine = [own, { ...own, afterMs: 15 * MINUTE }].map((one, i) => ({
      ...one,
      notify: i === 0 ? 'chat' : 'boss',
    })) as never;
    bench.open('b', { ...less, alerts: mine });
    bench.wait(14 * MINUTE);
    // A channel that was routed from the start is not delayed.
    bench.emit(['updated', 'b', { alerts: mine }]);
    bench.takeSent();
    bench.wait(MINUTE);
    expect(bench.takeSent()).toContain('boss escalated b');
  });

  test('escalates after the delay even if its severity fluctuates', () => {
    const bench = new Bench({
      channels,
      tree: treeOf({
        notify: ['chat'],
        routes: [
          {
            severity: ['critical'],
            notify: ['pager'],
            escalate: [{ after: '30m', notify: ['boss'] }],
          },
        ],
      }),
    });
    bench.open('a');
    bench.wait(10 * MINUTE);
    bench.emit(['updated', 'a', less]);
    bench.wait(15 * MINUTE);
    bench.emit(['updated', 'a']);
    expect(bench.holdOf('a', 'boss')).toMatchObject({ untilMs: T0 + 30 * MINUTE });
    bench.wait(4 * MINUTE);
    expect(bench.takeSent()).not.toContain('boss escalated a');
    bench.wait(MINUTE);
    expect(bench.takeSent()).toEqual(['boss escalated a']);
    // The delay ends while it is less severe, so it escalates as soon as it worsens again.
    bench.open('b');
    bench.wait(20 * MINUTE);
    bench.emit(['updated', 'b', less]);
    bench.wait(20 * MINUTE);
    expect(bench.takeSent()).not.toContain('boss escalated b');
    bench.emit(['updated', 'b']);
    expect(bench.takeSent()).toContain('boss escalated b');
  });

  test('is detected even if an earlier release stored no severity', () => {
    const bench = new Bench({ tree, channels });
    bench.open('a', less);
    bench.emit(['acknowledged', 'a', less]);
    const alert = bench.state.alerts.get('a')!;
    const { id, atMs } = alert.acknowledged!;
    const [stored] = completeEarlierAlerts([{ ...alert, acknowledged: { id, atMs } as never }]);
    const alerts = new Map([['a', stored!]]);
    bench.state = { ...bench.state, alerts };
    bench.emit(['updated', 'a']);
    expect(bench.takeSent()).toContain('pager opened a');
  });
});
