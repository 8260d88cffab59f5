/** Shifts from calendars, as their makers write them. */
import { expect, test } from 'vitest';
import { readShifts } from '../../../../src/recipients/on-call/ical/read.ts';

const PERIOD = {
  fromMs: Date.parse('2027-03-15T00:00Z'),
  untilMs: Date.parse('2027-04-12T00:00Z'),
  timezone: 'America/New_York',
};
const hasAccount = (who: string) => ['Ada', 'Ben Example', 'Zoë', 'cy@example.com'].includes(who);
const event = (lines: string): string => `BEGIN:VEVENT\n${lines}\nEND:VEVENT`;
const short = (ms: number): string => new Date(ms).toISOString().slice(5, 16);

/** Each character is one byte. */
async function read(...parts: string[]): Promise<string[]> {
  const text = ['BEGIN:VCALENDAR', ...parts, 'END:VCALENDAR', '']
    .join('\n')
    .replaceAll('\n', '\r\n');
  const { events, skipped } = await readShifts(Buffer.from(text, 'latin1'), PERIOD, hasAccount);
  return [
    ...events.map((one) => `${one.person} ${short(one.fromMs)} ${short(one.untilMs)}`),
    ...skipped,
  ];
}

const WEEKLY = `UID:1\nSUMMARY:On call: Ada@example.com\nRRULE:FREQ=WEEKLY
DTSTART;TZID=Europe/Berlin:20260105T090000\nDTEND;TZID=Europe/Berlin:20260112T090000`;

test('a series keeps its local time, without its excluded, moved and cancelled weeks', async () => {
  expect(
    await read(
      event(`${WEEKLY}\nEXDATE;TZID=Europe/Berlin:20270308T090000`),
      event(`UID:1\nRECURRENCE-ID;TZID=Europe/Berlin:20270329T090000\nSUMMARY:ben@example.com
DTSTART:20270329T070000Z\nDTEND:20270404T070000Z`),
      event(`UID:1\nRECURRENCE-ID:20270405T070000Z\nSTATUS:CANCELLED\nDTSTART:20270405T070000Z`),
    ),
  ).toEqual([
    'ada@example.com 03-15T08:00 03-22T08:00',
    'ada@example.com 03-22T08:00 03-29T07:00',
    'ben@example.com 03-29T07:00 04-04T07:00',
  ]);
});

const ADA = 'UID:1\nSUMMARY:Ada\nDTSTART;TZID=Europe/Berlin:20270316T090000\nDURATION:PT8H';
const DAYS = 'UID:1\nSUMMARY:Ada\nDTSTART;VALUE=DATE:20270316\nRRULE:FREQ=DAILY';
const THRICE = `${ADA}\nRRULE:FREQ=DAILY;COUNT=3`;
const BEN = 'UID:1\nSUMMARY:Ben\nDTSTART:20270320T080000Z\nDURATION:PT8H';

test.each([
  ['EXDATE in UTC', [`${THRICE}\nEXDATE:20270316T080000Z,20270317T080000Z`], 'A18'],
  ['EXDATE as a day', [`${THRICE}\nEXDATE;VALUE=DATE:20270317`], 'A16 A18'],
  ['UNTIL in UTC', [`${ADA}\nRRULE:FREQ=DAILY;UNTIL=20270317T080000Z`], 'A16 A17'],
  ['UNTIL as a day', [`${ADA}\nRRULE:FREQ=DAILY;UNTIL=20270317`], 'A16 A17'],
  ["UNTIL as the last day's start", [`${DAYS};UNTIL=20270316T230000Z`], 'A16 A17'],
  ["UNTIL as the last day's end", [`${DAYS};UNTIL=20270318T035959Z`], 'A16 A17'],
  [
    'RDATE',
    [`${ADA}\nRDATE:20270318T080000Z\nRDATE;VALUE=PERIOD:20270320T090000Z/P2D`],
    'A16 A18 A20',
  ],
  ['a rule that never matches', [`${ADA}\nRRULE:FREQ=DAILY;BYMONTH=2;BYMONTHDAY=30`], 'A16'],
  ['SEQUENCE', [`${BEN}\nSEQUENCE:2`, `${THRICE}\nSEQUENCE:1`], 'B20'],
  ['one UID for several shifts', [ADA, BEN], 'A16 B20'],
  ['a cancelled version', [ADA, `${ADA}\nSEQUENCE:1\nSTATUS:CANCELLED`], ''],
  ['RANGE', [THRICE, `${BEN}\nRECURRENCE-ID;RANGE=THISANDFUTURE:20270317T080000Z`], 'A16 B21 B20'],
  [
    "Exchange's swapped day",
    [`${DAYS};COUNT=3`, `${BEN}\nRECURRENCE-ID;TZID=W. Europe Standard Time:20270317T000000`],
    'A16 A18 B20',
  ],
  ['dates without VALUE', ['SUMMARY:Ada\nDTSTART:20270316\nDTEND:20270317'], 'A16'],
])('reads %s', async (_, events, expected) => {
  const shifts = await read(...events.map(event));
  expect(shifts.map((one) => one.charAt(0) + one.slice(7, 9)).join(' ')).toBe(expected);
});

test.each([
  ['Ada L', ['Ada L']],
  ['Ada (user) is on call for schedule: Primary.', ['Ada']],
  ['On Call - Ben Example - Ada\nATTENDEE:ben@old.example', ['Ben Example']],
  ['On call: Ben Example', ['Ben Example']],
  ['On-call (Payments) - Ada\\, Di', ['Ada', 'Di']],
  ['[L1] Ada', ['Ada']],
  ['Holiday: Ada', ['Holiday: Ada']],
  ['Ada: off duty', ['Ada: off duty']],
  ['Zo\xC3\n \xAB', ['Zoë']],
  [
    'Duty\nATTENDEE:mailto:cy@example.com\nATTENDEE;PARTSTAT=DECLINED:mailto:di@example.com',
    ['cy@example.com'],
  ],
  ['Duty\nATTENDEE;CN="Cy: B";EMAIL=cy@example.com:urn:uuid:1', ['cy@example.com']],
  ['Ada\nBEGIN:VALARM\nATTENDEE:mailto:cy@example.com\nEND:VALARM', ['Ada']],
])("%j names %j, for a day in the rotation's zone", async (title, people) => {
  expect(await read(event(`SUMMARY:${title}\nDTSTART;VALUE=DATE:20270320`))).toEqual(
    people.map((one) => `${one} 03-20T04:00 03-21T04:00`),
  );
});

test.each(['Customized Time Zone', 'India Standard Time', '/mozilla.org/20050126_1/Asia/Kolkata'])(
  'knows the zone %s',
  async (name) => {
    const zone = `BEGIN:VTIMEZONE\nTZID:Customized Time Zone\nBEGIN:STANDARD\nDTSTART:16010101T000000
TZOFFSETFROM:+0530\nTZOFFSETTO:+0530\nEND:STANDARD\nEND:VTIMEZONE`;
    expect(await read(event(ADA.replace('Europe/Berlin', name)), zone)).toEqual([
      'Ada 03-16T03:30 03-16T11:30',
    ]);
  },
);

test.each([
  ['no colon', 'it has no start'],
  ['DTSTART:20270230T090000Z', 'its DTSTART is not a time'],
  ['DTSTART:20270320T090000Z', 'it has no length'],
  ['DTSTART:20270320\nDURATION:P999999999W', 'its DURATION'],
  ['DTSTART;TZID=Mars:20270320T090000\nDURATION:PT1H', 'its time zone'],
  ['DTSTART:20270320\nRRULE:FREQ=SOMETIMES', 'its RRULE'],
  ['DTSTART:20270320\nRRULE:FREQ=DAILY;UNTL=20270321', 'its RRULE'],
  ['DTSTART:20270320\nRRULE:FREQ=SECONDLY', 'its RRULE'],
])('skips and names an event with %j', async (lines, why) => {
  expect(await read(event(`SUMMARY:Odd\n${lines}`), event(ADA))).toEqual([
    'Ada 03-16T08:00 03-16T16:00',
    expect.stringMatching(`^"Odd".* in line 2: ${why}`),
  ]);
});

test.each(['<html>planted', `BEGIN:VCALENDAR\n${event(ADA)}\nplanted`])(
  'refuses %j without quoting it',
  async (text) => {
    await expect(readShifts(Buffer.from(text), PERIOD, hasAccount)).rejects.toThrow(
      /^it is (?!.*planted)/,
    );
  },
);

test('reads years of history, and lets other work run meanwhile', async () => {
  const past = Array.from({ length: 6_800 }, (_, i) => {
    const day = new Date(PERIOD.fromMs - (i + 1) * 86_400_000)
      .toISOString()
      .slice(0, 10)
      .replaceAll('-', '');
    const at = `;TZID=Europe/Berlin:${day}T090000`;
    return event(
      `${i < 1_800 ? `UID:1\nRECURRENCE-ID${at}` : `UID:${day}`}\nSUMMARY:Ben\nDTSTART${at}\nDURATION:PT8H`,
    );
  });
  let hasPaused = false;
  setImmediate(() => (hasPaused = true));
  const shifts = await read(event(`${ADA.replace('2027', '2007')}\nRRULE:FREQ=DAILY`), ...past);
  expect([shifts.length, shifts[0], hasPaused]).toEqual([28, 'Ada 03-15T08:00 03-15T16:00', true]);
});
