/** Writes iCalendar (RFC 5545). */
import { cleanText, MINUTE_MS } from '@trustmonitor/protocol';

export interface CalendarEntry {
  readonly uid: string;
  readonly title: string;
  readonly fromMs: number;
  readonly untilMs: number;
  readonly description?: string;
  readonly url?: string;
}

export interface Calendar {
  /** The feature that writes it, such as `On call`. */
  readonly product: string;
  readonly name: string;
  readonly entries: readonly CalendarEntry[];
}

/** Entries do not block their readers' time. */
export async function writeCalendar(calendar: Calendar, nowMs: number): Promise<string> {
  const { default: ICAL } = await import('ical.js');
  // The limit is 75 octets, and the library does not count the space that begins a continued line.
  ICAL.foldLength = 74;
  const utc = (ms: number) => ICAL.Time.fromJSDate(new Date(ms), true);
  const root = new ICAL.Component('vcalendar');
  root.addPropertyWithValue('version', '2.0');
  root.addPropertyWithValue('prodid', `-//TrustMonitor//${calendar.product}//EN`);
  // The library escapes only the properties that it knows.
  const name = ICAL.stringify.value(asText(calendar.name), 'text', ICAL.design.icalendar, '');
  root.addPropertyWithValue('x-wr-calname', name);
  for (const { uid, title, fromMs, untilMs, description, url } of calendar.entries) {
    const event = new ICAL.Component('vevent');
    event.addPropertyWithValue('uid', uid);
    event.addPropertyWithValue('dtstamp', utc(nowMs - (nowMs % MINUTE_MS)));
    event.addPropertyWithValue('dtstart', utc(fromMs));
    event.addPropertyWithValue('dtend', utc(untilMs));
    event.addPropertyWithValue('summary', asText(title));
    if (description !== undefined) event.addPropertyWithValue('description', asText(description));
    if (url !== undefined) event.addPropertyWithValue('url', url);
    event.addPropertyWithValue('transp', 'TRANSPARENT');
    root.addSubcomponent(event);
  }
  return `${root.toString()}\r\n`;
}

/** The library would leave a carriage return unescaped. */
const asText = (text: string): string => cleanText(text, 'lines').replaceAll(/\r\n?/g, '\n');
