/** The calendar's arithmetic. Times are local, so that it holds in every zone. */
import type { ShiftResource } from '@trustmonitor/protocol';
import { expect, test } from 'vitest';
import { placeInWeek, stretchOfDays } from '../../src/on-call/weeks.ts';
import { proposeCover } from '../../src/recipients/cover.ts';

/** In January 2027, whose 4th is a Monday. */
const at = (day: number, hour = 0): number => new Date(2027, 0, day, hour).getTime();
const NOW = at(6, 15);
const shiftsFrom = (...starts: number[]): ShiftResource[] =>
  [NOW, ...starts].map((fromMs, i) => ({
    from: new Date(fromMs).toISOString(),
    until: new Date(starts[i] ?? at(60)).toISOString(),
    people: [],
    override: false,
  }));

test('the days of a week take exactly its turn, in whichever direction they are chosen', () => {
  const weekly = shiftsFrom(at(11, 9), at(18, 9), at(25, 10));
  expect(stretchOfDays([13, 7], weekly, NOW)).toEqual({ fromMs: at(11, 9), untilMs: at(18, 9) });
  // Daylight saving time has moved this handover.
  expect(stretchOfDays([14, 20], weekly, NOW).untilMs).toBe(at(25, 10));
  expect(stretchOfDays([2, 2], weekly, NOW)).toEqual({ fromMs: NOW, untilMs: at(7, 9) });
});

test('days begin at midnight where turns change at several times', () => {
  const twice = shiftsFrom(at(6, 21), at(7, 9), at(7, 21));
  expect(stretchOfDays([3, 4], twice, NOW)).toEqual({ fromMs: at(7), untilMs: at(9) });
});

test('with hours, a day is the duty that begins on it', () => {
  const edges = [at(6, 17), at(7, 9), at(7, 17), at(8, 9), at(8, 17), at(11, 9)];
  const withOff = (off: number) =>
    shiftsFrom(...edges).map((shift, i) => ({ ...shift, offHours: i % 2 === off }));
  const [nights, days] = [withOff(0), withOff(1)];
  expect(stretchOfDays([3, 3], nights, NOW)).toEqual({ fromMs: at(7, 17), untilMs: at(8, 9) });
  expect(stretchOfDays([2, 4], nights, NOW)).toEqual({ fromMs: at(6, 17), untilMs: at(9, 9) });
  expect(stretchOfDays([6, 6], nights, NOW)).toEqual({ fromMs: at(10, 9), untilMs: at(11, 9) });
  expect(stretchOfDays([2, 3], days, NOW)).toEqual({ fromMs: NOW, untilMs: at(7, 17) });
});

test('a stretch is split among the weeks that it touches', () => {
  const stretch = { fromMs: at(10, 12), untilMs: at(18) };
  expect([0, 1, 2].map((week) => placeInWeek(stretch, week, NOW))).toEqual([
    { left: 6.5 / 7, width: 1 - 6.5 / 7 },
    { left: 0, width: 1 },
    null,
  ]);
  expect(placeInWeek({ fromMs: Number.NaN, untilMs: Number.NaN }, 0, NOW)).toBeNull();
});

test('an override proposes somebody who is not on call then anyway', () => {
  const shifts = shiftsFrom(at(11), at(18)).map((shift, i) => ({
    ...shift,
    people: [{ name: '', email: i === 1 ? 'ben' : 'ada', problem: null }],
  }));
  const day = (date: number) => new Date(at(date)).toISOString();
  const propose = (from: number, until: number, own = 'ada', known = ['ada', 'ben', 'cy']) =>
    proposeCover(shifts, { from: day(from), until: day(until) }, { own, known });
  expect([propose(7, 11), propose(11, 18), propose(7, 13)]).toEqual(['ben', 'ada', 'ben']);
  expect([propose(7, 9, 'cy'), propose(7, 9, 'ada', ['ada'])]).toEqual(['cy', '']);
});
