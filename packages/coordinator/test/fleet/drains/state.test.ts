/** Whether monitors keep their quorum without a region. */
import { PUSH } from '@trustmonitor/protocol';
import { expect, test } from 'vitest';
import { undecidedWithout, type QuorumGroup } from '../../../src/fleet/drains/rule.ts';

const enrolled = [
  ...['ap', 'eu-north', 'eu-west', 'us'].map((region) => ({
    region,
    group: region.startsWith('eu') ? 'group-eu' : region,
  })),
  { region: PUSH.region, group: PUSH.group },
];
const quorumGroup = (quorum: string, ...regions: string[]): QuorumGroup => ({
  quorum,
  regions,
  monitors: 1,
  example: `${quorum} of ${regions.join()}`,
});
const without = (region: string, one: QuorumGroup, ...silent: string[]): boolean =>
  undecidedWithout(region, [one], enrolled, new Set(silent)).length > 0;

test.each<[string, QuorumGroup, string[], boolean]>([
  ['ap', quorumGroup('majority', '*'), [], false],
  // Two of three groups are needed, and only one would remain.
  ['ap', quorumGroup('majority', '*'), ['us'], true],
  ['ap', quorumGroup('any', '*'), ['us'], false],
  ['ap', quorumGroup('all', '*'), [], true],
  // A group votes as long as one of its regions does.
  ['eu-north', quorumGroup('all', '*'), [], false],
  ['eu-north', quorumGroup('all', '*'), ['eu-west'], true],
  ['eu-north', quorumGroup('1', 'eu-*'), ['eu-west'], true],
  ['ap', quorumGroup('1', 'ap'), [], true],
  // Monitors that do not use the region, or can never reach their quorum, do not block it.
  ['ap', quorumGroup('all', 'eu-*', 'us'), ['us'], false],
  ['ap', quorumGroup('9', '*'), [], false],
])('without %s, %o, %s silent', (region, one, silent, isUndecided) => {
  expect(without(region, one, ...silent)).toBe(isUndecided);
});

test('reports the required and the remaining groups', () => {
  expect(undecidedWithout('us', [quorumGroup('2', '*')], enrolled, new Set(['ap']))).toEqual([
    { ...quorumGroup('2', '*'), required: 2, left: 1 },
  ]);
});
