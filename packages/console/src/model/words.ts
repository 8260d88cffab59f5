/** Formats times, durations and numbers. */
import { MINUTE_MS, formatSpan, percentOf, replaceTimes } from '@trustmonitor/protocol';
import { serverNow } from './server-time.ts';

const SECOND = 1_000;

/** Like `formatSpan`, but signed and more precise below a minute: `2 h 5 min`, `1.25 s`, `84 ms`. */
export function duration(ms: number): string {
  const size = Math.abs(ms);
  if (size < SECOND) return `${Math.round(ms)} ms`;
  if (size < 10 * SECOND) return `${trimmed(ms / SECOND, 2)} s`;
  if (size < MINUTE_MS) return `${trimmed(ms / SECOND, 1)} s`;
  return `${ms < 0 ? '-' : ''}${formatSpan(size)}`;
}

const trimmed = (value: number, digits: number): string =>
  value.toFixed(digits).replace(/\.?0+$/, '');

/** One unit: `12 s`, `5 min`, `3 h`, `2 d`. */
export function roughly(ms: number): string {
  const [count, unit] = formatSpan(ms - (ms % SECOND)).split(' ');
  return `${count} ${unit}`;
}

/** Rounded as in messages and reports, to a second at least: `42 s`, `2 h 5 min`. */
export const lasted = (ms: number): string => formatSpan(Math.max(SECOND, ms));

export const ago = (at: string, nowMs: number): string => `${roughly(nowMs - Date.parse(at))} ago`;

/** From microseconds: `0.42 ms`, `84 ms`, `1.25 s`. */
export function latency(us: number | null): string {
  if (us === null) return '–';
  if (us < 10_000) return `${trimmed(us / 1_000, us < 1_000 ? 2 : 1)} ms`;
  return duration(us / 1_000);
}

/** Never rounded up to 100 %: one failure shows. */
export function percent(ratio: number | null): string {
  if (ratio === null) return '–';
  if (ratio >= 1) return '100 %';
  const digits = ratio >= 0.9999 ? 4 : ratio >= 0.99 ? 3 : 2;
  return `${percentOf(ratio, digits).toFixed(digits)} %`;
}

export const capitalised = (word: string): string => word.charAt(0).toUpperCase() + word.slice(1);

/** `incident.opened` is "Incident opened". */
export const eventWords = (type: string): string =>
  capitalised(type.replace(/[._-]/g, ' ').replace(/^sl[oa]\b/, (word) => word.toUpperCase()));

const SIZES = ['B', 'kB', 'MB', 'GB', 'TB', 'PB'];

export function bytes(count: number): string {
  const power = SIZES.findIndex((_, i) => Math.abs(count) < 1_000 ** (i + 1));
  const unit = power < 0 ? SIZES.length - 1 : power;
  return `${trimmed(count / 1_000 ** unit, 1)} ${SIZES[unit]}`;
}

export const plural = (count: number, one: string, many = `${one}s`): string =>
  `${count} ${count === 1 ? one : many}`;

/** `2 of 3 regions`. A single region is no share. */
export const regionShare = (count: number, all: number): string =>
  all === 1 ? plural(count, 'region') : `${count} of ${all} regions`;

/** Abbreviates a digest, visibly, to a length that still identifies it. */
export const shortDigest = (hex: string): string => `${hex.slice(0, 12)}…`;

const dateFormat = (options: Intl.DateTimeFormatOptions) =>
  new Intl.DateTimeFormat('en-GB', options);

export const SHORT_TIME = dateFormat({ timeStyle: 'short' });
export const EXACT_TIME = dateFormat({ timeStyle: 'medium' });
export const SHORT_DATE = dateFormat({ day: 'numeric', month: 'short' });
export const DATE_TIME = dateFormat({ dateStyle: 'medium', timeStyle: 'long' });

const ZONED = { hour: '2-digit', minute: '2-digit', timeZoneName: 'short' } as const;
export const CLOCK = dateFormat(ZONED);
const DAY_AND_CLOCK = dateFormat({ ...ZONED, day: 'numeric', month: 'short' });
const DATE_AND_CLOCK = dateFormat({ ...ZONED, day: 'numeric', month: 'short', year: 'numeric' });

/** `04:41 CET`, with the date if it is not today: `22 Dec, 04:41 CET`. */
export function clockOf(at: Date, nowMs: number = serverNow()): string {
  const isToday = at.toDateString() === new Date(nowMs).toDateString();
  return (isToday ? CLOCK : DAY_AND_CLOCK).format(at);
}

/** A sentence of the server's, with its times in the reader's zone. */
export const withLocalTimes = (text: string): string =>
  replaceTimes(text, (atMs) => {
    const at = new Date(atMs);
    return at.getFullYear() === new Date(serverNow()).getFullYear()
      ? clockOf(at)
      : DATE_AND_CLOCK.format(at);
  });

/** A list that is read for its count ends here. */
export const MAX_COUNTED = 100;

export const cappedCount = (count: number): string =>
  count < MAX_COUNTED ? String(count) : `${MAX_COUNTED - 1}+`;
