// @module-tag scenario
/**
 * Generated calendars give the occurrences that Debian's python3-recurring-ical-events gives, across changes
 * of the clocks. They avoid what its version 2.0 reads against RFC 5545: local times that are skipped or
 * repeated, an UNTIL within an hour of a start, a DURATION in days, and cancelled events.
 */
import { spawn, spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { instantOf } from '@trustmonitor/alerting';
import { DAY_MS, HOUR_MS } from '@trustmonitor/protocol';
import { because } from '@trustmonitor/testkit';
import * as fc from 'fast-check';
import { expect, onTestFinished, test } from 'vitest';
import { readOccurrences } from '../../../../src/recipients/on-call/ical/occurrences.ts';

const PYTHON = '/usr/bin/python3';
const isMissing = spawnSync(PYTHON, ['-c', 'import recurring_ical_events']).status !== 0;

const OWN_ZONE = `BEGIN:VTIMEZONE\nTZID:Office
BEGIN:STANDARD\nDTSTART:16010101T030000\nTZOFFSETFROM:+0200\nTZOFFSETTO:+0100
RRULE:FREQ=YEARLY;BYDAY=-1SU;BYMONTH=10\nEND:STANDARD
BEGIN:DAYLIGHT\nDTSTART:16010101T020000\nTZOFFSETFROM:+0100\nTZOFFSETTO:+0200
RRULE:FREQ=YEARLY;BYDAY=-1SU;BYMONTH=3\nEND:DAYLIGHT\nEND:VTIMEZONE`;
const ALIASES: Record<string, string> = {
  Office: 'Europe/Berlin',
  'Pacific Standard Time': 'America/Los_Angeles',
};

const series = fc.record({
  zone: fc.constantFrom(
    'Europe/Berlin',
    'America/New_York',
    'Australia/Lord_Howe',
    'UTC',
    'date',
    'floating',
    ...Object.keys(ALIASES),
  ),
  day: fc.integer({ min: -40, max: 60 }),
  hour: fc.constantFrom(7, 9, 9.5),
  hours: fc.constantFrom(8, 12, 24, 72, 168),
  rule: fc.constantFrom(
    null,
    'DAILY',
    'WEEKLY',
    'WEEKLY;BYDAY=MO,TH,SU',
    'WEEKLY;WKST=SU;BYDAY=SA,SU',
    'MONTHLY',
    'MONTHLY;BYDAY=-1SU',
    'MONTHLY;BYMONTHDAY=1,-1',
    'MONTHLY;BYDAY=MO,TU,WE,TH,FR;BYSETPOS=-1',
  ),
  interval: fc.integer({ min: 1, max: 3 }),
  end: fc.constantFrom('never', 'COUNT', 'UNTIL'),
  count: fc.integer({ min: 1, max: 12 }),
  changes: fc.uniqueArray(
    fc.record({
      week: fc.nat(9),
      kind: fc.constantFrom('EXDATE', 'RDATE', 'moved', 'moved twice'),
      isUtc: fc.boolean(),
      byDays: fc.integer({ min: -2, max: 2 }),
    }),
    { selector: ({ week }) => week, maxLength: 5 },
  ),
});
type Series = typeof series extends fc.Arbitrary<infer T> ? T : never;

const stamp = (ms: number): string => new Date(ms).toISOString().replace(/[-:]|\..*/g, '');

function writeTime(zone: string, wallMs: number, isUtc = false): string {
  if (zone === 'date') return `;VALUE=DATE:${stamp(wallMs).slice(0, 8)}`;
  if (zone === 'floating') return `:${stamp(wallMs)}`;
  if (isUtc || zone === 'UTC') return `:${stamp(instantOf(wallMs, ALIASES[zone] ?? zone))}Z`;
  return `;TZID=${zone}:${stamp(wallMs)}`;
}

function writeSeries({ zone, rule, count, ...one }: Series, uid: number, fromMs: number): string[] {
  const startMs = fromMs + one.day * DAY_MS + one.hour * HOUR_MS;
  const lengthMs = Math.max(one.hours, zone === 'date' ? 24 : 0) * HOUR_MS;
  const event = (sequence: number, atMs: number, lines: string[]): string =>
    [
      `BEGIN:VEVENT\nUID:${uid}\nSUMMARY:${uid}.${sequence}\nSEQUENCE:${sequence}`,
      `DTSTART${writeTime(zone, atMs)}\nDTEND${writeTime(zone, atMs + lengthMs)}`,
      ...lines,
      'END:VEVENT',
    ].join('\n');
  const until = writeTime(zone, startMs + count * 7 * DAY_MS + 2 * HOUR_MS, true).split(':')[1]!;
  const end = { never: '', COUNT: `;COUNT=${count}`, UNTIL: `;UNTIL=${until}` }[one.end];
  const lines = rule === null ? [] : [`RRULE:FREQ=${rule};INTERVAL=${one.interval}${end}`];
  const edits: string[] = [];
  for (const { week, kind, isUtc, byDays } of one.changes) {
    const atMs = startMs + week * 7 * DAY_MS;
    const edit = (sequence: number) =>
      event(sequence, atMs + byDays * sequence * DAY_MS, [`RECURRENCE-ID${writeTime(zone, atMs)}`]);
    if (kind === 'moved') edits.push(edit(1));
    else if (kind === 'moved twice') edits.push(edit(2), edit(1));
    else lines.push(kind + writeTime(zone, atMs, isUtc && kind === 'EXDATE'));
  }
  return [...edits, event(0, startMs, lines)];
}

test.skipIf(because('python3-recurring-ical-events is not installed', isMissing))(
  'agrees with the judge',
  async () => {
    const judge = spawn(PYTHON, [join(import.meta.dirname, 'judge.py')], {
      stdio: ['pipe', 'pipe', 'inherit'],
    });
    onTestFinished(() => void judge.kill());
    const answers = createInterface(judge.stdout)[Symbol.asyncIterator]();
    const seasons = fc.constantFrom(Date.UTC(2027, 1, 15), Date.UTC(2027, 8, 15));
    const agrees = fc.property(
      seasons,
      fc.array(series, { minLength: 1, maxLength: 3 }),
      async (fromMs, all) => {
        const events = all.flatMap((one, uid) => writeSeries(one, uid, fromMs));
        const text = ['BEGIN:VCALENDAR', OWN_ZONE, ...events, 'END:VCALENDAR'].join('\n');
        const untilMs = fromMs + 75 * DAY_MS;
        // It is an hour off at the edges of its period.
        judge.stdin.write(
          `${JSON.stringify({ text, fromMs: fromMs - DAY_MS, untilMs: untilMs + DAY_MS })}\n`,
        );
        const theirs = JSON.parse((await answers.next()).value as string) as [
          string,
          number,
          number,
        ][];
        const { occurrences, skipped } = await readOccurrences(Buffer.from(text), {
          fromMs,
          untilMs,
          timezone: 'UTC',
        });
        const show = (title: string, ...times: number[]) => [title, ...times.map(stamp)].join(' ');
        expect([...skipped.values()]).toEqual([]);
        expect(
          occurrences.map((one) => show(one.event.text('SUMMARY'), one.fromMs, one.untilMs)).sort(),
          text,
        ).toEqual(
          theirs
            .filter(([, from, until]) => until > fromMs && from < untilMs)
            .map((one) => show(...one))
            .sort(),
        );
      },
    );
    await fc.assert(agrees, { numRuns: 300 });
  },
);
