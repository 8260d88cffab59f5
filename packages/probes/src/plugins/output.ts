/**
 * What a plugin prints (https://www.monitoring-plugins.org/doc/guidelines.html): a status line and,
 * after a `|`, its performance data; more lines may follow, and more data after a `|` in them.
 */
import { stripVTControlCharacters } from 'node:util';
import type { Measurement } from '@trustmonitor/protocol';
import { excerpt } from '../failure.ts';

/** Releases of Node.js differ in whether they strip it along with a colour code. */
const BELL = '\u0007';

const MAX_MEASUREMENTS = 64;
const MAX_NAME = 100;
const MAX_DIGITS = 30;

export interface PluginOutput {
  /** The status line. */
  readonly line: string;
  /** All lines without performance data. */
  readonly text: string;
  /** Normalised to seconds and bytes, with unique names. */
  readonly measurements: readonly Measurement[];
}

export function readOutput(printed: string): PluginOutput {
  const [first = '', ...rest] = stripVTControlCharacters(printed)
    .replaceAll(BELL, '')
    .replaceAll('\r\n', '\n')
    .trim()
    .split('\n');
  const [line, data] = splitAtBar(first);
  const [more, moreData] = splitAtBar(rest.join('\n'));
  const text = more === '' ? line : `${line}\n${more}`;
  return { line, text, measurements: measurementsIn(`${data} ${moreData}`) };
}

function splitAtBar(text: string): [before: string, after: string] {
  const bar = text.indexOf('|');
  return bar < 0 ? [text.trim(), ''] : [text.slice(0, bar).trim(), text.slice(bar + 1)];
}

/**
 * `'label'=value[UOM];[warn];[crit];[min];[max]`; a quote in a label is written twice. Each part has a
 * limit, so that no output takes long to read.
 */
const DATUM =
  /(?<=^|\s)(?:'((?:[^']|''){1,200})'|([^\s'=][^\s=]{0,200}))=(-?(?:\d{1,60}\.?\d{0,60}|\.\d{1,60}))(?:[eE]([+-]?\d{1,2}))?([^\s;\d]{0,32})/g;

function measurementsIn(data: string): Measurement[] {
  const found = new Map<string, Measurement>();
  for (const [, quoted, plain, digits = '', exponent = '0', uom = ''] of data.matchAll(DATUM)) {
    if (found.size === MAX_MEASUREMENTS) break;
    const name = excerpt(quoted?.replaceAll("''", "'") ?? plain ?? '', MAX_NAME).trim();
    const { unit, shift, factor } = unitOf(uom);
    const value = decimal(digits, Number(exponent) + shift, factor);
    if (name !== '' && value !== null && !found.has(name)) found.set(name, { name, value, unit });
  }
  return [...found.values()];
}

interface Unit {
  readonly unit: string;
  /** Decimal exponent. */
  readonly shift: number;
  readonly factor: bigint;
}

function unitOf(uom: string): Unit {
  if (uom === 'ms') return { unit: 's', shift: -3, factor: 1n };
  if (uom === 'us' || uom === 'µs') return { unit: 's', shift: -6, factor: 1n };
  const power = ['B', 'KB', 'MB', 'GB', 'TB', 'PB'].indexOf(uom.toUpperCase());
  // Plugins use powers of 1,024.
  if (power > 0) return { unit: 'B', shift: 0, factor: 1024n ** BigInt(power) };
  return { unit: excerpt(uom, 16), shift: 0, factor: 1n };
}

/** Plain decimal notation, as signed results require; null if it has too many digits. */
function decimal(digits: string, shift: number, factor: bigint): string | null {
  const isNegative = digits.startsWith('-');
  const [whole = '', fraction = ''] = digits.replace('-', '').split('.');
  if (whole.length + fraction.length > 60) return null;
  const places = fraction.length - shift;
  const all = (BigInt(`0${whole}${fraction}`) * factor * 10n ** BigInt(Math.max(0, -places)))
    .toString()
    .padStart(Math.max(0, places) + 1, '0');
  const point = all.length - Math.max(0, places);
  const [before, after] = [all.slice(0, point), all.slice(point).replace(/0+$/, '')];
  if (before.length > MAX_DIGITS) return null;
  const short = after.slice(0, MAX_DIGITS).replace(/0+$/, '');
  const text = short === '' ? before : `${before}.${short}`;
  return isNegative && /[1-9]/.test(text) ? `-${text}` : text;
}
