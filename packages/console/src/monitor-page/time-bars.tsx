/**
 * A row of time cells. Height repeats the colour's meaning: worse is taller, and missing data is a
 * hatched stub.
 */
import { DAY_MS, type Verdict } from '@trustmonitor/protocol';
import { memo, useId, type MouseEvent } from 'react';
import { spoken, type Cell, type Grid } from '../model/bars.ts';
import { SHORT_DATE, SHORT_TIME } from '../model/words.ts';

const CELL = 10;
const GAP = 2.5;
const HEIGHT = 24;

const SHARE: Readonly<Record<Verdict | 'none', number>> = {
  up: 0.62,
  degraded: 0.78,
  partial: 0.9,
  down: 1,
  unknown: 0.42,
  none: 0.3,
};

interface TimeBarsProps {
  readonly label: string;
  readonly cells: readonly Cell[];
  /** The index of the selected cell. */
  readonly chosen?: number | null;
  /** Called with the start of the cell under the pointer. Keyboard access is separate. */
  readonly onPick?: (atMs: number) => void;
}

/** Memoised, since a page has hundreds of cells. */
export const TimeBars = memo(DrawnBars);

function DrawnBars({ label, cells, chosen = null, onPick }: TimeBarsProps) {
  const hatch = useId();
  const width = cells.length * CELL - GAP;
  const pick = (event: MouseEvent<SVGSVGElement>): void => {
    const { left, width: wide } = event.currentTarget.getBoundingClientRect();
    const cell = cells[Math.floor(((event.clientX - left) / wide) * cells.length)];
    if (cell !== undefined) onPick?.(cell.atMs);
  };
  return (
    <svg
      className="time-bars bar"
      onClick={pick}
      viewBox={`0 0 ${width} ${HEIGHT}`}
      preserveAspectRatio="none"
      role="img"
      aria-label={`${label}: ${spoken(cells)} of ${cells.length}`}
    >
      <defs>
        <pattern id={hatch} width="4" height="4" patternUnits="userSpaceOnUse">
          <path d="M0 4 4 0" className="hatch" />
        </pattern>
      </defs>
      {cells.map(({ atMs, state, words }, i) => {
        const height = SHARE[state ?? 'none'] * HEIGHT;
        const at = { x: i * CELL, y: HEIGHT - height, width: CELL - GAP, height };
        return (
          <g key={atMs} className={state === null ? 'no-data' : `tone-${state}`}>
            <title>{`${label}, ${new Date(atMs).toLocaleString('en-GB')}: ${words}`}</title>
            <rect
              {...at}
              className="cell"
              style={state === null ? { fill: `url(#${hatch})` } : {}}
            />
            {state === 'down' && <rect {...at} y={3} height={3.5} className="notch" />}
          </g>
        );
      })}
      {chosen !== null && (
        <rect x={chosen * CELL - GAP / 2} width={CELL} height={HEIGHT} className="chosen" />
      )}
    </svg>
  );
}

export function TimeAxis({ fromMs, toMs }: Grid) {
  const format = toMs - fromMs > 2 * DAY_MS ? SHORT_DATE : SHORT_TIME;
  const middle = (fromMs + toMs) / 2;
  return (
    <div className="time-axis" aria-hidden="true">
      <span>{format.format(fromMs)}</span>
      <span>{format.format(middle)}</span>
      <span>now</span>
    </div>
  );
}

export function BarLegend() {
  const kinds = ['up', 'degraded', 'partial', 'down', 'unknown'] as const;
  const cells = (state: Verdict | null): Cell[] => [{ atMs: 0, state, words: '' }];
  return (
    <ul className="bar-legend" aria-label="Key">
      {kinds.map((kind) => (
        <li key={kind}>
          <TimeBars label={kind} cells={cells(kind)} /> {kind}
        </li>
      ))}
      <li>
        <TimeBars label="no data" cells={cells(null)} /> no data
      </li>
    </ul>
  );
}
