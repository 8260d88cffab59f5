/** Lets a pointer, a finger or the keyboard choose steps of a time axis as the page's period. */
import { useState, type KeyboardEvent, type PointerEvent, type ReactNode } from 'react';
import { describePeriod, type FixedPeriod } from '../model/period.ts';
import { serverNow } from '../model/server-time.ts';
import { setPeriod } from './use-period.ts';

interface PickerProps {
  readonly fromMs: number;
  readonly stepMs: number;
  /** What each step shows, for a screen reader. */
  readonly steps: readonly string[];
  /** Its time axis lies between the style sheet's `--axis-start` and `--axis-end`. */
  readonly children: ReactNode;
}

/** The steps at which a selection began, and at which it ends now. */
interface Selection {
  readonly anchor: number;
  readonly head: number;
  readonly isDragged?: true;
}

const MOVES: Readonly<Record<string, number>> = {
  ArrowLeft: -1,
  ArrowDown: -1,
  ArrowRight: 1,
  ArrowUp: 1,
  PageDown: -10,
  PageUp: 10,
  Home: -Infinity,
  End: Infinity,
};

export function TimePicker({ fromMs, stepMs, steps, children }: PickerProps) {
  const [selection, setSelection] = useState<Selection | null>(null);
  const last = steps.length - 1;
  const clamp = (step: number): number => Math.max(0, Math.min(last, step));
  const { anchor, head } = selection ?? { anchor: last, head: last };
  const [first, end] = [clamp(Math.min(anchor, head)), clamp(Math.max(anchor, head)) + 1];
  const chosen: FixedPeriod = { fromMs: fromMs + first * stepMs, toMs: fromMs + end * stepMs };
  const show = (): void => {
    setSelection(null);
    setPeriod(chosen);
  };
  const stepAt = ({ currentTarget, clientX }: PointerEvent): number => {
    const { left = 0, width = 1 } = currentTarget.lastElementChild?.getBoundingClientRect() ?? {};
    return clamp(Math.floor(((clientX - left) / width) * steps.length));
  };
  const press = (event: PointerEvent): void => {
    const isLegend = event.target instanceof Element && event.target.closest('.u-legend') !== null;
    if (event.button !== 0 || isLegend) return;
    event.currentTarget.setPointerCapture(event.pointerId);
    setSelection({ anchor: stepAt(event), head: stepAt(event), isDragged: true });
  };
  const type = (event: KeyboardEvent): void => {
    const move = MOVES[event.key];
    if (event.altKey || event.metaKey) return;
    if (event.key === 'Enter') show();
    else if (event.key === 'Escape') setSelection(null);
    else if (move === undefined) return;
    else
      setSelection({
        anchor: event.shiftKey ? anchor : clamp(head + move),
        head: clamp(head + move),
      });
    event.preventDefault();
  };
  const words = describePeriod(chosen, serverNow());
  const share = (count: number): string => `${(count / steps.length) * 100}%`;
  return (
    <div
      className="time-picker"
      role="slider"
      tabIndex={0}
      aria-label="Time. Shift and an arrow key select more, and Enter shows the selection"
      aria-valuemin={0}
      aria-valuemax={last}
      aria-valuenow={clamp(head)}
      aria-valuetext={end - first > 1 ? words : `${words}: ${steps[first]}`}
      onKeyDown={type}
      onPointerDown={press}
      onPointerMove={(event) => {
        if (selection?.isDragged) setSelection({ ...selection, head: stepAt(event) });
      }}
      onPointerUp={() => selection?.isDragged && show()}
      onPointerCancel={() => setSelection(null)}
      onBlur={() => setSelection(null)}
    >
      {children}
      <div className="time-track">
        {selection !== null && (
          <>
            <div className="selection" style={{ left: share(first), width: share(end - first) }} />
            <span>{words}</span>
          </>
        )}
      </div>
    </div>
  );
}
