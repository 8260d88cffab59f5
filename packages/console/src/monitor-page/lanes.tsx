/** One lane per region and one for the quorum, on a shared time axis. */
import type { Uptime, UptimeWindow } from '@trustmonitor/protocol';
import { useState } from 'react';
import { useUptime, type ShownBars } from '../api/history.ts';
import { readingOf, type Bars, type Cell, type Reading } from '../model/bars.ts';
import { lowCoverage } from '../model/coverage.ts';
import { barsCsv } from '../model/csv.ts';
import { DATE_TIME, SHORT_DATE, latency, percent } from '../model/words.ts';
import { Downloadable } from '../parts/downloadable.tsx';
import { Mark } from '../parts/mark.tsx';
import { BarLegend, TimeAxis, TimeBars } from './time-bars.tsx';

interface LanesProps {
  readonly id: string;
  readonly createdAt: string;
  readonly shown: ShownBars;
}

export function MonitorLanes({ id, createdAt, shown: { grid, bars } }: LanesProps) {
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
      <UptimeFigures id={id} createdAt={createdAt} />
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
        {/* The quorum's figures stand below: a count of its cells would be a second one. */}
        {!isQuorum && (known.length === 0 ? 'no data' : `${up} of ${known.length} up`)}
      </span>
    </div>
  );
}

const WINDOWS = ['24h', '7d', '30d', '90d'] as const;

function UptimeFigures({ id, createdAt }: Pick<LanesProps, 'id' | 'createdAt'>) {
  const all = [
    useUptime(id, '24h'),
    useUptime(id, '7d'),
    useUptime(id, '30d'),
    useUptime(id, '90d'),
  ];
  // Windows that hold a young monitor's whole life would differ by the moments between their requests.
  const whole = all.filter((one) => one !== null && Date.parse(one.from) <= Date.parse(createdAt));
  const shown = all.map((one) => (whole.includes(one) ? whole.at(-1) : one));
  return (
    <dl className="figures">
      {WINDOWS.map((window, i) => (
        <UptimeFigure
          key={window}
          uptime={shown[i] ?? null}
          createdAt={createdAt}
          window={window}
        />
      ))}
    </dl>
  );
}

interface FigureProps extends Pick<LanesProps, 'createdAt'> {
  readonly window: UptimeWindow;
  readonly uptime: Uptime | null;
}

function UptimeFigure({ uptime, createdAt, window }: FigureProps) {
  if (uptime === null || uptime.quorum === null) {
    return (
      <div>
        <dt>Uptime {window}</dt>
        <dd>–</dd>
        <dd className="basis">nothing measured yet</dd>
      </div>
    );
  }
  const { quorum, from, to } = uptime;
  const sinceMs = Math.max(Date.parse(from), Date.parse(createdAt));
  const low = lowCoverage(quorum.measuredMs, Date.parse(to) - sinceMs - (quorum.excludedMs ?? 0));
  const basis = [
    sinceMs > Date.parse(from) && `since ${SHORT_DATE.format(sinceMs)}`,
    quorum.latency !== null && `p50 ${latency(quorum.latency.p50Us)}`,
  ];
  return (
    <div>
      <dt>Uptime {window}</dt>
      <dd>{percent(quorum.uptime)}</dd>
      <dd className="basis">{basis.filter(Boolean).join(' · ')}</dd>
      {low !== null && <dd className="basis warn">{low}</dd>}
    </div>
  );
}
