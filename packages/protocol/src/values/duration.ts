/** Converts between written durations (`30s`, `1m30s`, `500ms`) and milliseconds. */
import { TrustMonitorError } from '../errors.ts';

export const MINUTE_MS = 60_000;
export const HOUR_MS = 3_600_000;
export const DAY_MS = 86_400_000;

const UNIT_MS: Readonly<Record<string, number>> = {
  ms: 1,
  s: 1_000,
  m: MINUTE_MS,
  h: HOUR_MS,
  d: DAY_MS,
};

/** Other spellings of the units. `mo` is not supported: a month has no fixed length. */
const UNITS: Readonly<Record<string, string>> = {
  ms: 'ms(?:ecs?)?|milliseconds?',
  s: 's(?:ecs?|econds?)?',
  m: 'm(?:ins?|inutes?)?',
  h: 'h(?:rs?|ours?)?',
  d: 'd(?:ays?)?',
};
const PART = new RegExp(
  `\\s*(\\d+(?:\\.\\d+)?)\\s*(?:${Object.entries(UNITS)
    .map(([unit, spellings]) => `(?<${unit}>${spellings})`)
    .join('|')})(?![a-z])`,
  'y',
);

/**
 * Parses a duration into milliseconds.
 *
 * A string is one or more pairs of a number and a unit (`1m30s`, `5 minutes`); a bare number is
 * seconds, as in the `timeout: 5` of other tools. Throws `duration.invalid`.
 */
export function parseDuration(input: string | number, where?: string): number {
  const ms = typeof input === 'number' ? input * 1_000 : parseText(input);
  if (ms === null || !Number.isFinite(ms) || ms < 0 || ms > Number.MAX_SAFE_INTEGER) {
    throw new TrustMonitorError('duration.invalid', `"${input}" is not a duration`, {
      where,
      hint: 'Write a number and a unit: 500ms, 30s, 1m30s, 2h, 7d. A bare number is seconds.',
    });
  }
  return Math.round(ms);
}

function parseText(text: string): number | null {
  const written = text.trim();
  if (/^\d+(?:\.\d+)?$/.test(written)) return Number(written) * 1_000;
  if (written === '') return null;
  let total = 0;
  PART.lastIndex = 0;
  while (PART.lastIndex < written.length) {
    const match = PART.exec(written);
    if (match === null) return null;
    const unit = Object.keys(UNITS).find((name) => match.groups?.[name] !== undefined);
    total += Number(match[1]) * (UNIT_MS[unit ?? ''] ?? Number.NaN);
  }
  return total;
}

/** Writes milliseconds in the shortest exact form that `parseDuration` reads back. */
export function formatDuration(ms: number): string {
  if (ms === 0) return '0s';
  let rest = ms;
  let text = '';
  for (const unit of ['d', 'h', 'm', 's', 'ms']) {
    const size = UNIT_MS[unit] ?? 1;
    const count = Math.floor(rest / size);
    if (count > 0) text += `${count}${unit}`;
    rest -= count * size;
  }
  return text;
}

const SPAN_UNITS = [
  ['d', DAY_MS],
  ['h', HOUR_MS],
  ['min', MINUTE_MS],
  ['s', 1_000],
] as const;

/** Formats for display, to the second, in the two largest units: `1 h 5 min`. */
export function formatSpan(ms: number): string {
  let rest = Math.max(0, Math.round(ms / 1_000) * 1_000);
  const counts = SPAN_UNITS.map(([unit, size]) => {
    const count = Math.floor(rest / size);
    rest -= count * size;
    return [count, unit] as const;
  });
  const first = counts.findIndex(([count]) => count > 0);
  if (first === -1) return '0 s';
  const shown = counts.slice(first, first + 2).filter(([count]) => count > 0);
  return shown.map(([count, unit]) => `${count} ${unit}`).join(' ');
}
