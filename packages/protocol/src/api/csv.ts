/** Writes CSV (RFC 4180) that a spreadsheet opens as it is meant. */
import { cleanText } from '../parsing/text.ts';

/** Null and undefined leave the field empty. */
export type CsvValue = string | number | null | undefined;

/** Each column's title, and how a row gives its value. */
export type CsvColumns<Row> = Readonly<Record<string, (row: Row) => CsvValue>>;

export const CSV_MEDIA_TYPE = 'text/csv';

/** Without this mark, spreadsheets guess the encoding. */
const BYTE_ORDER_MARK = '\uFEFF';

export const formatCsv = (rows: readonly (readonly CsvValue[])[]): string =>
  rows.map((row) => `${row.map(formatField).join(',')}\r\n`).join('');

/** By default, LibreOffice reads a time as a date only with its `T`, and without its zone. */
export const formatCsvTime = (at: string | null | undefined): string | undefined =>
  at?.slice(0, 19);

/** A whole file, with a header. */
export function formatCsvTable<Row>(columns: CsvColumns<Row>, rows: readonly Row[]): string {
  const readers = Object.values(columns);
  const values = rows.map((row) => readers.map((read) => read(row)));
  return BYTE_ORDER_MARK + formatCsv([Object.keys(columns), ...values]);
}

function formatField(value: CsvValue): string {
  if (typeof value !== 'string') return String(value ?? '');
  // A spreadsheet would run such text as a formula, even in quotes.
  const text = cleanText(value).replace(/^[=+\-@]/, "'$&");
  // LibreOffice also splits at semicolons by default.
  return /[",;]/.test(text) ? `"${text.replaceAll('"', '""')}"` : text;
}
