/** Fills in a language's sentences, and formats numbers and times for it. */
import { formatCoverage, formatSpan, percentOf } from '@trustmonitor/protocol';
import { markup, type Markup } from '../../../platform/runtime/markup.ts';
import type { Words } from '../languages/index.ts';
import type { PageView, State } from './view.ts';

/** A shape for each state, so that none relies on colour alone. */
export const STATE_SIGNS: Readonly<Record<State, string>> = {
  operational: '✓',
  degraded: '~',
  partial: '◐',
  down: '✕',
  maintenance: '⚒',
  unknown: '?',
};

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

/** A declared partial outage says nothing about regions. */
export function headlineOf({ state, isDeclared, words }: PageView): string {
  return isDeclared && state === 'partial' ? words.page.partialOutage : words.headlines[state];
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
function formatNumber(value: number, { tag }: Words, unit?: string): string {
  const key = `${tag} ${unit ?? ''}`;
  const style = unit === undefined ? {} : ({ style: 'unit', unit } as const);
  const format =
    formats.get(key) ?? new Intl.NumberFormat(tag, { numberingSystem: 'latn', ...style });
  formats.set(key, format);
  return format.format(value);
}

/** `99.953 %`; rounded down, so that 100 % means 100 %. */
export const percent = (share: number, words: Words): string =>
  leftToRight(`${formatNumber(percentOf(share, 3), words)} %`, words);

export const coverage = (measuredMs: number, spanMs: number, words: Words): string =>
  leftToRight(
    formatCoverage(measuredMs, spanMs).replace(/[\d.]+/, (n) => formatNumber(Number(n), words)),
    words,
  );

export const formatMilliseconds = (us: number, words: Words): string =>
  formatNumber(Math.max(1, Math.round(us / 1_000)), words, 'millisecond');

/** `2026-01-31 12:00 UTC` */
export function formatTime(atMs: number): string {
  const text = new Date(atMs).toISOString();
  return `${text.slice(0, 10)} ${text.slice(11, 16)} UTC`;
}

/** In UTC; the page's script converts it to local time. */
export const timeOf = (atMs: number): Markup =>
  markup`<time datetime="${new Date(atMs).toISOString()}">${formatTime(atMs)}</time>`;

export const formatDay = (atMs: number): string => new Date(atMs).toISOString().slice(0, 10);

const UNITS: Readonly<Record<string, string>> = { d: 'day', h: 'hour', min: 'minute' };

/** To the minute, and never less than one: `1 h 5 min`. */
export function formatMinutes(ms: number, words: Words): string {
  const english = formatSpan(Math.max(1, Math.round(ms / 60_000)) * 60_000);
  if (words.tag === 'en') return english;
  return english.replaceAll(/(\d+) (\w+)/g, (_, count: string, unit: string) =>
    formatNumber(Number(count), words, UNITS[unit]),
  );
}
