/** Writes shifts as iCalendar (RFC 5545). Import it lazily. */
import { MINUTE_MS } from '@trustmonitor/protocol';
import ICAL from 'ical.js';

type Time = InstanceType<typeof ICAL.Time>;

export interface CalendarEntry {
  readonly uid: string;
  readonly title: string;
  readonly fromMs: number;
  readonly untilMs: number;
}

export function writeCalendar(entries: readonly CalendarEntry[], nowMs: number): string {
  const utc = (ms: number): Time => ICAL.Time.fromJSDate(new Date(ms), true);
  const calendar = new ICAL.Component('vcalendar');
  calendar.addPropertyWithValue('version', '2.0');
  calendar.addPropertyWithValue('prodid', '-//TrustMonitor//On call//EN');
  calendar.addPropertyWithValue('x-wr-calname', 'On call');
  for (const { uid, title, fromMs, untilMs } of entries) {
    const event = new ICAL.Component('vevent');
    event.addPropertyWithValue('uid', uid);
    event.addPropertyWithValue('dtstamp', utc(nowMs - (nowMs % MINUTE_MS)));
    event.addPropertyWithValue('dtstart', utc(fromMs));
    event.addPropertyWithValue('dtend', utc(untilMs));
    event.addPropertyWithValue('summary', title);
    event.addPropertyWithValue('transp', 'TRANSPARENT');
    calendar.addSubcomponent(event);
  }
  return `${calendar.toString()}\r\n`;
}
