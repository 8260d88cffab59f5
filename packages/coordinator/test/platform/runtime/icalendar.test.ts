import ICAL from 'ical.js';
import { expect, test } from 'vitest';
import { writeCalendar } from '../../../src/platform/runtime/icalendar.ts';

test('a name or a title cannot begin a line of its own', async () => {
  const text = 'a, b; c\\\r\nEND:VEVENT\rX:y';
  const entries = [{ uid: 'one', title: text, description: text, fromMs: 0, untilMs: 60_000 }];
  const written = await writeCalendar({ product: 'Test', name: text, entries }, 0);
  expect(written.replaceAll('\r\n', '')).not.toMatch(/[\r\n]/);
  expect(written).toMatch(/^X-WR-CALNAME:a\\, b\\; c\\\\\\nEND:VEVENT/m);
  const events = ICAL.Component.fromString(written).getAllSubcomponents('vevent');
  expect(events.map((one) => one.getFirstPropertyValue('summary'))).toEqual([
    expect.stringMatching(/^a, b; c\\\nEND:VEVENT.?X:y$/s),
  ]);
});
