/** The turns behind a calendar. */
import { DAY_MS, HOUR_MS } from '@trustmonitor/protocol';
import { expect, test } from 'vitest';
import { findTurns, shiftsBetween, type Span } from '../../src/index.ts';

const NOW = Date.parse('2027-03-01T10:00Z');
const turnsOf = (people: string, hours: number) => ({
  people: people.split(''),
  timezone: 'Europe/Berlin',
  startWallMs: Date.parse('2027-03-01T09:00Z'),
  everyMs: hours * HOUR_MS,
});
const span = (person: string, from: number, until: number): Span => ({
  person,
  fromMs: NOW - 2 * HOUR_MS + from * DAY_MS,
  untilMs: NOW - 2 * HOUR_MS + until * DAY_MS,
});
const calendarOf = (people: string, hours = 168, overrides: Span[] = []): Span[] =>
  shiftsBetween(
    { turns: turnsOf(people, hours), events: [], overrides },
    NOW,
    NOW + 90 * DAY_MS,
  ).map((one) => ({ ...one, person: one.people[0]! }));

test.each<[string, number, Span[]]>([
  ['a', 168, []],
  ['abc', 12, []],
  ['abc', 336, []],
  ['aabc', 168, []],
  ['abcdefgh', 168, []],
  ['aaaaabc', 24, []],
  ['abc', 168, [span('b', 0, 7), span('a', 7, 14)]],
  ['abcd', 168, [span('z', 2, 3), span('a', 7, 9), span('z', 40, 50)]],
])('finds %s with turns of %i hours and the overrides %j', (people, hours, overrides) => {
  expect(findTurns(calendarOf(people, hours, overrides), 'Europe/Berlin', NOW)).toMatchObject({
    turns: turnsOf(people, hours),
    overrides,
  });
});

test.each([
  ['gap', [], 'Europe/Berlin'],
  ['gap', calendarOf('abc').toSpliced(3, 1), 'Europe/Berlin'],
  ['overlap', [...calendarOf('abc'), span('z', 2, 3)], 'Europe/Berlin'],
  ['order', calendarOf('abc').slice(0, 3), 'Europe/Berlin'],
  ['order', calendarOf('abcdbadcacbdc'), 'Europe/Berlin'],
  ['zone', calendarOf('abc'), 'UTC'],
])('refuses to guess: %s', (why, events, timezone) => {
  expect(findTurns(events, timezone, NOW)).toMatchObject({ why });
});
