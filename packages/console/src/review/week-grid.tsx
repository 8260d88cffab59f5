/** Pages by weekday and hour, on the clock of each person who got one. */
import type { AlertReview } from '@trustmonitor/protocol';
import { Fragment } from 'react';
import { DAYS } from '../parts/weekdays.ts';
import { plural } from '../model/words.ts';
import { nameHour, nameSlot, openFigure } from './behind-figure.tsx';

const SHADES = 4;
const HOURS = Array.from({ length: 24 }, (_, hour) => hour);

export function WeekGrid({ grid }: Pick<AlertReview, 'grid'>) {
  const most = Math.max(...grid.flat());
  return (
    <div className="week-grid" role="group" aria-label="Pages by weekday and hour">
      <span />
      {HOURS.map((hour) => (
        <span key={hour} aria-hidden="true">
          {hour % 6 === 0 && nameHour(hour)}
        </span>
      ))}
      {grid.map((counts, weekday) => (
        <Fragment key={weekday}>
          <span aria-hidden="true">{DAYS[weekday]?.[1]}</span>
          {counts.map((count, hour) => {
            if (count === 0) return <i key={hour} />;
            const label = `${nameSlot(weekday, hour)}: ${plural(count, 'page')}`;
            return (
              <button
                key={hour}
                type="button"
                data-shade={Math.ceil((SHADES * count) / most)}
                title={label}
                aria-label={label}
                onClick={() => openFigure({ figure: 'pages', weekday, hour })}
              />
            );
          })}
        </Fragment>
      ))}
    </div>
  );
}
