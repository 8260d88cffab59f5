/** One lane per region and one for the quorum, on a shared time axis. */
import { useState } from 'react';
import type { ShownBars } from '../api/history.ts';
import { readingOf, type Bars, type Cell, type Reading } from '../model/bars.ts';
import { barsCsv } from '../model/csv.ts';
import { DATE_TIME } from '../model/words.ts';
import { Downloadable } from '../parts/downloadable.tsx';
import { Mark } from '../parts/mark.tsx';
import { BarLegend, TimeAxis, TimeBars } from './time-bars.tsx';

interface LanesProps {
  readonly id: string;
  readonly shown: ShownBars;
}

export function MonitorLanes({ id, shown: { grid, bars } }: LanesProps) {
  const [chosenMs, setChosenMs] = useState<number | null>(null);
  const reading = readingOf(bars, chosenMs);
  const read = { chosen: chosenMs === null ? null : reading.index, onPick: setChosenMs };
  return (
    <>
      <Downloadable title={`${id} history`} csv={() => barsCsv(bars)}>
        <div className="lanes">
          <Lane name="Quorum" cells={bars.quorum} isQuorum {...read} />
          {bars.regions.map(({ region, cells }) => (
            <Lane key={region} name={region} cells={cells} {...read} />
          ))}
          <div className="axis">
            <MomentChoice bars={bars} reading={reading} onPick={setChosenMs} />
            <TimeAxis {...grid} />
          </div>
        </div>
      </Downloadable>
      <p className="reading">
        <b>{DATE_TIME.format(reading.atMs)}</b>
        {reading.lines.map(({ name, state, words }) => (
          <span key={name}>
            {state !== null && <Mark tone={state} label="" size={12} />} {name}: {words}
          </span>
        ))}
      </p>
      <BarLegend />
    </>
  );
}

interface MomentProps {
  readonly bars: Bars;
  readonly reading: Reading;
  readonly onPick: (atMs: number) => void;
}

/** Steps through the cells of all bars by keyboard or touch, and announces the line beneath. */
function MomentChoice({ bars, reading, onPick }: MomentProps) {
  const summary = reading.lines.map(({ name, words }) => `${name}: ${words}`).join('; ');
  return (
    <input
      type="range"
      className="moment"
      aria-label="Moment to read"
      aria-valuetext={`${DATE_TIME.format(reading.atMs)}. ${summary}`}
      min={0}
      max={bars.quorum.length - 1}
      value={reading.index}
      onChange={({ target }) => onPick(bars.quorum[target.valueAsNumber]?.atMs ?? reading.atMs)}
    />
  );
}

interface LaneProps {
  readonly name: string;
  readonly cells: readonly Cell[];
  readonly isQuorum?: boolean;
  readonly chosen: number | null;
  readonly onPick: (atMs: number) => void;
}

function Lane({ name, cells, isQuorum = false, chosen, onPick }: LaneProps) {
  const known = cells.filter(({ state }) => state !== null);
  const up = known.filter(({ state }) => state === 'up' || state === 'degraded').length;
  return (
    <div className={isQuorum ? 'lane quorum' : 'lane'}>
      <span className="who">{name}</span>
      <div className="bar-cell">
        <TimeBars label={name} cells={cells} chosen={chosen} onPick={onPick} />
      </div>
      <span className="figure">
        {/* The quorum's figures stand above: a count of its cells would be a second one. */}
        {!isQuorum && (known.length === 0 ? 'no data' : `${up} of ${known.length} up`)}
      </span>
    </div>
  );
}
