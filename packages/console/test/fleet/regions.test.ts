import type { AgentResource, ComparedRegion, RegionResource } from '@trustmonitor/protocol';
import { expect, test } from 'vitest';
import {
  findRegionalFailures,
  sortDifferencesFirst,
  type ComparedMonitor,
} from '../../src/fleet/differences.ts';
import { describeQuorum, drawDay, judgeAll, judgeRegion } from '../../src/fleet/health.ts';

const NAMES = ['ap', 'eu', 'us'];

/** A number is an uptime. */
const monitor = (
  name: string,
  ...cells: (NonNullable<ComparedRegion['state']> | number)[]
): ComparedMonitor => ({
  monitor: name,
  name,
  regions: cells.map((cell, i) => ({
    region: NAMES[i]!,
    ...(typeof cell === 'number' ? { uptime: cell } : { state: cell }),
  })),
});

const region = (name: string, changes: Partial<RegionResource> = {}): RegionResource => ({
  region: name,
  group: name,
  agents: 1,
  alive: 1,
  flagged: 0,
  agreement: null,
  quarantine: null,
  sharesMachineWith: [],
  drain: null,
  location: null,
  ...changes,
});
const THREE = NAMES.map((name) => region(name));

const order = (...all: ComparedMonitor[]) =>
  sortDifferencesFirst(all).map((run) => run.map(({ name }) => name).join('+'));

test('differences come first, and monitors that fail alike stay together', () => {
  expect(
    order(
      monitor('a', 'up', 'unknown', 'up'),
      monitor('b', 'down', 'down', 'down'),
      monitor('c', 'up', 'degraded', 'up'),
      monitor('d', 'up', 'down', 'up'),
      monitor('e', 'down', 'up', 'up'),
      monitor('f', 'up', 'down', 'up'),
    ),
  ).toEqual(['d+f', 'e', 'c', 'b', 'a']);
  expect(order(monitor('a', 0, 0), monitor('b', 1, 0.99), monitor('c', 0.9, 1))).toEqual([
    'c',
    'b',
    'a',
  ]);
});

test('the headline tells the targets’ faults from the agents’', () => {
  const shortages = [{ kind: 'resolver', detail: '' }];
  const agents = [{ region: 'eu', state: 'alive', drain: null, shortages } as AgentResource];
  const headline = (...all: ComparedMonitor[]) => judgeAll(THREE, [], all).words;
  expect(judgeRegion(region('eu'), agents).words).toBe('Its resolver fails');
  expect(judgeAll(THREE, agents, [monitor('a', 'up', 'unknown', 'up')]).words).toBe(
    'Agent problems in eu',
  );
  expect(headline(monitor('a', 'down', 'up', 'down'))).toBe('Down from ap and us');
  const everywhere = monitor('a', 'down', 'unknown', 'down');
  expect(findRegionalFailures([everywhere])).toEqual([]);
  expect(headline(everywhere)).toBe('1 monitor down, and no region disagrees');
});

test('a drained region is not called healthy', () => {
  const drained = (name: string) => region(name, { drain: {} as RegionResource['drain'] });
  expect(judgeAll(NAMES.map(drained), [], [])).toEqual({
    tone: 'unknown',
    words: 'All regions are drained',
  });
  expect(judgeAll([...THREE, drained('sa')], [], []).words).toBe(
    'Drained: sa · All others are healthy',
  );
});

test('no problem hides another in the headline, and the worst comes first', () => {
  const regions = [...THREE, region('office', { private: true, alive: 0 })];
  const monitors = [monitor('a', 'down', 'up', 'up'), monitor('b', 'down', 'down', 'down')];
  expect(judgeAll(regions, [], monitors)).toEqual({
    tone: 'down',
    words: '1 monitor down everywhere · Down from ap · Agent problems in office',
  });
});

test.each([
  [region('office', { private: true }), '3 public regions, 2 must agree · you can lose 1'],
  [
    region('eu-2', { group: 'eu' }),
    '4 public regions in 3 voting groups, 2 must agree · you can lose 1',
  ],
  [region('sa', { alive: 0 }), '4 public regions, 3 must agree · you can lose none'],
])('the quorum beside $region', (fourth, words) => {
  expect(describeQuorum([...THREE, fourth])).toBe(words);
});

test('an hour stands out only for failures that other regions did not see', () => {
  const hour = { region: 'eu', up: 90, down: 10, abstain: 0 };
  const hours = [
    { ...hour, at: '2026-01-01T10:00:00Z', differing: 0 },
    { ...hour, at: '2026-01-01T11:00:00Z', differing: 10 },
  ];
  const day = drawDay('eu', hours, Date.parse('2026-01-01T12:30:00Z'));
  expect(day.slice(-3).map(({ state }) => state)).toEqual(['up', 'partial', null]);
});
