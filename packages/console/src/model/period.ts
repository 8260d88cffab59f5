/** The period that a page shows: a preset that ends now, or two fixed times. */
import { DAY_MS, HOUR_MS, MINUTE_MS, parseInstant } from '@trustmonitor/protocol';
import { EXACT_TIME, SHORT_DATE, SHORT_TIME } from './words.ts';

export const PRESETS = {
  '1h': { lengthMs: HOUR_MS, label: '1 h', words: 'last hour' },
  '24h': { lengthMs: DAY_MS, label: '24 h', words: 'last 24 hours' },
  '7d': { lengthMs: 7 * DAY_MS, label: '7 d', words: 'last 7 days' },
  '30d': { lengthMs: 30 * DAY_MS, label: '30 d', words: 'last 30 days' },
  '90d': { lengthMs: 90 * DAY_MS, label: '90 d', words: 'last 90 days' },
} as const;

export type Preset = keyof typeof PRESETS;
export const PRESET_NAMES = Object.keys(PRESETS) as Preset[];

export interface FixedPeriod {
  readonly fromMs: number;
  /** Exclusive. */
  readonly toMs: number;
}

export type Period = Preset | FixedPeriod;

export const isPreset = (period: Period): period is Preset => typeof period === 'string';

/** From `from` and `to`, or else from `range`. Null if the address names no valid period. */
export function readPeriod(query: URLSearchParams): Period | null {
  const fromMs = parseInstant(query.get('from') ?? '');
  const toMs = parseInstant(query.get('to') ?? '');
  if (fromMs !== null && toMs !== null && fromMs >= 0 && fromMs < toMs) return { fromMs, toMs };
  return PRESET_NAMES.find((name) => name === query.get('range')) ?? null;
}

const formatTime = (ms: number): string => new Date(ms).toISOString().replace('.000', '');

/** The parameters of a page's address. Null removes one. */
export function writePeriod(period: Period | null): Record<'range' | 'from' | 'to', string | null> {
  if (period === null || isPreset(period)) return { range: period, from: null, to: null };
  return { range: null, from: formatTime(period.fromMs), to: formatTime(period.toMs) };
}

/** A page's address with a period, and other parameters. */
export function linkPeriod(
  path: string,
  period: Period | null,
  others: Readonly<Record<string, string | null>> = {},
): string {
  const all = Object.entries({ ...others, ...writePeriod(period) });
  const query = new URLSearchParams(all.filter((one): one is [string, string] => one[1] !== null));
  return query.size === 0 ? path : `${path}?${query.toString()}`;
}

/** Stays the same while a preset moves on. */
export const periodKey = (period: Period | null): string => linkPeriod('', period);

export const fixPeriod = (period: Period, nowMs: number): FixedPeriod =>
  isPreset(period) ? { fromMs: nowMs - PRESETS[period].lengthMs, toMs: nowMs } : period;

/** The parameters of the API. A preset has no end, so that it includes the newest entries. */
export function periodQuery(period: Period | null, nowMs: number): { from?: string; to?: string } {
  if (period === null) return {};
  const { fromMs, toMs } = fixPeriod(period, nowMs);
  return { from: formatTime(fromMs), ...(!isPreset(period) && { to: formatTime(toMs) }) };
}

/** A period that reaches the present ends there, and becomes the preset of its length if there is one. */
function endBy(toMs: number, lengthMs: number, nowMs: number): Period {
  if (toMs < nowMs - Math.min(MINUTE_MS, lengthMs / 2))
    return { fromMs: Math.max(0, toMs - lengthMs), toMs };
  const endMs = Math.ceil(nowMs / 1_000) * 1_000;
  const preset = PRESET_NAMES.find((name) => PRESETS[name].lengthMs === lengthMs);
  return preset ?? { fromMs: Math.max(0, endMs - lengthMs), toMs: endMs };
}

const toWholeMinute = (nowMs: number): number => Math.ceil(nowMs / MINUTE_MS) * MINUTE_MS;

const isMidnight = (at: Date): boolean => new Date(at).setHours(0, 0, 0, 0) === at.getTime();
const countMonths = (at: Date): number => 12 * at.getFullYear() + at.getMonth();

/** As many whole months or days before or after it, in the reader's zone. Null unless both ends are midnights. */
function stepByCalendar({ fromMs, toMs }: FixedPeriod, direction: -1 | 1): FixedPeriod | null {
  const [from, to] = [new Date(fromMs), new Date(toMs)];
  if (!isMidnight(from) || !isMidnight(to)) return null;
  const isMonths = from.getDate() === 1 && to.getDate() === 1;
  const months = isMonths ? direction * (countMonths(to) - countMonths(from)) : 0;
  const days = isMonths ? 0 : direction * Math.round((toMs - fromMs) / DAY_MS);
  const move = (at: Date): number =>
    new Date(at.getFullYear(), at.getMonth() + months, at.getDate() + days).getTime();
  return { fromMs: move(from), toMs: move(to) };
}

/** The period of the same length before or after it. */
export function stepPeriod(period: Period, direction: -1 | 1, nowMs: number): Period {
  const whole = isPreset(period) ? null : stepByCalendar(period, direction);
  if (whole !== null && whole.fromMs >= 0 && whole.fromMs < nowMs) return whole;
  const { fromMs, toMs } = fixPeriod(period, toWholeMinute(nowMs));
  return endBy(toMs + direction * (toMs - fromMs), toMs - fromMs, nowMs);
}

/** Three times as long, around the same middle. */
export function widenPeriod(period: Period, nowMs: number): Period {
  const { fromMs, toMs } = fixPeriod(period, toWholeMinute(nowMs));
  return endBy(toMs + (toMs - fromMs), 3 * (toMs - fromMs), nowMs);
}

export const widenToMinutes = ({ fromMs, toMs }: FixedPeriod): FixedPeriod => ({
  fromMs: Math.floor(fromMs / MINUTE_MS) * MINUTE_MS,
  toMs: toWholeMinute(toMs),
});

/** An event with some time before and after it, in whole minutes. */
export function surround(fromMs: number, toMs: number): FixedPeriod {
  const marginMs = Math.max(10 * MINUTE_MS, (toMs - fromMs) / 4);
  return widenToMinutes({ fromMs: fromMs - marginMs, toMs: toMs + marginMs });
}

const ZONE = { timeZoneName: 'short' } as const;

const nameZone = (at: Date): string =>
  new Intl.DateTimeFormat('en-GB', ZONE).formatToParts(at).at(-1)?.value ?? '';

/** `last 24 hours`, or `12 Mar, 01:00 to 04:00` in the reader's zone. Hours across a change of the clocks name their zones. */
export function describePeriod(period: Period, nowMs: number): string {
  if (isPreset(period)) return PRESETS[period].words;
  const [from, to] = [new Date(period.fromMs), new Date(period.toMs)];
  const clock = from.getSeconds() + to.getSeconds() === 0 ? SHORT_TIME : EXACT_TIME;
  const day = (at: Date): string =>
    SHORT_DATE.format(at) +
    (at.getFullYear() === new Date(nowMs).getFullYear() ? '' : ` ${at.getFullYear()}`);
  const endDay = day(from) === day(to) ? '' : `${day(to)}, `;
  const needsZones = endDay === '' && from.getTimezoneOffset() !== to.getTimezoneOffset();
  const time = (at: Date): string => clock.format(at) + (needsZones ? ` ${nameZone(at)}` : '');
  return `${day(from)}, ${time(from)} to ${endDay}${time(to)}`;
}
