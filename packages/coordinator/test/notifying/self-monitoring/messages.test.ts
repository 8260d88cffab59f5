/** What the messages about the monitoring say. */
import { expect, test } from 'vitest';
import { writeEnd } from '../../../src/notifying/self-monitoring/notices/message.ts';
import { monitoringMessageOf } from '../../../src/messages/kinds/unknown.ts';
import {
  evaluate,
  type FiringNotice,
} from '../../../src/notifying/self-monitoring/notices/notices.ts';
import { MEMBERS, T0 } from '../../support/scheduled.ts';

test.each([
  [['eu'], /no answer from eu$/],
  [['eu', 'us'], /no monitor that needs a majority gets a verdict$/],
  [['ap', 'eu', 'us'], /cut off from all regions, so outages go unnoticed/],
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

test.each([
  [[MEMBERS[0]!.region], /^No checks get through: the agent in \w+ does not answer/],
  [[], /^At least 2 monitors are unknown: the agent cannot measure/],
])(
  'with one agent and %j silent, the first monitors are not taken for all',
  (silentRegions, words) => {
    const first = {
      count: 2,
      sinceMs: T0,
      monitors: ['cart', 'shop'],
      members: MEMBERS.slice(0, 1),
    };
    expect(
      monitoringMessageOf({ ...first, silentRegions }, T0, 'https://tm.example').summary,
    ).toMatch(words);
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
    const now = { ...state, unknown, members: [], nowMs: T0, apiUrl: 'https://tm.example' };
    return state.ended.map((one) => writeEnd(one, now).summary);
  };
  expect(after()).toEqual(['All clocks agree again']);
  expect(after('agent eu-1')).toEqual(['Clocks agree again: PostgreSQL']);
});
