/** When one event starts, and how long it lasts. */
import { DAY_MS } from '@trustmonitor/protocol';
import { Unreadable, type Component, type Property } from './components.ts';
import { readDuration, readTime, type Time } from './values.ts';
import type { Zones } from './zones.ts';

export interface Timing {
  readonly start: Time;
  /** The length: whole days on the clock, and then an exact time. */
  readonly daysMs: number;
  readonly exactMs: number;
  /** The length as read off the clock. */
  readonly clockMs: number;
}

export interface Times {
  readonly fromMs: number;
  readonly untilMs: number;
  /** Differs from `untilMs` if the clocks change during this occurrence or the first. */
  readonly clockUntilMs: number;
}

export function readTiming(event: Component, zones: Zones): Timing {
  const [start] = event.all('DTSTART');
  if (start === undefined) throw new Unreadable('it has no start (DTSTART)');
  return measure(readTime(start), event.all('DTEND')[0] ?? event.all('DURATION')[0], zones);
}

/** `end`: a time or a duration. */
export function measure(start: Time, end: Property | undefined, zones: Zones): Timing {
  const length = end === undefined ? days(0) : readLength(start, end, zones);
  const ms = length.daysMs + length.exactMs;
  if (ms < 0) throw new Unreadable('it ends before it starts');
  if (ms > 0) return { start, ...length };
  if (start.isDate) return { start, ...days(DAY_MS) };
  throw new Unreadable('it has no length');
}

const days = (ms: number) => ({ daysMs: ms, exactMs: 0, clockMs: ms });

function readLength(start: Time, property: Property, zones: Zones): Omit<Timing, 'start'> {
  if (property.name === 'DURATION' || /^[+-]?P/i.test(property.value)) {
    const length = readDuration(property.value);
    return { ...length, clockMs: length.daysMs + length.exactMs };
  }
  const { wallMs, tzid } = readTime(property);
  if (start.tzid === null && tzid === null) return days(wallMs - start.wallMs);
  // Every occurrence has the exact length of the first (RFC 5545 section 3.8.5.3).
  const endMs = zones.instant({ wallMs, tzid: tzid ?? start.tzid });
  const clockMs = zones.get(start.tzid)(endMs) - start.wallMs;
  return { daysMs: 0, exactMs: endMs - zones.instant(start), clockMs };
}

export function placeTiming({ start, daysMs, exactMs, clockMs }: Timing, zones: Zones): Times {
  const fromMs = zones.instant(start);
  const after = (ms: number): number =>
    ms === 0 ? fromMs : zones.instant({ ...start, wallMs: start.wallMs + ms });
  return { fromMs, untilMs: after(daysMs) + exactMs, clockUntilMs: after(clockMs) };
}
