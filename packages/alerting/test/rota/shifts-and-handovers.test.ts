/**
 * Holds the rota against a model that shares nothing with it: a person who watches a clock, whose changes
 * of 2027 are written out by hand, and passes the pager on when it has reached the next handover.
 */
import type { Rotation } from '@trustmonitor/protocol';
import { describe, expect, test } from 'vitest';
import { findNextShift, nextShift, readRota, shiftsBetween } from '../../src/index.ts';

const [MINUTE, HOUR, DAY] = [60_000, 3_600_000, 86_400_000];
const STEP = 15 * MINUTE;
const [FROM, UNTIL] = [Date.parse('2027-01-01T00:00Z'), Date.parse('2028-01-08T00:00Z')];
const PEOPLE = ['a@example.com', 'b@example.com', 'c@example.com'];

/** The offset in hours in January, the offset between the changes, and the changes. */
const ZONES: Readonly<Record<string, readonly [number, number, string, string]>> = {
  'Europe/Berlin': [1, 2, '2027-03-28T01:00Z', '2027-10-31T01:00Z'],
  'America/New_York': [-5, -4, '2027-03-14T07:00Z', '2027-11-07T06:00Z'],
  'Australia/Lord_Howe': [11, 10.5, '2027-04-03T15:00Z', '2027-10-02T15:30Z'],
  'Pacific/Chatham': [13.75, 12.75, '2027-04-03T14:00Z', '2027-09-25T14:00Z'],
  'Asia/Kathmandu': [5.75, 5.75, '2027-01-01T00:00Z', '2027-01-01T00:00Z'],
};

const OVERRIDES = [
  { person: 'x@example.com', from: '2027-03-27T12:00Z', until: '2027-04-06T00:15Z' },
  { person: 'y@example.com', from: '2027-03-29T00:00Z', until: '2027-03-29T06:00Z' },
];

/** Who holds the pager at each step. */
function watchTheClock(zone: string, start: string, everyMs: number): (string | undefined)[] {
  const [usual, other, ...changes] = ZONES[zone]!;
  const [first, second] = changes.map((one) => Date.parse(one)) as [number, number];
  const overrides = OVERRIDES.map(
    (one) => [one.person, Date.parse(one.from), Date.parse(one.until)] as const,
  );
  const holders: (string | undefined)[] = [];
  let [turn, due, shown, lateUntil] = [-1, Date.parse(`${start}Z`), 0, 0];
  for (let at = FROM; at < UNTIL; at += STEP) {
    const clock = at + (at >= first && at < second ? other : usual) * HOUR;
    // The clock has jumped over the handover: it is when the old clock would have shown it.
    if (at > FROM && clock > due && shown < due) lateUntil = at - STEP + (due - shown);
    if (clock >= due && at >= lateUntil) [turn, due] = [turn + 1, due + everyMs];
    shown = clock;
    let holder = PEOPLE[turn % PEOPLE.length];
    for (const [person, from, until] of overrides) if (from <= at && at < until) holder = person;
    holders.push(holder);
  }
  return holders;
}

describe.each(Object.keys(ZONES))('a year in %s', (timezone) => {
  // Sundays, at times that some of these clocks skip or repeat.
  test.each([
    ['2027-01-03T02:30', '7d', 7 * DAY],
    ['2027-01-03T01:45', '1d', DAY],
    ['2027-01-03T02:00', '1d', DAY],
    ['2027-01-03T03:15', '12h', 12 * HOUR],
    ['2027-01-04T09:00', '14d', 14 * DAY],
  ])('from %s every %s', (start, every, everyMs) => {
    const rota = readRota({
      id: 'one',
      timezone,
      people: PEOPLE,
      start,
      every,
      overrides: OVERRIDES,
    });
    const expected = watchTheClock(timezone, start, everyMs);
    const shifts = shiftsBetween(rota, FROM, UNTIL);
    const holders = shifts.flatMap(({ fromMs, untilMs, people }) =>
      Array.from({ length: (Math.min(untilMs, UNTIL) - fromMs) / STEP }, () => people[0]),
    );
    expect(holders.length).toBe(expected.length);
    expect(holders.findIndex((who, i) => who !== expected[i])).toBe(-1);
    // The router asks for single instants: here those around each change of the clocks.
    for (const change of ZONES[timezone]!.slice(2).map((one) => Date.parse(String(one)))) {
      for (let at = Math.max(FROM, change - 2 * HOUR); at < change + 2 * HOUR; at += STEP) {
        expect(shiftsBetween(rota, at, at + 1)[0]?.people[0]).toBe(expected[(at - FROM) / STEP]);
      }
    }
  });
});

test('overlapping events are all on call, and holes are gaps', () => {
  const events = [
    { person: 'a', fromMs: 0, untilMs: 20 },
    { person: 'b', fromMs: 10, untilMs: 30 },
  ];
  const shifts = shiftsBetween({ turns: null, events, overrides: [] }, 5, 40);
  expect(shifts.map(({ fromMs, people }) => `${fromMs} ${people.join('')}`)).toEqual([
    '0 a',
    '10 ab',
    '20 b',
    '30 ',
  ]);
  expect(nextShift(shifts)?.fromMs).toBe(10);
});

const override = (from: string, until: string) => ({
  overrides: [{ person: 'a@example.com', from, until }],
});
const WEEKLY: Rotation = {
  id: 'one',
  timezone: 'Europe/Berlin',
  people: PEOPLE,
  start: '2027-01-04T09:00',
};

test("an override without an offset is in the rotation's zone", () => {
  const [span] = readRota({
    ...WEEKLY,
    ...override('2027-03-27T09:00', '2027-03-28T09:00'),
  }).overrides;
  expect([span!.fromMs, span!.untilMs]).toEqual([
    Date.parse('2027-03-27T08:00Z'),
    Date.parse('2027-03-28T07:00Z'),
  ]);
});

test.each([
  [{ timezone: 'Berlin' }, '/timezone'],
  [{ start: '2027-02-30T09:00' }, '/start'],
  [{ every: '90m' }, '/every'],
  [{ ical: 'https://calendar.example/' }, '/people'],
  [override('2027-03-02T09:00', '2027-03-01T09:00'), '/overrides/0/until'],
])('%j is refused at %s', (change, where) => {
  expect(() => readRota({ ...WEEKLY, ...change })).toThrow(where);
});

test.each([
  ['', '7d', 'b'],
  ['b', '7d', 'c'],
  ['b', '31d', 'c'],
  ['c', '7d', 'b'],
  ['a', '7d', 'b'],
  ['bd', '7d', 'c'],
  ['bc', '7d', undefined],
])("with overrides by '%s' in a's turn of %s, the next is %s", (covers, every, next) => {
  const overrides = covers.split('').map((one) => ({
    person: `${one}@example.com`,
    from: '2027-01-05T00:00',
    until: '2027-01-06T00:00',
  }));
  const rota = readRota({ ...WEEKLY, people: PEOPLE, start: '2027-01-04T09:00', every, overrides });
  expect(findNextShift(rota, Date.parse('2027-01-05T12:00Z'))?.people[0]?.[0]).toBe(next);
});
