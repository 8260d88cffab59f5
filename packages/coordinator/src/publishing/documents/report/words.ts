/** Numbers as a report writes them. */
import { formatSpan, PPM } from '@trustmonitor/protocol';

const PER_CENT = PPM / 100;
const NUMBERS = 'no one two three four five six seven eight nine ten'.split(' ');

/** Exact, as in a contract. */
export const showShare = (ppm: number): string => `${ppm / PER_CENT} %`;

/** Rounded down, and as exact as the target: so an uptime never seems to meet a target that it missed, nor the reverse. */
export function showUptime(ppm: number | null, targetPpm: number | null): string {
  if (ppm === null) return 'No data';
  if (ppm === PPM) return '100 %';
  const decimals = [2, 3].find((one) => (targetPpm ?? 0) % 10 ** (4 - one) === 0) ?? 4;
  return `${((ppm - (ppm % 10 ** (4 - decimals))) / PER_CENT).toFixed(decimals)} %`;
}

export function showLength(ms: number): string {
  if (ms === 0) return 'None';
  return ms < 1_000 ? 'under 1 s' : formatSpan(ms);
}

/** For HTML, so that no line ends between a number and its unit. */
export const keepUnits = (text: string): string =>
  text.replaceAll(/(?<=\d) (?=%|(?:d|h|min|s)\b)/g, '\u00A0');

export const spell = (count: number): string => NUMBERS[count] ?? String(count);

export const countOf = (count: number, noun: string): string =>
  `${spell(count)} ${noun}${count === 1 ? '' : 's'}`;

export const capitalise = (text: string): string => text.charAt(0).toUpperCase() + text.slice(1);

/** `A, B and C`, or `A, B and 7 more`. */
export function listNames(names: readonly string[], most = 3): string {
  const shown =
    names.length > most ? [...names.slice(0, most - 1), `${names.length - most + 1} more`] : names;
  return shown.length < 2 ? shown.join('') : `${shown.slice(0, -1).join(', ')} and ${shown.at(-1)}`;
}
