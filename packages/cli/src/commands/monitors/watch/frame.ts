/** Renders the board to fit the terminal. */
import type { Vote } from '@trustmonitor/protocol';
import type { Paint } from '@trustmonitor/cli-base/output/paint';
import type { Cell } from '@trustmonitor/cli-base/output/table';
import type { Terminal } from '@trustmonitor/cli-base/output/terminal';
import { plural, verdictCell } from '@trustmonitor/cli-base/output/words';
import type { Board, Row } from './board.ts';
import { latencyText } from './words.ts';

export interface Size {
  readonly columns: number;
  readonly rows: number;
}

const SYMBOL: Readonly<Record<Vote, Cell>> = {
  up: { text: '✓', colour: 'green' },
  down: { text: '✗', colour: 'red' },
  abstain: { text: '?', colour: 'yellow' },
};
const NOT_ASKED: Cell = { text: '·', colour: 'dim' };

/** `status` is drawn below the monitors. */
export function frameOf(
  board: Board,
  status: Cell,
  { columns, rows }: Size,
  paint: Paint,
): string[] {
  const all = [...board.values()];
  const room = Math.max(1, rows - 3);
  const shown = all.length <= room ? all : mostRelevant(all, room - 1);
  const left = all.length - shown.length;
  const widths = {
    monitor: Math.max(7, ...shown.map(({ monitor }) => monitor.length)),
    votes: Math.max(5, ...shown.map((row) => lengthOf(votesOf(row)))),
  };
  return [
    ...shown.map((row) => lineOf(row, widths)),
    ...(left === 0
      ? []
      : [[{ text: `and ${plural(left, 'monitor')} more`, colour: 'dim' as const }]]),
    [status],
  ].map((cells) => painted(cells, columns - 1, paint));
}

/** Prefers monitors with problems if not all of them fit. */
function mostRelevant(all: readonly Row[], count: number): Row[] {
  const isHealthy = ({ verdict, incident }: Row) => verdict === 'up' && incident === null;
  const chosen = new Set(
    all.toSorted((a, b) => Number(isHealthy(a)) - Number(isHealthy(b))).slice(0, count),
  );
  return all.filter((row) => chosen.has(row));
}

function lineOf(row: Row, widths: { monitor: number; votes: number }): Cell[] {
  const verdict: Cell = row.enabled ? verdictCell(row.verdict) : { text: 'paused', colour: 'dim' };
  const votes = votesOf(row);
  const latency = row.latencyUs === null ? '' : latencyText(row.latencyUs);
  const line: Cell[] = [
    { text: row.monitor.padEnd(widths.monitor + 2) },
    { ...verdict, text: verdict.text.padEnd(10) },
    ...votes,
    { text: ' '.repeat(widths.votes - lengthOf(votes)) },
    { text: latency.padStart(9) },
  ];
  if (row.incident !== null) line.push({ text: `  incident ${row.incident}`, colour: 'red' });
  return line;
}

/** `eu-west ✓  us-east ·`, where a dot means no vote in the latest round. */
function votesOf({ regions, votes }: Row): Cell[] {
  return regions.flatMap((region, i) => {
    const vote = votes.get(region);
    const symbol = vote === undefined ? NOT_ASKED : SYMBOL[vote];
    return [{ text: `${i === 0 ? '' : '  '}${region} ` }, symbol];
  });
}

function lengthOf(cells: readonly Cell[]): number {
  return cells.reduce((total, { text }) => total + text.length, 0);
}

/** Truncates to `columns`: a wrapped line would break redrawing. */
function painted(cells: readonly Cell[], columns: number, paint: Paint): string {
  let left = columns;
  return cells
    .map(({ text, colour }) => {
      const cut = text.slice(0, Math.max(0, left));
      left -= cut.length;
      return colour === undefined || cut === '' ? cut : paint(colour, cut);
    })
    .join('')
    .trimEnd();
}

const UP = (lines: number): string => (lines === 0 ? '' : `\u001B[${lines}A`);
const ERASE_LINE = '\u001B[2K';
const ERASE_BELOW = '\u001B[J';

export class Screen {
  readonly #terminal: Pick<Terminal, 'raw'>;
  #shown: readonly string[] = [];

  constructor(terminal: Pick<Terminal, 'raw'>) {
    this.#terminal = terminal;
  }

  draw(lines: readonly string[]): void {
    if (lines.join('\n') === this.#shown.join('\n')) return;
    const drawn = lines.map((line) => `\r${ERASE_LINE}${line}\n`).join('');
    const text = `${UP(this.#shown.length)}${drawn}${ERASE_BELOW}`;
    this.#terminal.raw(new TextEncoder().encode(text));
    this.#shown = lines;
  }
}
