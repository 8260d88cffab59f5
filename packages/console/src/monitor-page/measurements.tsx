/** Charts by region: one for each of a monitor's values, and one for the measurements of its check. */
import {
  checkKindOf,
  listValues,
  type History,
  type MonitorResource,
} from '@trustmonitor/protocol';
import { useMemo, useState } from 'react';
import {
  isUnitInFigures,
  measuredIn,
  measurementSeries,
  newestFigures,
  type Measured,
} from './measurement-series.ts';
import { Empty, Loading, Section } from '../parts/basics.tsx';
import { Chart } from '../parts/chart.tsx';

interface Props {
  readonly monitor: MonitorResource;
  readonly history: History | null;
  readonly hasRegions: boolean;
}

/** Renders nothing for a monitor without numbers. */
export function MonitorMeasurements({ monitor, history, hasRegions }: Props) {
  const all = history === null ? [] : measuredIn(history);
  const values = listValues(monitor);
  const charted = values.flatMap(({ name, unit, above, below }) => {
    const measured = all.find((one) => one.name === name);
    // What the probe has measured itself, such as a latency, is in the probe's unit.
    return measured === undefined
      ? []
      : { name, unit: measured.unit || (unit ?? ''), above, below };
  });
  const ofCheck = all.filter(({ name }) => !values.some((one) => one.name === name));
  return (
    <>
      {history !== null &&
        charted.map(({ name, unit, ...limits }) => (
          <Section key={name} title={isUnitInFigures(unit) ? name : `${name} (${unit})`}>
            <Figures
              history={history}
              name={name}
              unit={unit}
              {...limits}
              hasRegions={hasRegions}
            />
          </Section>
        ))}
      {checkKindOf(monitor.check).hasMeasurements === true && (
        <OfCheck history={history} all={ofCheck} hasRegions={hasRegions} />
      )}
    </>
  );
}

interface OfCheckProps extends Omit<Props, 'monitor'> {
  readonly all: readonly Measured[];
}

function OfCheck({ history, all, hasRegions }: OfCheckProps) {
  // That of a ping matters more than its jitter.
  const [chosen, choose] = useState('loss');
  const shown = all.find(({ name }) => name === chosen) ?? all[0];
  return (
    <Section
      title="Measurements"
      aside={
        all.length > 1 && (
          <select
            aria-label="Measurement"
            value={shown?.name}
            onChange={({ target }) => choose(target.value)}
          >
            {all.map(({ name }) => (
              <option key={name}>{name}</option>
            ))}
          </select>
        )
      }
    >
      {history === null ? (
        <Loading />
      ) : shown === undefined ? (
        <Empty>No measurements in this period.</Empty>
      ) : (
        <Figures history={history} hasRegions={hasRegions} {...shown} />
      )}
    </Section>
  );
}

interface FiguresProps extends Measured, Pick<Props, 'hasRegions'> {
  readonly history: History;
}

function Figures({ history, name, unit, above, below, hasRegions }: FiguresProps) {
  const series = useMemo(
    () => measurementSeries(history, { name, unit, above, below }, hasRegions),
    [history, name, unit, above, below, hasRegions],
  );
  return (
    <>
      <Chart
        series={series}
        title={`${history.monitor} ${name}`}
        unit={unit}
        label={`${name}${hasRegions ? ' by region' : ''} over time; the list has the newest`}
      />
      <p>
        <bdi>{name}</bdi>:{' '}
        {newestFigures(history, { name, unit })
          .map(({ region, words }) => (hasRegions ? `${words} from ${region}` : words))
          .join(', ')}{' '}
        <span className="muted">(the latest average)</span>
      </p>
    </>
  );
}
