/** The rows of a text file or a workbook. */
import {
  decodeText,
  decodeWindows1252,
  INPUT_LIMITS,
  type InputLimit,
  inputTooLarge,
  isTrustMonitorError,
} from '@trustmonitor/protocol';
import { refused } from '../json-source.ts';
import type { AddNote } from '../notes.ts';
import { targetOf } from './target.ts';

export interface Row {
  /** From 1. */
  readonly line: number;
  readonly cells: readonly string[];
  /** The cells before they were tidied, for what is compared. */
  readonly written?: readonly string[];
  /** The text of a line that begins with `#` or `//`. It has cells only if it fits the table. */
  readonly comment?: string;
}

export interface Sheet {
  readonly name: string;
  readonly rows: readonly Row[];
}

/** What a table lists. */
export interface Subject {
  /** Whether a cell is one of them. It tells which character separates the cells. */
  readonly isOne: (cell: string) => boolean;
  /** Reads a text that has no separator. */
  readonly readLines: (text: string) => Row[];
}

const TARGETS: Subject = { isOne: (cell) => targetOf(cell) !== null, readLines: wordRows };

/** Throws `input.malformed` or `input.too_large`. */
export function textSheet(
  file: string,
  bytes: Uint8Array,
  note: AddNote,
  { isOne, readLines } = TARGETS,
): Sheet {
  const whole = decode(file, bytes, note).replaceAll('\r\n', '\n');
  if (whole.includes('\0')) throw refused(file, 'is not text', 'save it as CSV or xlsx');
  requireSmall(file, whole);
  // Excel's own way to name the separator.
  const named = /^"?sep=(.)"?\n/i.exec(whole);
  const text = named === null ? whole : whole.slice(named[0].length - 1);
  const separator =
    named?.[1] ??
    separatorOf(text.replace(new RegExp(COMMENT, 'g'), ''), isOne) ??
    separatorOf(text, isOne);
  return {
    name: file,
    rows: separator === undefined ? readLines(text) : csvRows(text, separator, named === null),
  };
}

/** Counts before any row is built. Each character that could be a separator counts as a cell. */
function requireSmall(file: string, text: string): void {
  let [line, lineStart, cells] = [1, 0, 0];
  const check = (name: InputLimit, count: number): void => {
    if (count > INPUT_LIMITS[name].value)
      throw inputTooLarge(name, `${file}:${line}`, 'split the file');
  };
  for (const { 0: found, index } of text.matchAll(/[\t;,|\n]|$/g)) {
    check('text-characters', index - lineStart);
    if (found === '') break;
    check('import-cells', ++cells);
    check('import-rows', line);
    if (found === '\n') [line, lineStart] = [line + 1, index + 1];
  }
}

/** Excel's plain "CSV" is in the code page of Windows. Addresses are ASCII in all of them. */
function decode(file: string, bytes: Uint8Array, note: AddNote): string {
  try {
    return decodeText(bytes, file);
  } catch (error) {
    if (!isTrustMonitorError(error)) throw error;
    note(
      'is not UTF-8, and was read as Windows-1252: if names look wrong, save it as CSV UTF-8',
      'remark',
    );
    return decodeWindows1252(bytes).replace(/\r\n?/g, '\n');
  }
}

const COMMENT = String.raw`(?<=^|\n)[ \t]*(?:#|//) [^\n]*`;
const SAMPLE_CHARS = 65_536;

/** The one that sets a target apart in most rows, and of two such the one that also splits the header. URLs may contain commas and semicolons too. */
function separatorOf(text: string, isOne: Subject['isOne']): string | undefined {
  const sample = text.slice(0, SAMPLE_CHARS);
  const hasTarget = ({ cells }: Row) => cells.some(isOne);
  const scored = ['\t', ';', ',', '|'].map((separator) => {
    const all = csvRows(sample, separator, true);
    const isInQuery = ({ cells }: Row) => cells[0]?.includes('?') === true && isOneUrl(cells);
    // The second host of a connection string has a port or a path, which a name has not.
    const isInHosts = ({ cells }: Row) =>
      /^[\w+]+:\/\/[^/?]+$/.test(cells[0] ?? '') &&
      /:\d|\//.test(cells[1] ?? '') &&
      targetOf(cells.join(separator)) !== null;
    const isSpaced = separator === '\t' || sample.includes(`${separator} `);
    if (!isSpaced && all.every((row) => row.cells.length < 2 || isInQuery(row) || isInHosts(row)))
      return { separator, score: 0, width: 0 };
    const rows = all.filter(hasTarget);
    const split = rows.filter(({ cells }) => cells.length > 1).length;
    const header = all
      .slice(0, all.findIndex(hasTarget))
      .findLast(({ cells }) => cells.some(Boolean));
    const width = header?.cells.length ?? 0;
    return { separator, score: split * 2 > rows.length ? split : 0, width };
  });
  return scored
    .toSorted((a, b) => b.score - a.score || b.width - a.width)
    .find(({ score }) => score > 0)?.separator;
}

/** Whether the cells could be one URL that was cut at a separator in its path or query. */
export const isOneUrl = ([first = '', ...rest]: readonly string[]): boolean =>
  /^\w+:\/\/[^/?]+[/?]\S*[^/\s]$/.test(first) &&
  rest.length > 0 &&
  rest.every((cell) => /^\S+$/.test(cell) && !cell.includes('://'));

/** RFC 4180, with spaces around quotes and stray quotes in a cell. */
export function csvRows(text: string, separator: string, hasComments = false): Row[] {
  const own = `\\u${separator.charCodeAt(0).toString(16).padStart(4, '0')}`;
  const skipped = hasComments ? COMMENT : '(?!)';
  const cell = new RegExp(
    `(?:(${skipped})| *"([^"]*(?:""[^"]*)*)" *|([^${own}\\n]*))(${own}|\\n|$)`,
    'gy',
  );
  const rows: Row[] = [];
  let row = { line: 1, written: [] as string[] };
  let line = 1;
  for (const [whole, comment, inQuotes, plain = '', end] of text.matchAll(cell)) {
    row.written.push(inQuotes?.replaceAll('""', '"') ?? plain.trim());
    line += whole.split('\n').length - 1;
    if (end === separator) continue;
    rows.push(
      comment === undefined
        ? { ...row, cells: row.written.map(tidy) }
        : { line: row.line, cells: [], comment },
    );
    if (end === '') break;
    row = { line, written: [] };
  }
  return restoreRows(rows, separator);
}

/** Spreadsheets do not quote a name such as `# of orders`, so a comment that fits the table is a row. */
function restoreRows(rows: readonly Row[], separator: string): Row[] {
  const widths = new Set(rows.map(({ cells }) => cells.length));
  const isTarget = (text: string) => targetOf(text) !== null;
  return rows.map((row) => {
    // Prose has a space after its commas.
    if (!row.comment?.startsWith('#') || row.comment.split(separator)[1]?.startsWith(' '))
      return row;
    const [read] = csvRows(row.comment, separator);
    const [name = '', ...rest] = read?.cells ?? [];
    const fits = widths.has(rest.length + 1) && rest.some(isTarget) && !isTarget(name.slice(2));
    return fits ? { ...row, ...read, line: row.line } : row;
  });
}

/** Lines such as `https://shop.example/`, `- Shop: shop.example` or `shop.example # the shop`. */
function wordRows(text: string): Row[] {
  return text.split('\n').map((whole, i) => {
    if (/^\s*(?:#|\/\/)/.test(whole)) return { line: i + 1, cells: [], comment: whole };
    const words = tidy(whole)
      .replace(/^(?:[-*•]|\d+[.)])\s+|\s+#.*$/g, '')
      .split(/\s+/)
      .map((word) => word.replace(/^["'<]|["'>]?[,;]?$/g, ''));
    const targets = words.filter((word) => targetOf(word) !== null);
    const target = targets.find((word) => word.includes('://')) ?? targets[0];
    if (target === undefined) return { line: i + 1, cells: [words.join(' ')] };
    if (targets.length > 1 && targets.length === words.length)
      return { line: i + 1, cells: targets };
    const name = words.filter((word) => word !== target).join(' ');
    return { line: i + 1, cells: [target, name.replace(/^[-–:\s]+|(?<![-–:\s])[-–:\s]+$/g, '')] };
  });
}

export const INVISIBLE = /[\u200B\u200E\u200F\u202A-\u202E\u2060\u2066-\u2069\uFEFF\u00AD]/g;

/** Without what spreadsheets and copying add: invisible characters, `="…"` and a leading apostrophe. */
export const unwrap = (cell: string): string =>
  cell
    .replace(INVISIBLE, '')
    .trim()
    .replace(/^="(.*)"$|^'(?=[^']*$)/s, '$1');

export const tidy = (cell: string): string => unwrap(cell).replace(/\s+/g, ' ');
