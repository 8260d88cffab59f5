/** Charts one measurement at a time, by region. */
import type { History } from '@trustmonitor/protocol';
import { useMemo, useState } from 'react';
import { measuredIn, measurementSeries, newestFigures } from './measurement-series.ts';
import { Empty, Loading, Section } from '../parts/basics.tsx';
import { Chart } from '../parts/chart.tsx';

interface Props {
  readonly title: string;
  readonly history: History | null;
}

export function MonitorMeasurements({ title, history }: Props) {
  // That of a ping matters more than its jitter.
  const [chosen, choose] = useState('loss');
  const all = useMemo(() => (history === null ? [] : measuredIn(history)), [history]);
  const shown = all.find(({ name }) => name === chosen) ?? all[0];
  const series = useMemo(
    () => (history === null || shown === undefined ? null : measurementSeries(history, shown)),
    [history, shown],
  );
  return (
    <Section
      title={title}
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
      ) : series === null || shown === undefined ? (
        <Empty>No measurements in this period.</Empty>
      ) : (
        <>
          <Chart
            series={series}
            title={`${history.monitor} ${shown.name}`}
            unit={shown.unit}
            label={`${shown.name} by region over time; the list has the newest`}
          />
          <p>
            <bdi>{shown.name}</bdi>:{' '}
            {newestFigures(history, shown)
              .map(({ region, words }) => `${words} from ${region}`)
              .join(', ')}{' '}
            <span className="muted">(the latest average)</span>
          </p>
        </>
      )}
    </Section>
  );
}
