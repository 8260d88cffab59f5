/**
 * Decodes text files as editors, Windows and spreadsheets save them.
 *
 * A byte order mark says which Unicode it is; without one it is UTF-8, or UTF-16 where every other
 * byte of its beginning is zero. Legacy code pages are ambiguous, and rejected.
 */
import { TrustMonitorError } from '../errors.ts';

// Every browser and Node has them; this package is compiled without the types of either.
declare const TextDecoder: new (
  label: string,
  options: { fatal: boolean },
) => { decode(bytes: Uint8Array): string };
declare const TextEncoder: new () => { encode(text: string): Uint8Array };

/** Throws `input.malformed` with the first undecodable line. */
export function decodeText(bytes: Uint8Array, what = 'the file'): string {
  const encoding = encodingOf(bytes);
  const decoder = new TextDecoder(encoding, { fatal: true });
  try {
    const text = decoder.decode(bytes);
    // Classic Mac line endings, which some spreadsheets still write.
    return text.includes('\n') ? text : text.replaceAll('\r', '\n');
  } catch (cause) {
    const name = encoding === 'utf-8' ? 'UTF-8' : 'UTF-16';
    const where = encoding === 'utf-8' ? `: see line ${firstBrokenLine(bytes)}` : '';
    throw new TrustMonitorError('input.malformed', `${what} is not ${name} text${where}`, {
      hint: 'Save it as UTF-8: editors ask for the encoding under "Save as".',
      cause,
    });
  }
}

/** The code page in which spreadsheets save Western text. */
export const decodeWindows1252 = (bytes: Uint8Array): string =>
  new TextDecoder('windows-1252', { fatal: false }).decode(bytes);

/** Normalises to UTF-8 with LF line endings, without a BOM or trailing blanks. Binary data is returned unchanged. */
export function asWritten(bytes: Uint8Array): Uint8Array {
  const last = bytes.at(bytes.at(-1) === LF ? -2 : -1) ?? Infinity;
  const isPlain = encodingOf(bytes) === 'utf-8' && bytes[0] !== 0xef && last > SPACE;
  if (isPlain) return bytes;
  try {
    const text = decodeText(bytes).replaceAll('\r\n', '\n');
    return new TextEncoder().encode(text === text.trimEnd() ? text : `${text.trimEnd()}\n`);
  } catch {
    return bytes;
  }
}

const SPACE = 0x20;
const LF = 0x0a;

function encodingOf([first, second, third, fourth]: Uint8Array): string {
  if (first === 0xff && second === 0xfe) return 'utf-16le';
  if (first === 0xfe && second === 0xff) return 'utf-16be';
  if (first !== 0 && second === 0 && third !== 0 && fourth === 0) return 'utf-16le';
  if (first === 0 && second !== 0 && third === 0 && fourth !== 0) return 'utf-16be';
  return 'utf-8';
}

/** From 1. */
function firstBrokenLine(bytes: Uint8Array): number {
  const decoder = new TextDecoder('utf-8', { fatal: true });
  let line = 1;
  for (let start = 0; start < bytes.length; line++) {
    const end = bytes.indexOf(LF, start);
    const next = end < 0 ? bytes.length : end + 1;
    try {
      decoder.decode(bytes.subarray(start, next));
    } catch {
      return line;
    }
    start = next;
  }
  return line;
}
