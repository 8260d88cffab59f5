/** Reads shifts from iCalendar (RFC 5545), and writes them as such. Import it lazily. */
import { runInNewContext } from 'node:vm';
import { instantOf, type Span } from '@trustmonitor/alerting';
import { MINUTE_MS, cleanText } from '@trustmonitor/protocol';
import ICAL from 'ical.js';

type Component = InstanceType<typeof ICAL.Component>;
type Event = InstanceType<typeof ICAL.Event>;
type Time = InstanceType<typeof ICAL.Time>;

const MAX_SHIFTS = 2_000;
/** A rule that never matches, such as every 30 February, is searched without end. */
const MAX_READ_MS = 3_000;
const MAX_NAME = 254;

interface Period {
  readonly fromMs: number;
  readonly untilMs: number;
  /** For whole days, and for times without a zone. */
  readonly timezone: string;
}

/** Throws an error in words for people. None quotes the text, which may be any server's answer. */
export function readEvents(text: string, period: Period): Span[] {
  try {
    const read = (): Span[] => spansIn(text, period);
    return runInNewContext('read()', { read }, { timeout: MAX_READ_MS }) as Span[];
  } catch (cause) {
    if (cause instanceof Unreadable) throw cause;
    const isSlow = (cause as { code?: string }).code === 'ERR_SCRIPT_EXECUTION_TIMEOUT';
    const why = isSlow
      ? 'its repeating events take too long to expand'
      : 'it is not valid iCalendar';
    throw new Error(why, { cause });
  }
}

class Unreadable extends Error {}

function spansIn(text: string, period: Period): Span[] {
  if (!/^\s*BEGIN:VCALENDAR/i.test(text)) throw new Unreadable('it is not valid iCalendar');
  const all = new ICAL.Component(ICAL.parse(text.trimStart()) as unknown[]).getAllSubcomponents(
    'vevent',
  );
  const moved = all.filter((one) => one.hasProperty('recurrence-id'));
  const spans: Span[] = [];
  for (const component of all.filter(
    (one) => textOf(one, 'status').toUpperCase() !== 'CANCELLED',
  )) {
    const event = new ICAL.Event(component, { exceptions: [] });
    const people = peopleOf(component);
    const edits = moved.filter((one) => one !== component && textOf(one, 'uid') === event.uid);
    for (const times of timesOf(event, event.isRecurrenceException() ? [] : edits, period)) {
      if (times.untilMs <= Math.max(period.fromMs, times.fromMs)) continue;
      spans.push(...people.map((person) => ({ ...times, person })));
      if (spans.length > MAX_SHIFTS) throw new Unreadable(`it has more than ${MAX_SHIFTS} shifts`);
    }
  }
  return spans;
}

/** Leaves out the occurrences that `edits` replace: those are events of their own. */
function* timesOf(event: Event, edits: readonly Component[], period: Period) {
  const at = (time: Time, of: Component, property: string): number =>
    instantIn(time, of.getFirstProperty(property)?.getFirstParameter('tzid'), period.timezone);
  const replaced = edits.map((one) => {
    const id = one.getFirstProperty('recurrence-id');
    if (id?.getFirstParameter('range') !== undefined) {
      throw new Unreadable('it changes a series with RANGE: split the series instead');
    }
    return at(id?.getFirstValue() as Time, one, 'recurrence-id');
  });
  const { component } = event;
  const ending = component.hasProperty('dtend') ? 'dtend' : 'dtstart';
  if (!event.isRecurring() || event.isRecurrenceException()) {
    const fromMs = at(event.startDate, component, 'dtstart');
    if (fromMs < period.untilMs) yield { fromMs, untilMs: at(event.endDate, component, ending) };
    return;
  }
  // On the clock, as calendars show it: a week that spans a change of the clocks leaves no gap.
  const isOneZone = event.startDate.zone === event.endDate.zone;
  const length = isOneZone ? event.endDate.subtractDate(event.startDate) : event.duration;
  const starts = event.iterator();
  for (let start = starts.next() as Time | undefined; start; start = starts.next()) {
    const fromMs = at(start, component, 'dtstart');
    if (fromMs >= period.untilMs) return;
    const end = start.clone();
    end.addDuration(length);
    if (!replaced.includes(fromMs)) yield { fromMs, untilMs: at(end, component, 'dtstart') };
  }
}

/** Many feeds name a zone without defining it, and the runtime's rules are the more current. */
function instantIn(time: Time, zone: string | undefined, timezone: string): number {
  const { year, month, day, hour, minute, second } = time;
  const local = (name: string): number =>
    instantOf(Date.UTC(year, month - 1, day, hour, minute), name) + second * 1_000;
  if (time.isDate) return local(timezone);
  const isFloating = time.zone === ICAL.Timezone.localTimezone;
  if (time.zone === ICAL.Timezone.utcTimezone) return time.toUnixTime() * 1_000;
  try {
    return local(zone ?? timezone);
  } catch {
    if (!isFloating) return time.toUnixTime() * 1_000;
    throw new Unreadable('it uses a time zone that it does not define');
  }
}

const textOf = (component: Component, name: string): string =>
  String(component.getFirstPropertyValue(name) ?? '');

/** The addresses in its title, or else its guests who have not declined, or else its title as a name. */
function peopleOf(event: Component): string[] {
  const title = cleanText(textOf(event, 'summary').slice(0, 1_000), 'lines').trim();
  const guests = event
    .getAllProperties('attendee')
    .filter((one) => one.getFirstParameter('partstat') !== 'DECLINED')
    .map((one) => String(one.getFirstValue()));
  const addressesIn = (text: string) => text.toLowerCase().match(/[\w.+'-]+@[\w-]+(?:\.[\w-]+)*/g);
  const names = addressesIn(title) ?? addressesIn(guests.join(' ').slice(0, 5_000)) ?? [title];
  return names.filter((name) => name !== '').map((name) => name.slice(0, MAX_NAME));
}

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
