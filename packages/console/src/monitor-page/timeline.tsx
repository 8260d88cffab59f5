/** Availability above response time, on one time axis from which a period can be chosen. */
import type { IncidentResource, MonitorPeriod } from '@trustmonitor/protocol';
import { useMemo, type ReactNode } from 'react';
import { quorumCell } from '../model/bars.ts';
import { latency } from '../model/words.ts';
import { Chart } from '../parts/chart.tsx';
import { TimePicker } from '../period/time-picker.tsx';
import { periodSeries, type Split } from './period-series.ts';
import { TimeAxis, TimeBars } from './time-bars.tsx';

interface TimelineProps {
  readonly shown: MonitorPeriod;
  readonly split: Split | null;
  readonly incidents: readonly IncidentResource[];
  /** Heartbeats and composites have no response time. */
  readonly isTimed: boolean;
}

export function Timeline({ shown, split, incidents, isTimed }: TimelineProps) {
  const { monitor, buckets, stepMs } = shown;
  const cells = useMemo(
    () => buckets.map(({ at, availability }) => quorumCell(Date.parse(at), availability)),
    [buckets],
  );
  const series = useMemo(() => periodSeries(shown, split, incidents), [shown, split, incidents]);
  const fromMs = cells[0]?.atMs;
  if (fromMs === undefined) return null;
  const steps = cells.map(({ words }, i) => {
    const us = buckets[i]?.meanUs ?? null;
    return us === null ? words : `${words}, response time ${latency(us)}`;
  });
  const frame = (axis: ReactNode) => (
    <TimePicker fromMs={fromMs} stepMs={stepMs} steps={steps}>
      <TimeBars label="State" cells={cells} />
      {axis}
    </TimePicker>
  );
  if (!isTimed) return frame(<TimeAxis fromMs={fromMs} toMs={fromMs + cells.length * stepMs} />);
  return (
    <Chart
      series={series}
      title={`${monitor} response time`}
      unit="ms"
      label="Mean response time over time"
      frame={frame}
    />
  );
}
