/** Errors in a monitors file, with their source positions. */

export interface SourcePosition {
  readonly file: string;
  /** 1-based. */
  readonly line: number;
  readonly column: number;
}

export interface Fault extends SourcePosition {
  /** Such as `monitors[0].confirm.rounds`; empty for the whole file. */
  readonly field: string;
  /** One clause, without a full stop. */
  readonly what: string;
}

/** An error by its character offset, before its line and field are known. */
export interface FaultAtOffset {
  readonly offset: number;
  readonly what: string;
}

/** `monitors.yaml:4:7 monitors[0].intervall: is not a known field, did you mean "interval"?` */
export function formatFault({ file, line, column, field, what }: Fault): string {
  return `${file}:${line}:${column} ${field === '' ? '' : `${field}: `}${what}`;
}

/** In file order, without duplicates. */
export function inOrder(faults: readonly Fault[]): Fault[] {
  const byText = new Map(faults.map((fault) => [formatFault(fault), fault]));
  return [...byText.values()].toSorted(
    (a, b) => compareText(a.file, b.file) || a.line - b.line || a.column - b.column,
  );
}

function compareText(a: string, b: string): number {
  return a < b ? -1 : Number(a > b);
}
