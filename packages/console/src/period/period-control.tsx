/** Chooses the page's period: a preset, dates, or a step from the one that is shown. */
import { useState } from 'react';
import { useNow } from '../model/now.ts';
import {
  PRESETS,
  PRESET_NAMES,
  describePeriod,
  isPreset,
  stepPeriod,
  widenPeriod,
  type Period,
} from '../model/period.ts';
import { serverNow } from '../model/server-time.ts';
import { Icon } from '../parts/icon.tsx';
import { lazyPart } from '../parts/lazy.tsx';
import { setPeriod } from './use-period.ts';

const DatesDialog = lazyPart(async () => (await import('./dates-dialog.tsx')).DatesDialog, null);

interface ControlProps {
  /** From `usePeriod`. */
  readonly period: Period | null;
  /** Offers all time, for a list. */
  readonly hasAll?: boolean;
}

export function PeriodControl({ period, hasAll = false }: ControlProps) {
  const nowMs = useNow(10_000);
  const [isChoosing, setChoosing] = useState(false);
  const fixed = period === null || isPreset(period) ? null : period;
  const step = (direction: -1 | 1) => () => {
    if (period !== null) setPeriod(stepPeriod(period, direction, serverNow()));
  };
  return (
    <div className="period" role="group" aria-label="Period">
      <div className="choice">
        {hasAll && (
          <button type="button" aria-pressed={period === null} onClick={() => setPeriod(null)}>
            Any time
          </button>
        )}
        {PRESET_NAMES.map((name) => (
          <button
            key={name}
            type="button"
            aria-pressed={period === name}
            onClick={() => setPeriod(name)}
          >
            {PRESETS[name].label}
          </button>
        ))}
        <button
          type="button"
          aria-haspopup="dialog"
          aria-pressed={fixed !== null}
          onClick={() => setChoosing(true)}
        >
          {fixed === null ? 'Dates' : describePeriod(fixed, nowMs)}
        </button>
      </div>
      <div className="period-steps">
        <StepButton label="Earlier" icon="back" isOff={period === null} onClick={step(-1)} />
        <StepButton
          label="Later"
          icon="chevron"
          isOff={fixed === null || fixed.toMs >= nowMs}
          onClick={step(1)}
        />
        {fixed !== null && (
          <StepButton
            label="Zoom out"
            icon="zoomOut"
            isOff={false}
            onClick={() => setPeriod(widenPeriod(fixed, serverNow()))}
          />
        )}
      </div>
      {isChoosing && <DatesDialog period={period ?? '7d'} onClose={() => setChoosing(false)} />}
    </div>
  );
}

interface StepProps {
  readonly label: string;
  readonly icon: 'back' | 'chevron' | 'zoomOut';
  readonly isOff: boolean;
  readonly onClick: () => void;
}

/** A disabled button would lose the focus when the last step is taken. */
function StepButton({ label, icon, isOff, onClick }: StepProps) {
  return (
    <button
      type="button"
      className="quiet"
      title={label}
      aria-label={label}
      aria-disabled={isOff}
      onClick={isOff ? undefined : onClick}
    >
      <Icon name={icon} />
    </button>
  );
}
