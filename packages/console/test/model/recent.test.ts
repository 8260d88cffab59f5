/** The minutes just before now, which history does not have yet. */
import type { History } from '@trustmonitor/protocol';
import { expect, test } from 'vitest';
import { barsOf, gridOf, votesOf } from '../../src/model/bars.ts';
import { barsCsv, lanesCsv } from '../../src/model/csv.ts';
import { lanesOf } from '../../src/model/incident-picture.ts';

const at = (clock: string): string => `2026-03-02T12:${clock}.000Z`;
const history: History = {
  monitor: 'shop',
  step: '1m',
  from: at('00:00'),
  to: at('02:30'),
  countedTo: at('00:00'),
  regions: [],
  buckets: [],
};
const round = (clock: string, vote: 'up' | 'down') => ({
  openedAt: at(clock),
  verdict: vote,
  votes: [{ region: 'eu', agent: 'eu-1', vote, slow: false }],
});
const rounds = [round('02:10', 'down'), round('00:40', 'down'), round('00:10', 'up')];

test('the regions’ bars show them from their checks, and leave a minute without one empty', () => {
  const grid = gridOf('1h', Date.parse(at('02:30')));
  const bars = barsOf(history, grid, votesOf(rounds));
  expect(barsCsv(bars).split('\r\n').slice(-4, -1)).toEqual([
    `${at('00:00')},,partial`,
    `${at('01:00')},,`,
    `${at('02:00')},,down`,
  ]);
});

test('the chart of a fresh incident has its votes', () => {
  expect(lanesCsv(lanesOf(history, rounds)).split('\r\n').slice(1, -1)).toEqual([
    `${at('00:00')},eu,partial,`,
    `${at('02:00')},eu,down,`,
  ]);
});
