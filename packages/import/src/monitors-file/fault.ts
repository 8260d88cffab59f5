/** Errors in a monitors file, with their source positions. */
import type { Node } from 'yaml';
import { pathOf, type Path } from './pointer.ts';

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

/** An error by its character offset, before its line is known. */
export interface FaultAtOffset {
  readonly offset: number;
  readonly path: Path;
  readonly what: string;
}

/** At the last of the nodes, which lead to it from the document. */
export const faultAtNode = (nodes: readonly unknown[], what: string): FaultAtOffset => ({
  offset: (nodes.at(-1) as Node).range?.[0] ?? 0,
  path: pathOf(nodes),
  what,
});

/** `monitors.yaml:4:7 monitors[0].intervall: is not a known field, did you mean "interval"?` */
export function formatFault({ file, line, column, field, what }: Fault): string {
  return `${file}:${line}:${column} ${field === '' ? '' : `${field}: `}${what}`;
}

/** In file order. A fault in an anchor is reported once, however many items use the anchor. */
export function inOrder(faults: readonly Fault[]): Fault[] {
  const byText = new Map<string, Fault>();
  for (const fault of faults) {
    const text = formatFault({ ...fault, field: fault.field.replace(/^\w+\[\d+\]/, '') });
    if (!byText.has(text)) byText.set(text, fault);
  }
  return [...byText.values()].toSorted(
    (a, b) => compareText(a.file, b.file) || a.line - b.line || a.column - b.column,
  );
}

function compareText(a: string, b: string): number {
  return a < b ? -1 : Number(a > b);
}
