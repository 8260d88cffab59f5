/** Canvas charts for a list row: status history and response times. */
import { memo, useCallback, useEffect, useRef, type MouseEvent } from 'react';
import { BAR_HEIGHTS, spoken, type Cell } from '../model/bars.ts';
import { latency } from '../model/words.ts';
import { colourOf, useScheme } from '../parts/scheme.ts';

type Draw = (pen: CanvasRenderingContext2D, width: number, height: number) => void;

interface CanvasProps {
  readonly className: string;
  readonly label: string;
  /** Must be memoised: a new function redraws the canvas. */
  readonly draw: Draw;
  readonly onMouseMove?: (event: MouseEvent<HTMLCanvasElement>) => void;
}

/** Drawn again when its size, its colours or `draw` change. */
function Canvas({ label, draw, ...rest }: CanvasProps) {
  const canvas = useRef<HTMLCanvasElement>(null);
  const scheme = useScheme();
  useEffect(() => {
    const { current } = canvas;
    if (current === null) return;
    const paint = (): void => {
      const { clientWidth: width, clientHeight: height } = current;
      const pen = current.getContext('2d');
      if (pen === null || width === 0) return;
      const scale = window.devicePixelRatio;
      current.width = Math.round(width * scale);
      current.height = Math.round(height * scale);
      pen.scale(scale, scale);
      draw(pen, width, height);
    };
    const observer = new ResizeObserver(paint);
    observer.observe(current);
    return () => observer.disconnect();
  }, [draw, scheme]);
  return <canvas ref={canvas} role="img" aria-label={label} {...rest} />;
}

interface HistoryProps {
  readonly label: string;
  readonly cells: readonly Cell[];
}

const MOMENT = new Intl.DateTimeFormat('en-GB', { dateStyle: 'medium', timeStyle: 'short' });

export const HistoryStrip = memo(function HistoryStrip({ label, cells }: HistoryProps) {
  const draw = useCallback<Draw>(
    (pen, width, height) => {
      const step = width / cells.length;
      const gap = step > 3 ? Math.min(4, step * 0.3) : 0;
      for (const [i, { state }] of cells.entries()) {
        const high = Math.round(BAR_HEIGHTS[state ?? 'none'] * height);
        pen.fillStyle = colourOf(`--${state === 'maintenance' ? 'planned' : (state ?? 'no-data')}`);
        pen.beginPath();
        pen.roundRect(i * step, height - high, step - gap, high, Math.min(4, step / 2));
        pen.fill();
      }
    },
    [cells],
  );
  /** Sets the tooltip for the cell under the pointer. */
  const name = ({ currentTarget, nativeEvent }: MouseEvent<HTMLCanvasElement>): void => {
    const at = Math.floor((nativeEvent.offsetX / currentTarget.clientWidth) * cells.length);
    const cell = cells[at];
    currentTarget.title = cell === undefined ? '' : `${MOMENT.format(cell.atMs)}: ${cell.words}`;
  };
  return (
    <Canvas
      className="history-strip"
      label={`${label}: ${spoken(cells)} of ${cells.length}`}
      draw={draw}
      onMouseMove={name}
    />
  );
});

interface SparkProps {
  readonly label: string;
  /** µs; null where nothing was measured, so that no line is drawn there. */
  readonly values: readonly (number | null)[];
}

export const LatencySpark = memo(function LatencySpark({ label, values }: SparkProps) {
  const known = values.filter((value) => value !== null);
  const draw = useCallback<Draw>(
    (pen, width, height) => drawLine(pen, values, { width, height }),
    [values],
  );
  const range =
    known.length === 0
      ? 'no response times'
      : `${latency(Math.min(...known))} to ${latency(Math.max(...known))}`;
  return <Canvas className="latency-spark" label={`${label}: ${range}`} draw={draw} />;
});

function drawLine(
  pen: CanvasRenderingContext2D,
  values: readonly (number | null)[],
  { width, height }: { readonly width: number; readonly height: number },
): void {
  const known = values.filter((value) => value !== null);
  if (known.length === 0) return;
  // The axis starts at zero, so that steady latency looks flat.
  const top = Math.max(...known) * 1.15;
  const x = (i: number): number => 1 + (i / Math.max(1, values.length - 1)) * (width - 2);
  const y = (value: number): number => height - 1 - (value / top) * (height - 3);
  pen.strokeStyle = colourOf('--spark');
  pen.lineWidth = 1.4;
  pen.lineJoin = 'round';
  pen.beginPath();
  for (const [i, value] of values.entries()) {
    if (value === null) continue;
    // The offset makes an isolated value show as a dot.
    if (typeof values[i - 1] !== 'number') pen.moveTo(x(i) - 0.5, y(value));
    pen.lineTo(x(i), y(value));
  }
  pen.stroke();
}
