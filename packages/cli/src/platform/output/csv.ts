import { formatCsvTable, type CsvColumns } from '@trustmonitor/protocol';
import type { Terminal } from './terminal.ts';

export function printCsv<Row>(
  terminal: Terminal,
  columns: CsvColumns<Row>,
  rows: readonly Row[],
): void {
  terminal.raw(new TextEncoder().encode(formatCsvTable(columns, rows)));
}
