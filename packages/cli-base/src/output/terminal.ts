/** All output: data on stdout, messages on stderr. */
import { paintFor, type ColourEnvironment, type Paint } from './paint.ts';
import { renderFacts, renderTable, type Column, type Fact } from './table.ts';

/** The subset of `process.stdout` that is used. */
export interface Sink {
  readonly isTTY?: boolean | undefined;
  readonly columns?: number | undefined;
  readonly rows?: number | undefined;
  write(chunk: string | Uint8Array): unknown;
}

export interface Terminal {
  /** Writes a line to stdout. */
  print(text: string): void;
  table<Row>(rows: readonly Row[], columns: readonly Column<Row>[]): void;
  facts(facts: readonly Fact[]): void;
  json(value: unknown): void;
  /** Writes bytes to stdout unchanged. */
  raw(bytes: Uint8Array): void;
  /** Writes a line to stderr. */
  say(text: string): void;
  /** Replaces the current line on stderr, if that is a terminal. */
  progress(text: string): void;
  /** The width of stderr; null if it is no terminal. */
  progressColumns(): number | null;
  readonly stdoutIsTerminal: boolean;
  /** The current size of stdout, in characters. */
  size(): { readonly columns: number; readonly rows: number };
  /** Colours for stdout. */
  readonly paint: Paint;
  readonly paintStderr: Paint;
}

/** Carriage return, then erase the line (ECMA-48 EL). */
const ERASE_LINE = '\r\u001B[2K';

export function terminalOn(stdout: Sink, stderr: Sink, env: ColourEnvironment): Terminal {
  const stderrIsTerminal = stderr.isTTY === true;
  const paint = paintFor(stdout.isTTY === true, env);
  let hasProgress = false;

  function clearProgress(): void {
    if (!hasProgress) return;
    stderr.write(ERASE_LINE);
    hasProgress = false;
  }

  function data(chunk: string | Uint8Array): void {
    clearProgress();
    stdout.write(chunk);
  }

  return {
    print: (text) => data(`${text}\n`),
    table: (rows, columns) => data(`${renderTable(rows, columns, paint)}\n`),
    facts: (facts) => data(`${renderFacts(facts, paint)}\n`),
    json: (value) => data(`${JSON.stringify(value, null, 2)}\n`),
    raw: data,
    say(text) {
      clearProgress();
      stderr.write(`${text}\n`);
    },
    progress(text) {
      if (!stderrIsTerminal) return;
      clearProgress();
      stderr.write(text);
      hasProgress = true;
    },
    progressColumns: () => (stderrIsTerminal ? stderr.columns || 80 : null),
    stdoutIsTerminal: stdout.isTTY === true,
    // Fall back to the size of a VT100.
    size: () => ({ columns: stdout.columns ?? 80, rows: stdout.rows ?? 24 }),
    paint,
    paintStderr: paintFor(stderrIsTerminal, env),
  };
}
