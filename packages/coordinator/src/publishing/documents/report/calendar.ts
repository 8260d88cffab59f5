/** A report's period on the clocks of its time zone. */
import { instantOf, wallTimeOf } from '@trustmonitor/alerting';
import type { Span } from '@trustmonitor/evidence';
import { DAY_MS } from '@trustmonitor/protocol';
import { startOfMonth } from '../../reports/period.ts';

const MONTHS =
  'January February March April May June July August September October November December'.split(
    ' ',
  );
/** A longer period has a bar for each month. */
const MOST_DAYS = 93;
const MOST_TICKS = 7;

/** The time of one bar. */
export interface Slot extends Span {
  readonly name: string;
  readonly tick: string;
}

export interface Calendar {
  readonly period: string;
  readonly dates: string;
  readonly unit: 'day' | 'month';
  readonly slots: readonly Slot[];
  /** Such as `2026-11-01`. */
  readonly firstDay: string;
  /** Such as `12 November`. */
  readonly showDay: (atMs: number) => string;
  /** Such as `12 Nov, 03:12`. */
  readonly showTime: (atMs: number) => string;
}

// These take wall times.
const monthOf = (ms: number): string => MONTHS[new Date(ms).getUTCMonth()] ?? '';
const shortMonthOf = (ms: number): string => monthOf(ms).slice(0, 3);
const yearOf = (ms: number): number => new Date(ms).getUTCFullYear();
const dateOf = (ms: number): number => new Date(ms).getUTCDate();
const dayOf = (ms: number): string => `${dateOf(ms)} ${monthOf(ms)}`;
const clockOf = (ms: number): string => new Date(ms).toISOString().slice(11, 16);
const startOfDay = (ms: number): number => ms - (ms % DAY_MS);

export function readCalendar(span: Span, timezone: string): Calendar {
  const wall = (atMs: number): number => wallTimeOf(atMs, timezone);
  const [first, last, end] = [wall(span.fromMs), wall(span.toMs - 1), wall(span.toMs)];
  const isWholeDays =
    span.fromMs === instantOf(startOfDay(first), timezone) &&
    span.toMs === instantOf(startOfDay(last) + DAY_MS, timezone);
  const isMonth = isWholeDays && dateOf(first) === 1 && startOfDay(end) === startOfMonth(first, 1);
  const zone = timezone === 'UTC' ? 'UTC' : `${timezone.replaceAll('_', ' ')} time`;
  const unit = last - first > MOST_DAYS * DAY_MS ? 'month' : 'day';
  const year = (ms: number): string => (yearOf(first) === yearOf(last) ? '' : ` ${yearOf(ms)}`);
  const ends = isWholeDays
    ? showDays(first, last)
    : `${dayOf(first)}, ${clockOf(first)} to ${dayOf(end)}, ${clockOf(end)}`;
  return {
    period: isMonth ? `${monthOf(first)} ${yearOf(first)}` : showDays(first, last),
    dates: `${ends}, ${zone}`,
    unit,
    slots: listSlots(first, last, unit).map(({ fromMs, toMs, ...slot }) => ({
      ...slot,
      fromMs: Math.max(span.fromMs, instantOf(fromMs, timezone)),
      toMs: Math.min(span.toMs, instantOf(toMs, timezone)),
    })),
    firstDay: new Date(first).toISOString().slice(0, 10),
    showDay: (atMs) => dayOf(wall(atMs)) + year(wall(atMs)),
    showTime(atMs) {
      const ms = wall(atMs);
      return `${dateOf(ms)} ${shortMonthOf(ms)}${year(ms)}, ${clockOf(ms)}`;
    },
  };
}

function showDays(first: number, last: number): string {
  const end = `${dayOf(last)} ${yearOf(last)}`;
  if (startOfDay(first) === startOfDay(last)) return end;
  if (startOfMonth(first) === startOfMonth(last)) return `${dateOf(first)} to ${end}`;
  return `${dayOf(first)}${yearOf(first) === yearOf(last) ? '' : ` ${yearOf(first)}`} to ${end}`;
}

/** In wall time. */
function listSlots(first: number, last: number, unit: Calendar['unit']): Slot[] {
  const isDaily = unit === 'day';
  const next = (ms: number): number => (isDaily ? ms + DAY_MS : startOfMonth(ms, 1));
  const starts: number[] = [];
  for (let ms = isDaily ? startOfDay(first) : startOfMonth(first); ms <= last; ms = next(ms))
    starts.push(ms);
  const step = Math.ceil(starts.length / MOST_TICKS);
  const isOneMonth = startOfMonth(first) === startOfMonth(last);
  return starts.map((ms, i) => {
    const name = isDaily ? dayOf(ms) : `${monthOf(ms)} ${yearOf(ms)}`;
    const slot = { fromMs: ms, toMs: next(ms), name };
    if (isOneMonth) {
      const isTicked = i === 0 || dateOf(ms) % 5 === 0 || starts.length <= MOST_TICKS;
      return { ...slot, tick: isTicked ? String(dateOf(ms)) : '' };
    }
    const tick = isDaily ? `${dateOf(ms)} ${shortMonthOf(ms)}` : shortMonthOf(ms);
    return { ...slot, tick: i % step === 0 ? tick : '' };
  });
}
