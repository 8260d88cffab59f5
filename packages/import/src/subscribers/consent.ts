/** Says what each column of a table was taken for, and lets the user decide what an unknown one means. */
import { refused } from '../json-source.ts';
import type { Row } from '../list/sheet.ts';
import { MAX_HEADING_CHARS, type Columns, type Meaning } from './columns.ts';
import { isYesOrNo } from './truth.ts';

/** `consent`: only a yes is added. `opt-out`: a yes is left out. */
export type ColumnChoice = 'consent' | 'opt-out' | 'ignore';

/** By heading, or by a name such as `column 3` where there is none. */
export type ColumnChoices = readonly (readonly [column: string, choice: ColumnChoice])[];

export interface ColumnUse {
  readonly name: string;
  /** What it was read as; null if it was ignored. */
  readonly use: string | null;
  /** It holds yes and no, and nothing says what they mean. */
  readonly isUnclear: boolean;
}

const MEANINGS = { consent: 'consent', 'opt-out': 'stopped', ignore: 'ignored' } as const;
const USES: Readonly<Partial<Record<Meaning, string>>> = {
  mode: 'kind of subscriber',
  endpoint: 'webhook',
  state: 'status',
  stopped: 'opt-out',
  agreed: 'consent',
  consent: 'consent',
};

const nameColumn = ({ labels }: Columns, i: number): string =>
  labels[i]?.slice(0, MAX_HEADING_CHARS) || `column ${i + 1}`;

const isSame = (a: string, b: string): boolean => a.trim().toLowerCase() === b.trim().toLowerCase();

const listPlaces = (columns: Columns, rows: readonly Row[]): number[] => {
  const known = Math.max(columns.labels.length, columns.meanings.length);
  const length = rows.reduce((most, { cells }) => Math.max(most, cells.length), known);
  return Array.from({ length }, (_, i) => i);
};

export function applyChoices(
  columns: Columns,
  rows: readonly Row[],
  choices: ColumnChoices,
): Columns {
  const meanings = listPlaces(columns, rows).map((i) => {
    const [, choice] = choices.findLast(([name]) => isSame(name, nameColumn(columns, i))) ?? [];
    return choice === undefined ? columns.meanings[i] : MEANINGS[choice];
  });
  const isIgnored = meanings[columns.components ?? -1] === 'ignored';
  return { ...columns, meanings, ...(isIgnored && { components: undefined }) };
}

/** `rows` are those that would be added. */
export function describeColumns(
  columns: Columns,
  rows: readonly Row[],
  readsComponents: boolean,
): ColumnUse[] {
  return listPlaces(columns, rows).flatMap((i) => {
    const cells = rows.map((row) => row.cells[i] ?? '');
    const [name, meaning] = [nameColumn(columns, i), columns.meanings[i]];
    if (
      !columns.labels[i] &&
      meaning !== 'consent' &&
      meaning !== 'stopped' &&
      cells.every((cell) => cell === '')
    )
      return [];
    if (
      columns.email === undefined ? cells.some((cell) => cell.includes('@')) : i === columns.email
    )
      return { name, use: 'address', isUnclear: false };
    if (i === columns.components && readsComponents)
      return { name, use: 'components', isUnclear: false };
    const isDecided = ['agreed', 'consent', 'stopped', 'ignored'].includes(meaning ?? '');
    const isUnclear = !isDecided && isYesOrNo(cells);
    // Without a header, the first column is only searched for kinds of subscriber.
    const isUnread =
      isUnclear || meaning === undefined || (meaning === 'mode' && columns.header === null);
    return { name, use: isUnread ? null : (USES[meaning] ?? null), isUnclear };
  });
}

/** Throws `input.malformed`: a misspelt name would add those who have declined. */
export function requireChosenColumns(
  file: string,
  columns: readonly ColumnUse[],
  choices: ColumnChoices,
): void {
  const [unknown] = choices.find(([name]) => !columns.some((one) => isSame(one.name, name))) ?? [];
  if (unknown === undefined) return;
  throw refused(file, `has no column "${unknown}"`, `name one of ${quoteColumns(columns)}`);
}

const quoteColumns = (columns: readonly ColumnUse[]): string =>
  columns.map(({ name }) => `"${name}"`).join(', ');

/** One or two sentences. */
export function summariseColumns(columns: readonly ColumnUse[]): string {
  const used = columns.flatMap(({ name, use }) => (use === null ? [] : `"${name}" (${use})`));
  const ignored = columns.filter(({ use }) => use === null);
  return `Columns used: ${used.join(', ')}.${ignored.length === 0 ? '' : ` Ignored: ${quoteColumns(ignored)}.`}`;
}
