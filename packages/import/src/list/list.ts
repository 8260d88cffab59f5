/** Lists of URLs or host names: one a line, CSV, or xlsx. Each row becomes a monitor. */
import { connectionAdviceFor, maskAddress } from '@trustmonitor/protocol';
import { concealUrl } from '../credentials.ts';
import { settle, type Draft, type Imported } from '../draft.ts';
import { refused } from '../json-source.ts';
import { notesAt, skip, type AddNote, type Note } from '../notes.ts';
import { quoted } from '../quoted.ts';
import { readFields } from '../read-fields.ts';
import { given, isFalse, isTrue, textOf, type Fields } from '../values.ts';
import { tableOf, type Table } from './columns.ts';
import { readDuration } from './duration.ts';
import { INVISIBLE, isOneUrl, textSheet, unwrap, type Sheet } from './sheet.ts';
import { bracketed, inputOf, targetOf } from './target.ts';
import { isZip, workbookSheets } from './workbook.ts';

export interface SourceFile {
  readonly file: string;
  readonly bytes: Uint8Array;
}

const HINT = 'write a URL or a host name in each line, such as https://shop.example/';

/** Throws `input.malformed` or `input.too_large`. */
export function importList(files: readonly SourceFile[]): Imported {
  const notes: Note[] = [];
  const seen = new Map<string, string>();
  const drafts = files.flatMap(({ file, bytes }) => {
    const sheets = isZip(bytes)
      ? workbookSheets(file, bytes)
      : [textSheet(file, bytes, notesAt(notes, file))];
    const tables = sheets.map((sheet) => ({
      sheet,
      table: tableOf(sheet.name, transposed(sheet)),
    }));
    if (tables.every(({ table }) => table === null))
      throw refused(file, 'has no URL or host name', HINT);
    return tables.flatMap(({ sheet, table }) => {
      noteComments(sheet, notes);
      if (table !== null) return draftsOf(sheet.name, table, notes);
      if (sheet.rows.length > 0)
        notesAt(notes, sheet.name)('was left out: it has no URL or host name');
      return [];
    });
  });
  const distinct = drafts.filter(({ where, ...draft }) => {
    const key = JSON.stringify(draft);
    const first = seen.get(key);
    if (first === undefined) seen.set(key, where);
    else notes.push({ where, what: `repeats ${first}, and is imported once` });
    return first === undefined;
  });
  return settle(distinct, notes);
}

/** Rows of nothing but targets of one form, as in `a.example, b.example`, have one in each cell. */
function transposed({ rows }: Sheet): Sheet['rows'] {
  const cells = rows.flatMap(({ line, cells: own }) =>
    own.filter(Boolean).map((cell) => ({ line, cells: [cell] })),
  );
  const forms = new Set(cells.map(({ cells: [cell = ''] }) => typeof targetOf(cell)?.scheme));
  return forms.size === 1 && !forms.has('undefined') ? cells : rows;
}

function noteComments({ name, rows }: Sheet, notes: Note[]): void {
  for (const { line, cells, comment } of rows) {
    if (comment === undefined) continue;
    if (cells.length > 0) {
      const what = 'begins with #, and is read as a row: to leave it out, begin it with "// "';
      notes.push({ where: `${name}:${line}`, what });
      continue;
    }
    const words = comment.replace(/^\s*[#/]+/, '').split(/[\s,;|"]+/);
    const [target] = words.flatMap((word) => targetOf(word) ?? []);
    if (target === undefined) continue;
    const advice = 'if its # or // is part of a name, put the name in quotes';
    notes.push({
      where: `${name}:${line}`,
      what: `is a comment, so ${target.host} gets no monitor: ${advice}`,
    });
  }
}

/** What is requested or compared keeps its spaces. */
const AS_WRITTEN: ReadonlySet<string> = new Set(['target', 'keyword']);

function readKeyword(cell: string, note: AddNote): string | null {
  if (unwrap(cell) === '') return null;
  // Spreadsheets mark a text that looks like a number or a formula.
  const keyword = cell.replace(/^="(.*)"$|^'(?=[\d=+@-][^']*$)/s, '$1');
  if (keyword !== unwrap(keyword) || /[\t\n]/.test(keyword)) {
    const shown = quoted(keyword).replace(INVISIBLE, '<invisible>');
    note(
      `keyword ${shown} must be in the response exactly as written: remove stray characters`,
      'remark',
    );
  }
  return keyword;
}

const PASSWORD_CELL = /^(?:password|pwd) ?=/i;

function draftsOf(sheet: string, table: Table, notes: Note[]): Draft[] {
  for (const { line } of table.above) {
    notes.push({ where: `${sheet}:${line}`, what: 'was taken for a title, and left out' });
  }
  table.keys.forEach((key, i) => {
    const hasUrls = table.rows.some(
      ({ cells }) => typeof targetOf(cells[i] ?? '')?.scheme === 'string',
    );
    if (!key.startsWith('column ') || !hasUrls) return;
    const what = `${key} has URLs too, which get no monitor: give each a row of its own`;
    notesAt(notes, sheet)(what, 'source');
  });
  // Without a header, only rows of different lengths show that a separator may be part of a URL.
  const isRagged =
    table.headings.get('target') === '' && table.rows.some(({ cells }) => cells.length === 1);
  return table.rows.flatMap(({ line, cells, written = cells }) => {
    const where = `${sheet}:${line}`;
    // `cache.example:6379,password=x` would become a monitor that is named after its password.
    if (cells.some((cell) => PASSWORD_CELL.test(cell))) {
      return skip(describeNoTarget(cells.filter(Boolean).join(',')), notesAt(notes, where));
    }
    if (isRagged && isOneUrl(cells)) {
      notesAt(notes, where)('its URL ends at the separator: if it goes on, put it in quotes');
    }
    const fields = Object.fromEntries(
      table.keys.map((key, i) => [key, (AS_WRITTEN.has(key) ? written : cells)[i] ?? '']),
    );
    // A column that is left out is noted once, for the sheet.
    return readFields(fields, {}, notesAt(notes, sheet), (row) =>
      draftRow(row, table, where, notesAt(notes, where)),
    );
  });
}

/** What other tools' exports call a type. */
const TYPES: Readonly<Record<string, string>> = {
  ping: 'icmp',
  port: 'tcp',
  ssl: 'tls',
  keyword: 'https',
  'http(s)': 'https',
};

function describeNoTarget(text: string): string {
  if (text === '') return 'it has no URL or host name';
  const advice = connectionAdviceFor(text);
  return `"${maskAddress(text)}" is not a URL or host name${advice === null ? '' : `: ${advice}`}`;
}

function draftRow(row: Fields, { headings }: Table, where: string, note: AddNote): Draft[] {
  const text = bracketed(unwrap(textOf(row['target']) ?? ''));
  const found = targetOf(text.includes('://') ? text.replace(/\s/g, encodeURIComponent) : text);
  if (found === null) return skip(describeNoTarget(text), note);
  const port = found.port === null ? textOf(row['port']) : null;
  const target =
    port === null ? found : targetOf(text.replace(found.host, `${found.host}:${port}`));
  if (target === null) return skip(`its port "${port ?? ''}" is not a number`, note);
  const type = textOf(row['type'])?.toLowerCase() ?? null;
  const address = inputOf(target, type === null ? null : (TYPES[type] ?? type));
  if (address === null) return skip(`there is no check for ${type ?? target.scheme ?? ''}`, note);
  const tags =
    textOf(row['tags'])
      ?.split(/\s*[,;]\s*/)
      .filter(Boolean) ?? [];
  const input = {
    name: (textOf(row['name']) ?? target.rest.replace(/^[^/]*@|\/?(?:[?#].*)?$/g, '')).slice(
      0,
      200,
    ),
    ...given({
      group: textOf(row['group']),
      labels: Object.fromEntries(tags.map(readTag)),
      enabled:
        isOn(row, 'enabled', note) === false || isOn(row, 'paused', note) === true ? false : null,
    }),
    ...concealUrl(address),
  };
  const [keyword, status] = [
    readKeyword(textOf(row['keyword']) ?? '', note),
    textOf(row['status']),
  ];
  const assertions = [
    ...(status === null ? [] : [{ text: `status in ${statusesOf(status)}`, source: status }]),
    ...(keyword === null ? [] : [{ text: `body contains ${quoted(keyword)}`, source: keyword }]),
  ];
  const extras = ['interval', 'timeout'].flatMap((key) =>
    readDuration(key, textOf(row[key]), headings.get(key) ?? '', note),
  );
  return [{ where, input, assertions, extras }];
}

/** `env=prod` is a label with its value. Any other tag is a label without one. */
function readTag(tag: string): [name: string, value: string] {
  const at = tag.indexOf('=');
  return at < 1 ? [tag, ''] : [tag.slice(0, at).trim(), tag.slice(at + 1).trim()];
}

/** `200-299`, `200 or 301`, and the `200.0` of a data frame, as assertions write them. */
const statusesOf = (text: string): string =>
  text
    .replace(/(?<=\d{3})[.,]0+\b/g, '')
    .replace(/ ?[-–] ?/g, '..')
    .replace(/(?<=[\dx])(?: ?[;/|] ?| or | )(?=\d)/gi, ', ');

/** Spreadsheets save TRUE and FALSE in their own language. */
const YES = /^(?:x|✓|✔|ja|wahr|waar|oui|vrai|s[iíì]|sim|vero|verdadero|verdadeiro)$/i;
const NO = /^(?:nein|nee|falsch|onwaar|non|faux|não|falso)$/i;

function isOn(row: Fields, key: string, note: AddNote): boolean | null {
  const text = textOf(row[key]);
  if (isTrue(text) || YES.test(text ?? '')) return true;
  if (isFalse(text) || NO.test(text ?? '')) return false;
  if (text !== null) note(`${key} "${text}" was left out: write yes or no`);
  return null;
}
