/** Times, durations and repeat rules as they are written. A wall time is a clock's reading, as if in UTC. */
import { DAY_MS } from '@trustmonitor/protocol';
import ICAL from 'ical.js';
import { RRuleTemporal } from 'rrule-temporal';
import { Unreadable, type Property } from './components.ts';

export interface Time {
  readonly wallMs: number;
  readonly isDate: boolean;
  /** Null for a date, and for a time without a zone. */
  readonly tzid: string | null;
}

const writeWallTime = (ms: number): string => new Date(ms).toISOString().replace(/[-:]|\..*/g, '');

export function readTime({ name, parameters, value }: Property): Time {
  const [, day, time, utc] =
    /^(\d{8})(?:T(\d{6}|\d{4}))?(Z)?$/i.exec(value.replace(/[-:]/g, '')) ?? [];
  const written = `${day ?? ''}T${(time ?? '').padEnd(6, '0')}`;
  const wallMs = Date.parse(written.replace(/^(....)(..)(..T..)(..)(..)$/, '$1-$2-$3:$4:$5Z'));
  if (Number.isNaN(wallMs) || writeWallTime(wallMs) !== written) {
    throw new Unreadable(`its ${name} is not a time such as 20270104T090000Z`);
  }
  if (time === undefined) return { wallMs, isDate: true, tzid: null };
  return { wallMs, isDate: false, tzid: utc === undefined ? (parameters['tzid'] ?? null) : 'UTC' };
}

/** One property for each value of a list. */
export const splitValues = (property: Property): Property[] =>
  (property.value.match(/[^,\s]+/g) ?? []).map((value) => ({ ...property, value }));

const LONGEST_MS = 100 * 366 * DAY_MS;

/** Days follow the clock, and hours are exact (RFC 5545 section 3.3.6). */
export function readDuration(text: string): { daysMs: number; exactMs: number } {
  try {
    const duration = ICAL.Duration.fromString(text.toUpperCase());
    if (!(duration.toSeconds() * 1_000 < LONGEST_MS)) throw new RangeError('too long');
    const daysMs = (duration.isNegative ? -1 : 1) * (duration.weeks * 7 + duration.days) * DAY_MS;
    return { daysMs, exactMs: duration.toSeconds() * 1_000 - daysMs };
  } catch {
    throw new Unreadable('its DURATION is not a length such as PT12H');
  }
}

/** A rule is expanded without a pause, so these bound how long the process does nothing else. */
const LIMITS = { maxIterations: 10_000, maxCandidateEvaluations: 20_000 };

/** The library ignores others, so a misspelt UNTIL would never end. */
const RULE_PART =
  /^(?:FREQ|COUNT|INTERVAL|WKST|RSCALE|SKIP|BY(?:SECOND|MINUTE|HOUR|(?:MONTH|YEAR)?DAY|WEEKNO|MONTH|SETPOS))=/;

/** Expands on the wall clock. The caller applies `until`, which needs the zone. */
export function readRule({ name, value }: Property) {
  const parts = value.toUpperCase().replace(/\s/g, '').split(';');
  const end = parts.find((part) => part.startsWith('UNTIL='))?.slice('UNTIL='.length);
  const until = end === undefined ? null : readTime({ name: 'UNTIL', parameters: {}, value: end });
  // Some programs write "no limit" as COUNT=-1.
  const rule = parts.filter((part) => !/^(?:$|UNTIL=|X-|COUNT=-1$)/.test(part));
  if (!rule.every((part) => RULE_PART.test(part)))
    throw new Unreadable(`its ${name} has an unknown part`);
  const expand = (startMs: number, fromMs: number, toMs: number): number[] => {
    const lastMs = Math.min(toMs, (until?.wallMs ?? Infinity) + DAY_MS);
    if (lastMs < Math.max(fromMs, startMs)) return [];
    try {
      const rruleString = `DTSTART:${writeWallTime(startMs)}Z\nRRULE:${rule.join(';')}`;
      return new RRuleTemporal({ rruleString, ...LIMITS })
        .between(new Date(fromMs), new Date(lastMs), true)
        .map(({ epochMilliseconds }) => epochMilliseconds);
    } catch {
      throw new Unreadable(`its ${name} is not valid, or repeats too often`);
    }
  };
  return { until, expand };
}
