/** What a pager gets about lost regions. */
import { expect, test } from 'vitest';
import { monitoringMessageOf } from '../../../src/messages/kinds/unknown.ts';
import { buildStories } from '../../../src/messages/story.ts';
import {
  Reconnection,
  lostRegionNotices,
} from '../../../src/notifying/self-monitoring/notices/lost-notices.ts';
import { writeEnd, writeStart } from '../../../src/notifying/self-monitoring/notices/message.ts';
import { evaluate } from '../../../src/notifying/self-monitoring/notices/notices.ts';
import { MEMBERS, T0 } from '../../support/scheduled.ts';

const API = 'https://tm.example';
const ALL = ['ap', 'eu', 'us'];
const NO_MONITORS = { count: 0, sinceMs: null, monitors: [], silentRegions: [] };
const CUT_OFF: unknown = expect.stringMatching(/^open region.lost: The server is cut off/);
const lostAlert = (region: string) =>
  `open region.lost/${region}: No agent in ${region} is connected, so the region has no vote`;

/** Returns a function that lets seconds pass without some regions, and lists the alerts. */
function pager(members = MEMBERS) {
  const reconnection = new Reconnection();
  let now = T0;
  let state = evaluate([], { pending: [], failing: [] }, now);
  return (seconds: number, ...lost: string[]): string[] =>
    Array.from({ length: seconds / 5 }).flatMap(() => {
      now += 5_000;
      const found = lostRegionNotices(members, { lost, drained: new Map() }, state.failing);
      state = evaluate([...reconnection.hold(found, state.failing, now), ...found], state, now);
      const scene = { ...state, unknown: NO_MONITORS, members, nowMs: now, apiUrl: API };
      return [
        ...state.notify.map((one) => writeStart(one, scene)),
        ...state.ended.flatMap((one) => (one.isNotified ? writeEnd(one, scene) : [])),
      ]
        .flatMap((message) => buildStories(message))
        .map(
          ({ alert, keys, title }) =>
            `${alert} ${keys.join()}${alert === 'open' ? `: ${title}` : ''}`,
        );
    });
}

test('each alert names its own region', () => {
  expect(pager()(60, 'ap', 'eu')).toEqual([lostAlert('ap'), lostAlert('eu')]);
});

test.each([
  ['without', MEMBERS],
  ['with', [...MEMBERS, { region: 'local', group: 'local' }]],
])('regions that vanish together are one alert, %s an agent on the server', (_, members) => {
  const without = pager(members);
  expect(without(5, 'eu')).toEqual([]);
  expect(without(120, ...ALL)).toEqual([CUT_OFF]);
  expect(without(20, 'ap', 'eu')).toEqual([]);
  expect(without(40)).toEqual(['close region.lost']);
});

test('a region that does not return gets its own alert', () => {
  const without = pager();
  expect(without(60, ...ALL)).toEqual([CUT_OFF]);
  expect(without(60, 'eu')).toEqual([lostAlert('eu'), 'close region.lost']);
});

test('a region that was lost before keeps its own alert', () => {
  const without = pager();
  expect(without(60, 'eu')).toEqual([lostAlert('eu')]);
  expect(without(60, ...ALL)).toEqual([CUT_OFF]);
  expect(without(5)).toEqual(['close region.lost', 'close region.lost/eu']);
});

test('the first monitor for which no region answers says that the server is cut off', () => {
  const first = { count: 1, sinceMs: T0, monitors: ['shop'], members: MEMBERS };
  const summary = (silentRegions: string[]) =>
    monitoringMessageOf({ ...first, silentRegions }, T0, API).summary;
  expect(summary(ALL)).toMatch(/^The server is cut off/);
  expect(summary(['ap', 'eu'])).toMatch(/^1 monitor is unknown/);
});
