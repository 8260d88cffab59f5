/** Shifts from calendars, as their makers write them. */
import { expect, test } from 'vitest';
import { readEvents } from '../../../src/alerting/on-call/ical.ts';

const PERIOD = {
  fromMs: Date.parse('2027-03-15T00:00Z'),
  untilMs: Date.parse('2027-04-12T00:00Z'),
  timezone: 'America/New_York',
};
const event = (lines: string): string => `BEGIN:VEVENT\n${lines}\nEND:VEVENT`;
const short = (ms: number): string => new Date(ms).toISOString().slice(5, 16);
const read = (...parts: string[]): string[] =>
  readEvents(
    ['BEGIN:VCALENDAR', ...parts, 'END:VCALENDAR', ''].join('\n').replaceAll('\n', '\r\n'),
    PERIOD,
  ).map(({ person, fromMs, untilMs }) => `${person} ${short(fromMs)} ${short(untilMs)}`);

const WEEKLY = `UID:1\nSUMMARY:On call: Ada@example.com\nRRULE:FREQ=WEEKLY
DTSTART;TZID=Europe/Berlin:20260105T090000\nDTEND;TZID=Europe/Berlin:20260112T090000`;

test('a series keeps its local time, without its excluded, moved and cancelled weeks', () => {
  expect(
    read(
      event(`${WEEKLY}\nEXDATE;TZID=Europe/Berlin:20270308T090000`),
      event(`UID:1\nRECURRENCE-ID;TZID=Europe/Berlin:20270329T090000\nSUMMARY:ben@example.com
DTSTART:20270330T070000Z\nDTEND:20270405T070000Z`),
      event(`UID:1\nRECURRENCE-ID:20270405T070000Z\nSTATUS:CANCELLED\nDTSTART:20270405T070000Z`),
    ),
  ).toEqual([
    'ada@example.com 03-15T08:00 03-22T08:00',
    'ada@example.com 03-22T08:00 03-29T07:00',
    'ben@example.com 03-30T07:00 04-05T07:00',
  ]);
});

test("whole days are in the rotation's zone, and guests or names say who it is", () => {
  const day = 'DTSTART;VALUE=DATE:20270320\nDTEND;VALUE=DATE:20270321';
  const guests = 'ATTENDEE:mailto:cy@example.com\nATTENDEE;PARTSTAT=DECLINED:mailto:di@example.com';
  expect(
    read(event(`UID:1\nSUMMARY:Duty\n${day}\n${guests}`), event(`UID:2\nSUMMARY:Ada L\n${day}`)),
  ).toEqual(['cy@example.com 03-20T04:00 03-21T04:00', 'Ada L 03-20T04:00 03-21T04:00']);
});

test("Outlook's own zones are read from the file, and refused if it lacks them", () => {
  const shift = event(
    'UID:1\nSUMMARY:Ada\nDTSTART;TZID=India Standard Time:20270320T090000\nDURATION:PT8H',
  );
  const zone = `BEGIN:VTIMEZONE\nTZID:India Standard Time\nBEGIN:STANDARD\nDTSTART:16010101T000000
TZOFFSETFROM:+0530\nTZOFFSETTO:+0530\nEND:STANDARD\nEND:VTIMEZONE`;
  expect(read(zone, shift)).toEqual(['Ada 03-20T03:30 03-20T11:30']);
  expect(() => read(shift)).toThrow('a time zone that it does not define');
});

test('a page, a cut file and an endless series are refused without quoting them', () => {
  expect(() => readEvents('<html>planted', PERIOD)).toThrow(/^it is not valid iCalendar$/);
  expect(() => readEvents('BEGIN:VCALENDAR\r\nplanted', PERIOD)).toThrow(
    /^it is not valid iCalendar$/,
  );
  const never =
    'UID:1\nSUMMARY:Ada\nDTSTART:20270101T000000Z\nRRULE:FREQ=DAILY;BYMONTH=2;BYMONTHDAY=30';
  expect(() => read(event(never))).toThrow('take too long');
});
