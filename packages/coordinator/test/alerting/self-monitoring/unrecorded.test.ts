/** Who is notified while nothing can be recorded, and what the messages about the monitoring say. */
import type { RoutingConfig } from '@trustmonitor/alerting';
import type { Routing } from '@trustmonitor/protocol';
import { expect, test } from 'vitest';
import { messagesOf } from '../../../src/alerting/self-monitoring/notices/message.ts';
import { monitoringMessageOf } from '../../../src/alerting/messages/kinds/unknown.ts';
import {
  evaluate,
  type FiringNotice,
} from '../../../src/alerting/self-monitoring/notices/notices.ts';
import { FallbackRouter } from '../../../src/alerting/self-monitoring/unrecorded/fallback-router.ts';
import { MEMBERS, T0, monitorOf } from '../../support/scheduled.ts';

const MONITORS = [
  monitorOf('shop', { labels: { team: 'web' } }),
  monitorOf('db'),
  monitorOf('orders', { dependsOn: ['db'] }),
  monitorOf('own', { alerts: [{ notify: 'boss', onResolve: false }] }),
];

/** Returns a function from the seconds passed and the monitors that are down to the messages. */
function routerFor(tree: Routing, silences: RoutingConfig['silences'] = []) {
  const config: RoutingConfig = {
    version: '1',
    tree: { groupIntervalMs: 0, ...tree },
    channels: new Map(['ops', 'web', 'boss'].map((id) => [id, { maxItems: 100 }])),
    subjects: new Map(),
    silences,
    regionsOut: new Map(),
    mutesOf: () => [],
  };
  const router = new FallbackRouter();
  return (seconds: number, ...down: string[]): string[] => {
    const outages = MONITORS.filter(({ id }) => down.includes(id)).map((monitor) => ({
      monitor,
      reason: '',
    }));
    return router
      .step(outages, config, T0 + seconds * 1_000, new Map())
      .map(({ channel, isOver, notices, awaited }) => {
        const state = isOver ? 'up' : awaited.length === 0 ? 'down, no recovery' : 'down';
        return `${channel}: ${notices.map(({ subject }) => subject).join()} ${state}`;
      });
  };
}

test('outages follow the routes, and their recoveries go to the same channels', () => {
  const at = routerFor({
    notify: ['ops'],
    routes: [{ match: { labels: { team: 'web' } }, notify: ['web'] }],
  });
  expect(at(0, 'shop', 'db').toSorted()).toEqual(['ops: db down', 'web: shop down']);
  expect(at(5, 'shop', 'db')).toEqual([]);
  expect(at(10, 'db')).toEqual(['web: shop up']);
  expect(at(15, 'db', 'own')).toEqual(['boss: own down, no recovery']);
  expect(at(20, 'db')).toEqual([]);
});

test('dependencies and silences hold them, and a silence that ends releases them', () => {
  const silence = {
    id: 's',
    match: { monitors: ['shop'] },
    fromMs: T0,
    untilMs: T0 + 60_000,
    reason: '',
  };
  const at = routerFor({ notify: ['ops'] }, [silence]);
  expect(at(0, 'shop', 'db', 'orders')).toEqual(['ops: db down']);
  expect(at(30, 'shop', 'db', 'orders')).toEqual([]);
  expect(at(60, 'shop', 'db', 'orders')).toEqual(['ops: shop down']);
});

test.each([
  [['eu'], /no answer from eu$/],
  [['eu', 'us'], /no monitor that needs a majority gets a verdict$/],
  [['ap', 'eu', 'us'], /outages go unnoticed: check the broker/],
])('the first unknown monitor says what the silence of %j means', (silentRegions, words) => {
  const unknown = { count: 1, sinceMs: T0, monitors: ['shop'], silentRegions, members: MEMBERS };
  expect(monitoringMessageOf(unknown, T0, 'https://tm.example').summary).toMatch(words);
});

test.each([
  [['nas'], [], /^1 monitor is unknown: agents in eu, us may not probe its target\. To/],
  [['nas'], ['ap'], /no answer from ap\. Also, agents in eu, us may not probe a target\. To/],
  [['nas', 'shop'], [], /too few regions report results\. Also, agents in eu, us may not probe a/],
])(
  'a forbidden target among %j is named as a cause, with %j silent',
  (monitors, silentRegions, words) => {
    const forbidden = [['us', 'eu']];
    const unknown = { count: monitors.length, sinceMs: T0, monitors, silentRegions, forbidden };
    expect(monitoringMessageOf(unknown, T0, 'https://tm.example').summary).toMatch(words);
  },
);

test('a recovery says that all clocks agree only if they do', () => {
  const wrong = { topic: 'clock.wrong', detail: '', blinds: false } as const;
  const failing: FiringNotice[] = [
    { ...wrong, subject: 'PostgreSQL', sinceMs: T0, isNotified: true },
  ];
  const unknown = { count: 0, sinceMs: null, monitors: [], silentRegions: [] };
  const after = (...subjects: string[]): string[] => {
    const troubles = subjects.map((subject) => ({ ...wrong, subject }));
    const state = evaluate(troubles, { pending: [], failing }, T0);
    return messagesOf(state, unknown, T0, 'https://tm.example').map(({ summary }) => summary);
  };
  expect(after()).toEqual(['All clocks agree again']);
  expect(after('agent eu-1')).toEqual(['Clocks agree again: PostgreSQL']);
});
