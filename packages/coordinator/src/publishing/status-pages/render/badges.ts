/** Badges of states and figures, as SVG and in the endpoint schema of shields.io (version 1). */
import type { BadgePeriod } from '@trustmonitor/protocol';
import { markup } from '../../../platform/runtime/markup.ts';
import type { Words } from '../languages/index.ts';
import { isShort, type MeasuredDays } from '../view/day-view.ts';
import type { State } from '../view/state.ts';
import { fill, formatMilliseconds, formatMinutes, namePeriod, percent } from '../view/words.ts';

export interface Badge {
  readonly label: string;
  readonly message: string;
  readonly color: string;
}

const COLOURS: Readonly<Record<State, string>> = {
  operational: '#2e7d32',
  degraded: '#a06a00',
  partial: '#b85c00',
  down: '#c62828',
  maintenance: '#1565c0',
  unknown: '#616161',
};

const PADDING = 10;

export const stateBadge = (label: string, state: State, words: Words): Badge => ({
  label,
  message: words.badges[state],
  color: COLOURS[state],
});

/** What a figure covers, so that a young monitor does not claim a year. */
export const nameBasis = (
  measured: MeasuredDays | undefined,
  period: BadgePeriod,
  words: Words,
): string =>
  measured !== undefined && measured.measuredMs > 0 && isShort(measured, period)
    ? fill(words.component.ofData, { span: formatMinutes(measured.measuredMs, words) })
    : namePeriod(period, words);

export function uptimeBadge(
  measured: MeasuredDays | undefined,
  period: BadgePeriod,
  words: Words,
): Badge {
  const label = fill(words.figures.uptime, { basis: nameBasis(measured, period, words) });
  const uptime = measured?.uptime ?? null;
  if (uptime === null) return stateBadge(label, 'unknown', words);
  const state = uptime >= 0.999 ? 'operational' : uptime >= 0.99 ? 'degraded' : 'down';
  return { label, message: percent(uptime, words), color: COLOURS[state] };
}

/** In a neutral colour: the page has no measure of what is slow. */
export function responseTimeBadge(medianUs: number | null, basis: string, words: Words): Badge {
  const label = fill(words.figures.responseTime, { basis });
  if (medianUs === null) return stateBadge(label, 'unknown', words);
  return { label, message: formatMilliseconds(medianUs, words), color: COLOURS.maintenance };
}

/** The viewer's font is unknown, so each text is fitted to the room that is estimated for it. */
export function drawBadge({ label, message, color }: Badge): string {
  const [a, b] = [measureText(label) + PADDING, measureText(message) + PADDING];
  const drawText = (text: string, x: number, width: number) =>
    markup`<text x="${x + width / 2}" y="14" textLength="${width - PADDING}" lengthAdjust="spacingAndGlyphs">${text}</text>`;
  return markup`<svg xmlns="http://www.w3.org/2000/svg" width="${a + b}" height="20" role="img" aria-label="${label}: ${message}"><title>${label}: ${message}</title><clipPath id="c"><rect width="${a + b}" height="20" rx="3"/></clipPath><g clip-path="url(#c)"><rect width="${a}" height="20" fill="#444"/><rect x="${a}" width="${b}" height="20" fill="${color}"/></g><g fill="#fff" font-family="Verdana,DejaVu Sans,sans-serif" font-size="11" text-anchor="middle">${drawText(label, 0, a)}${drawText(message, a, b)}</g></svg>
`.text;
}

/** In pixels, for Verdana at 11. The first that fits a character counts. */
const WIDTHS: readonly (readonly [RegExp, number])[] = [
  [/^[\p{Cf}\p{M}]+$/u, 0],
  [/\p{Emoji_Presentation}|\uFE0F/u, 14],
  [/[\u1100-\u11FF\u2E80-\uD7AF\uF900-\uFAFF\uFF00-\uFF60\u{20000}-\u{3FFFF}MWmw%@—ЖШЩЮжшщю]/u, 11],
  [/[ .,:;!|'()fijlrtI-]/, 4],
  [/\p{Script=Arabic}/u, 5.5],
  [/\p{Lu}/u, 7.7],
];
const USUAL_WIDTH = 6.7;

function measureText(text: string): number {
  const widths = Array.from(
    new Intl.Segmenter().segment(text),
    ({ segment }) => WIDTHS.find(([pattern]) => pattern.test(segment))?.[1] ?? USUAL_WIDTH,
  );
  return Math.ceil(widths.reduce((sum, width) => sum + width, 0));
}

export const toShield = (badge: Badge): object => ({ schemaVersion: 1, ...badge });
