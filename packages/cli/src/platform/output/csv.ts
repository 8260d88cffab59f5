import { formatCsvTable, type CsvColumns } from '@trustmonitor/protocol';
import type { Terminal } from '@trustmonitor/cli-base/output/terminal';

export function printCsv<Row>(
  terminal: Terminal,
  columns: CsvColumns<Row>,
  rows: readonly Row[],
): void {
  terminal.raw(new TextEncoder().encode(formatCsvTable(columns, rows)));
}
