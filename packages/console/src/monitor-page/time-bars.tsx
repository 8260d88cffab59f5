/**
 * A row of time cells. Height repeats the colour's meaning: worse is taller, and missing data is a
 * pale stub.
 */
import { DAY_MS } from '@trustmonitor/protocol';
import { memo, useRef, type MouseEvent } from 'react';
import { BAR_HEIGHTS, spoken, type Cell, type Grid } from '../model/bars.ts';
import { serverNow } from '../model/server-time.ts';
import { SHORT_DATE, SHORT_TIME } from '../model/words.ts';
import { useWidth } from '../parts/width.ts';

const HEIGHT = 24;
const MAX_GAP_PX = 4;
const MAX_RADIUS_PX = 4;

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
  const frame = useRef<HTMLDivElement>(null);
  // Drawn at its real width, so that gaps and corners are the same for few cells as for many.
  const width = useWidth(frame) || cells.length;
  const step = width / cells.length;
  const gap = cells.length === 1 ? 0 : Math.min(MAX_GAP_PX, step * 0.3);
  const pick = (event: MouseEvent<SVGSVGElement>): void => {
    const { left, width: wide } = event.currentTarget.getBoundingClientRect();
    const cell = cells[Math.floor(((event.clientX - left) / wide) * cells.length)];
    if (cell !== undefined) onPick?.(cell.atMs);
  };
  return (
    <div ref={frame} className="bars-frame">
      <svg
        className="time-bars bar"
        onClick={pick}
        viewBox={`0 0 ${width} ${HEIGHT}`}
        preserveAspectRatio="none"
        role="img"
        aria-label={`${label}: ${spoken(cells)} of ${cells.length}`}
      >
        {cells.map(({ atMs, state, words }, i) => {
          const height = BAR_HEIGHTS[state ?? 'none'] * HEIGHT;
          const at = { x: i * step, y: HEIGHT - height, width: step - gap, height };
          return (
            <g key={atMs} className={state === null ? 'no-data' : `tone-${state}`}>
              <title>{`${label}, ${new Date(atMs).toLocaleString('en-GB')}: ${words}`}</title>
              <rect {...at} rx={Math.min(MAX_RADIUS_PX, at.width / 2)} ry={2.5} className="cell" />
              {state === 'down' && <rect {...at} y={4} height={1.5} className="notch" />}
            </g>
          );
        })}
        {chosen !== null && (
          <rect x={chosen * step - gap / 2} width={step} height={HEIGHT} className="chosen" />
        )}
      </svg>
    </div>
  );
}

export function TimeAxis({ fromMs, toMs }: Pick<Grid, 'fromMs' | 'toMs'>) {
  const format = toMs - fromMs > 2 * DAY_MS ? SHORT_DATE : SHORT_TIME;
  return (
    <div className="time-axis" aria-hidden="true">
      <span>{format.format(fromMs)}</span>
      <span>{format.format((fromMs + toMs) / 2)}</span>
      <span>{toMs >= serverNow() ? 'now' : format.format(toMs)}</span>
    </div>
  );
}

export function BarLegend() {
  const kinds = ['up', 'degraded', 'partial', 'down', 'maintenance', 'unknown'] as const;
  const cells = (state: Cell['state']): Cell[] => [{ atMs: 0, state, words: '' }];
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
