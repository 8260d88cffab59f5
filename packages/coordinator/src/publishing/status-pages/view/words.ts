/** Fills in a language's sentences, and formats numbers and times for it. */
import { formatSpan, percentOf, type BadgePeriod, type PagePeriod } from '@trustmonitor/protocol';
import { markup, type Markup } from '../../../platform/runtime/markup.ts';
import type { Words } from '../languages/index.ts';
import { nameOffset, toWallMs } from './zone.ts';

export function fill(sentence: string, values: Readonly<Record<string, string | number>>): string {
  return sentence.replaceAll(/\{(\w+)\}/g, (_, name: string) => String(values[name] ?? ''));
}

/** For `{link|words}`, the value is the link's address, or makes the link from its words. */
export function fillMarkup(
  sentence: string,
  values: Readonly<Record<string, string | number | Markup | ((label: string) => Markup)>>,
): Markup {
  const parts = sentence.split(/\{([^}]+)\}/).map((part, i) => {
    if (i % 2 === 0) return markup`${part}`;
    const [name = '', label] = part.split('|');
    const value = values[name] ?? null;
    if (typeof value === 'function') return value(label ?? '');
    return label === undefined ? markup`${value}` : markup`<a href="${value}">${label}</a>`;
  });
  return markup`${parts}`;
}

/** Isolates right-to-left text, so that it does not reorder its surroundings (UAX #9). */
export function isolated(text: string): string {
  return /[\u0590-\u08FF\uFB1D-\uFDFF\uFE70-\uFEFC]/.test(text) ? `\u2068${text}\u2069` : text;
}

/** Keeps a date or an address in order inside right-to-left text. */
export const leftToRight = (text: string, { dir }: Words): string =>
  dir === 'rtl' ? `\u2066${text}\u2069` : text;

const formats = new Map<string, Intl.NumberFormat>();

/** With Latin digits, like the dates. Formats are slow to make, so they are kept. */
function formatNumber(
  value: number,
  { tag }: Words,
  unit?: string,
  unitDisplay: 'short' | 'long' = 'short',
): string {
  const key = `${tag} ${unit ?? ''} ${unitDisplay}`;
  const style = unit === undefined ? {} : ({ style: 'unit', unit, unitDisplay } as const);
  const format = formats.getOrInsertComputed(
    key,
    () => new Intl.NumberFormat(tag, { numberingSystem: 'latn', ...style }),
  );
  return format.format(value);
}

/** `99.953 %`; rounded down, so that 100 % means 100 %. */
export const percent = (share: number, words: Words): string =>
  leftToRight(`${formatNumber(percentOf(share, 3), words)} %`, words);

export const formatMilliseconds = (us: number, words: Words): string =>
  formatNumber(Math.max(1, Math.round(us / 1_000)), words, 'millisecond');

/** `2026-01-31 12:00 UTC`, or `2026-01-31 13:00 UTC+1` in a page's zone. */
export function formatTime(atMs: number, zone?: string, hasSeconds = false): string {
  const text = new Date(toWallMs(atMs, zone)).toISOString();
  return `${text.slice(0, 10)} ${text.slice(11, hasSeconds ? 19 : 16)} ${nameOffset(atMs, zone)}`;
}

/** In UTC; the page's script converts it to local time. */
export const timeOf = (atMs: number): Markup =>
  markup`<time datetime="${new Date(atMs).toISOString()}">${formatTime(atMs)}</time>`;

export const formatDay = (atMs: number, zone?: string): string =>
  new Date(toWallMs(atMs, zone)).toISOString().slice(0, 10);

/** A day of the page's zone, which the page's script only spells out. */
export const dateOf = (atMs: number, { timezone }: Words): Markup =>
  markup`<time>${formatDay(atMs, timezone)}</time>`;

const UNITS: Readonly<Record<string, string>> = { d: 'day', h: 'hour', min: 'minute', s: 'second' };

/** To the second: `1 min 30 s`. */
export function formatSeconds(ms: number, words: Words): string {
  const english = formatSpan(ms);
  if (words.tag === 'en') return english;
  return english.replaceAll(/(\d+) (\w+)/g, (_, count: string, unit: string) =>
    formatNumber(Number(count), words, UNITS[unit]),
  );
}

/** To the minute, and never less than one: `1 h 5 min`. */
export const formatMinutes = (ms: number, words: Words): string =>
  formatSeconds(Math.max(1, Math.round(ms / 60_000)) * 60_000, words);

const splitPeriod = (period: BadgePeriod) =>
  period === 365 ? ([1, 'year'] as const) : ([period, 'day'] as const);

/** `24 hours`, `30 days`, `1 year` */
export function namePeriod(period: BadgePeriod, words: Words): string {
  if (period === 1) return formatHours(24, words);
  const [count, unit] = splitPeriod(period);
  return formatNumber(count, words, unit, 'long');
}

export const formatHours = (hours: number, words: Words): string =>
  formatNumber(hours, words, 'hour', 'long');

/** `90 days ago`, `today` */
export function namePeriodEnds(period: PagePeriod, { tag }: Words): [from: string, to: string] {
  const [count, unit] = splitPeriod(period);
  const locale = `${tag}-u-nu-latn`;
  return [
    new Intl.RelativeTimeFormat(locale).format(-count, unit),
    new Intl.RelativeTimeFormat(locale, { numeric: 'auto' }).format(0, 'day'),
  ];
}
