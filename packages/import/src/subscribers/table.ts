/** Reads the subscribers of a status page from a table: addresses in lines, CSV or xlsx, also as other tools export them. */
import { normalizeText, type NewSubscribers } from '@trustmonitor/protocol';
import { refused } from '../json-source.ts';
import type { SourceFile } from '../list/list.ts';
import { csvRows, textSheet, tidy, type Row, type Sheet, type Subject } from '../list/sheet.ts';
import { isZip, workbookSheets } from '../list/workbook.ts';
import type { Note } from '../notes.ts';
import { findColumns, findObjection, type Columns } from './columns.ts';
import {
  applyChoices,
  describeColumns,
  requireChosenColumns,
  type ColumnChoices,
  type ColumnUse,
} from './consent.ts';

export type ListedSubscriber = NewSubscribers['subscribers'][number] & { readonly where: string };

export interface SubscriberTable {
  readonly subscribers: readonly ListedSubscriber[];
  /** One for each row that is left out. */
  readonly leftOut: readonly Note[];
  readonly columns: readonly ColumnUse[];
}

const ADDRESS =
  /^[^\s\p{C}<>@,;:|"()[\]\\]{1,64}@(?:[\p{L}\p{M}\p{N}-]{1,63}\.){1,8}[\p{L}\p{M}\p{N}-]{2,63}$/u;
/** A longer cell is neither an address nor a component. */
const MAX_CHARS = 500;
const SHOWN_CHARS = 80;

/** Also of `Ada <ada@example.com>` and `mailto:ada@example.com`. */
function readAddress(cell: string): string | null {
  if (cell.length > MAX_CHARS) return null;
  // Word processors replace apostrophes and dashes.
  const text = normalizeText(cell, 'NFKC')
    .replace(/[,;]$/, '')
    .replaceAll(/[‘’]/g, "'")
    .replaceAll(/[‐‑–—]/g, '-');
  const bare = (/^[^<>@;|]*<([^<>]+)>$/.exec(text)?.[1] ?? text).replace(
    /^mailto:|^'(?=.*'$)|'$/gi,
    '',
  );
  return ADDRESS.test(bare) ? bare.toLowerCase() : null;
}

const isAddress = (cell: string): boolean => readAddress(cell) !== null;

const ADDRESSES: Subject = { isOne: isAddress, readLines: (text) => csvRows(text, '\t', true) };

/**
 * `names` are those of the page's components and groups, which may contain a comma. With null, nobody's choice of
 * components is read. Throws `input.malformed` or `input.too_large`.
 */
export function readSubscribers(
  { file, bytes }: SourceFile,
  names: readonly string[] | null,
  choices: ColumnChoices = [],
): SubscriberTable {
  // Addresses are the same in every code page.
  const sheets = isZip(bytes)
    ? workbookSheets(file, bytes)
    : [textSheet(file, bytes, () => undefined, ADDRESSES)];
  if (!sheets.some(({ rows }) => rows.some(({ cells }) => cells.some(isAddress))))
    throw refused(file, 'has no email address', 'write one in each row, such as ada@example.com');
  const known = names && new Set(names.map((name) => name.toLowerCase()));
  const subscribers = new Map<string, ListedSubscriber>();
  const leftOut: Note[] = [];
  const read = sheets.map((sheet) => readSheet(sheet, known, choices));
  const entries = read.flatMap((sheet) => sheet.entries);
  // Sheets often have the same columns.
  const uses = read.flatMap((sheet) => sheet.uses);
  const columns = [...new Map(uses.map((one) => [JSON.stringify(one), one])).values()];
  requireChosenColumns(file, columns, choices);
  // An export may have an address twice, and one row says that it wants no mail.
  const refusals = new Map(
    entries.flatMap((one) => ('what' in one && one.refuser ? [[one.refuser, one.where]] : [])),
  );
  for (const one of entries) {
    const { where } = one;
    if ('what' in one) {
      leftOut.push({ where, what: one.what });
      continue;
    }
    const [first, refusal] = [subscribers.get(one.email), refusals.get(one.email)];
    if (refusal !== undefined)
      leftOut.push({ where, what: `${one.email} is left out in ${refusal}` });
    else if (first === undefined) subscribers.set(one.email, one);
    else {
      subscribers.set(one.email, mergeChoices(first, one));
      leftOut.push({ where, what: `${one.email} repeats ${first.where}, and is added once` });
    }
  }
  return { subscribers: [...subscribers.values()], leftOut, columns };
}

function mergeChoices(
  { components, ...first }: ListedSubscriber,
  next: ListedSubscriber,
): ListedSubscriber {
  if (components === undefined || next.components === undefined) return first;
  return { ...first, components: [...new Set([...components, ...next.components])] };
}

type Entry = ListedSubscriber | (Note & { readonly refuser?: string });

function readSheet(
  { name, rows }: Sheet,
  known: ReadonlySet<string> | null,
  choices: ColumnChoices,
) {
  const filled = rows.filter(
    ({ cells, comment = '' }) =>
      comment.includes('@') || cells.some((cell) => !/^[-:\s]*$/.test(cell)),
  );
  const columns = applyChoices(findColumns({ name, rows: filled }, isAddress), filled, choices);
  // A header may be repeated on each printed page.
  const header = columns.header?.join();
  const read = filled
    .filter(({ cells }) => cells.join() !== header)
    .map((row) => ({ row, entries: readRow(row, `${name}:${row.line}`, columns, known) }));
  const added = read.flatMap(({ row, entries }) =>
    entries.some((one) => 'email' in one) ? row : [],
  );
  return {
    entries: read.flatMap(({ entries }) => entries),
    uses: describeColumns(columns, added, known !== null),
  };
}

function readRow(
  { line, cells, written = cells, comment }: Row,
  where: string,
  columns: Columns,
  known: ReadonlySet<string> | null,
): Entry[] {
  if (comment !== undefined) return [{ where, what: 'is a comment' }];
  // Without a header, a row may be a list of recipients.
  const own =
    columns.email === undefined
      ? cells.filter((cell) => cell.includes('@'))
      : [cells[columns.email] ?? ''];
  const refuse = (cell: string): Entry => ({
    where,
    what: `"${cell.slice(0, SHOWN_CHARS)}" is not an email address`,
  });
  if (cells.filter(Boolean).length === 1 && !cells.join().includes('@')) {
    const isTitle = line < columns.firstLine;
    const cell = cells[columns.email ?? 0] ?? '';
    return [isTitle || cell === '' ? { where, what: 'has no email address' } : refuse(cell)];
  }
  const objection = findObjection(cells, columns);
  if (objection !== null) {
    const email = readAddress(own[0] ?? '');
    const what = `${email ?? 'it'} ${objection.text}`;
    return [{ where, what, ...(objection.isRefusal && email !== null && { refuser: email }) }];
  }
  if (own.every((cell) => cell === '')) return [{ where, what: 'has no email address' }];
  const chosen = columns.components === undefined ? '' : (written[columns.components] ?? '');
  const components =
    known === null ? [] : splitChoice(tidy(chosen.trim().replaceAll('\n', ';')), known);
  return own.map((cell) => {
    const email = readAddress(cell);
    if (email === null) return refuse(cell);
    return { where, email, ...(components.length > 0 && { components }) };
  });
}

/** `Shop; API`, `Shop, API` or `["Shop", "API"]`. Empty for all components. */
function splitChoice(cell: string, known: ReadonlySet<string>): string[] {
  const isKnown = (text: string): boolean => known.has(text.toLowerCase());
  if (isKnown(cell)) return [cell];
  if (/^(?:all(?: components)?|\*|-|null|n\/a)$/i.test(cell)) return [];
  const split = (text: string, separator: RegExp): string[] =>
    text.split(separator).map((part) =>
      part
        .trim()
        .replaceAll(/^["']|["']$/g, '')
        .slice(0, MAX_CHARS),
    );
  return split(cell.replace(/^\[(.*)\]$/, '$1'), /[;|]|(?<=["']), ?(?=["'])/)
    .flatMap((part) => (isKnown(part) ? part : split(part, /,/)))
    .filter((part) => part !== '');
}
