/** Borderless tables with aligned columns. */
import stringWidth from 'string-width';
import type { Colour, Paint } from './paint.ts';
import { printable } from './printable.ts';

export interface Cell {
  readonly text: string;
  readonly colour?: Colour | undefined;
}

export interface Column<Row> {
  readonly title: string;
  readonly cell: (row: Row) => Cell | string;
  /** Numbers are right-aligned. */
  readonly align?: 'left' | 'right';
}

const GAP = '  ';

/** Includes the header, and makes cells printable. */
export function renderTable<Row>(
  rows: readonly Row[],
  columns: readonly Column<Row>[],
  paint: Paint,
): string {
  const cells = rows.map((row) => columns.map((column) => toCell(column.cell(row))));
  const widths = columns.map((column, i) =>
    Math.max(stringWidth(column.title), ...cells.map((line) => stringWidth(line[i]?.text ?? ''))),
  );
  const renderLine = (line: readonly Cell[]) =>
    line
      .map((cell, i) => {
        const isLast = i === line.length - 1;
        const padding = ' '.repeat(Math.max(0, (widths[i] ?? 0) - stringWidth(cell.text)));
        const text = cell.colour === undefined ? cell.text : paint(cell.colour, cell.text);
        if (columns[i]?.align === 'right') return padding + text;
        return isLast ? text : text + padding;
      })
      .join(GAP)
      .trimEnd();
  const header = columns.map(({ title }): Cell => ({ text: title, colour: 'dim' }));
  return [header, ...cells].map(renderLine).join('\n');
}

function toCell(cell: Cell | string): Cell {
  const { text, colour } = typeof cell === 'string' ? { text: cell, colour: undefined } : cell;
  return { text: printable(text), colour };
}

export interface Fact extends Cell {
  readonly name: string;
}

export function renderFacts(facts: readonly Fact[], paint: Paint): string {
  const width = Math.max(...facts.map(({ name }) => name.length));
  return facts
    .map(({ name, text, colour }) => {
      const safe = printable(text);
      const shown = colour === undefined ? safe : paint(colour, safe);
      return `${paint('dim', name.padEnd(width))}  ${shown}`;
    })
    .join('\n');
}

/** One line per verification step: `ok    log.root  ...`. */
export function checkLines(
  checks: readonly { code: string; ok: boolean; detail: string }[],
  paint: Paint,
  width = Math.max(...checks.map(({ code }) => code.length)),
): string[] {
  return checks.map(({ code, ok, detail }) => {
    const mark = ok ? paint('green', 'ok  ') : paint('red', 'FAIL');
    return `${mark}  ${code.padEnd(width)}  ${printable(detail)}`;
  });
}
