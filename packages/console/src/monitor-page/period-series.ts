/** A monitor's period as a chart. */
import {
  differMuch,
  type IncidentResource,
  type MonitorPeriod,
  type PeriodBucket,
} from '@trustmonitor/protocol';
import { marksOf } from '../model/chart-marks.ts';
import { milliseconds, type ChartMark, type Series } from '../model/latency.ts';
import { PHASES } from '../parts/phases.tsx';

const SPLITS = [
  ['phases', 'Phases'],
  ['regions', 'Regions'],
  ['addresses', 'Addresses'],
] as const;

export type Split = (typeof SPLITS)[number][0];

const listNames = (buckets: readonly PeriodBucket[], split: Split): string[] =>
  [...new Set(buckets.flatMap((bucket) => Object.keys(bucket[split])))].toSorted();

/** Those that tell two things apart. */
export const listSplits = ({ buckets }: MonitorPeriod) =>
  SPLITS.filter(([split]) => listNames(buckets, split).length > 1);

const seconds = (at: string): number => Date.parse(at) / 1_000;

function listLines(buckets: readonly PeriodBucket[], split: Split | null): Series['lines'] {
  const draw = (read: (bucket: PeriodBucket) => number | undefined) =>
    buckets.map((bucket) => {
      const { measuredMs, timeMs } = bucket.availability;
      const us = read(bucket);
      if (us !== undefined) return us / 1_000;
      // A step between two checks, or of another region's turn, is no gap in the line.
      return measuredMs > 0 && timeMs.down === 0 ? undefined : null;
    });
  if (split === null) return [{ name: 'mean', values: draw(({ meanUs }) => meanUs ?? undefined) }];
  const names = listNames(buckets, split);
  if (split !== 'phases')
    return names.map((name) => ({ name, values: draw((bucket) => bucket[split][name]) }));
  return PHASES.filter(([phase]) => names.includes(phase)).map(([phase, name]) => ({
    name,
    colour: `--phase-${name.toLowerCase()}`,
    values: draw(({ phases }) =>
      Object.keys(phases).length > 0 ? (phases[phase] ?? 0) : undefined,
    ),
  }));
}

const MARKS = { deployment: 'deployment', edit: 'deployment', maintenance: 'planned' } as const;

/** One for each run of steps whose mean may be largely the agents' own delay. */
function markBusy(buckets: readonly PeriodBucket[], step: number): ChartMark[] {
  const marks: ChartMark[] = [];
  let isInRun = false;
  for (const { at, meanUs, leastMeanUs } of buckets) {
    if (meanUs === null) continue;
    const isBusy = differMuch(leastMeanUs ?? 0, meanUs);
    if (isBusy) {
      const from = (isInRun ? marks.pop()?.from : undefined) ?? seconds(at);
      marks.push({
        kind: 'busy',
        from,
        to: seconds(at) + step,
        words: 'Agent busy',
        isMinor: true,
      });
    }
    isInRun = isBusy;
  }
  return marks;
}

export function periodSeries(
  { buckets, stepMs, events, to }: MonitorPeriod,
  split: Split | null,
  incidents: readonly IncidentResource[],
): Series {
  const step = stepMs / 1_000;
  const start = seconds(buckets[0]?.at ?? to);
  const done = events.map(({ kind, at, until, summary }): ChartMark => ({
    kind: MARKS[kind],
    from: seconds(at),
    to: seconds(until ?? at),
    words: kind === 'maintenance' ? 'Maintenance' : summary,
    isMinor: kind === 'edit',
  }));
  const outages = incidents.filter(({ planned }) => planned !== true);
  return {
    times: buckets.map(({ at }) => seconds(at) + step / 2),
    span: [start, start + buckets.length * step],
    lines: listLines(buckets, split),
    isStacked: split === 'phases',
    isAligned: true,
    timeouts: buckets.map(({ timeouts }) => timeouts),
    marks: [...markBusy(buckets, step), ...done, ...marksOf(outages, [], Date.parse(to))],
    words: (ms) => (ms < 1_000 ? milliseconds(ms) : `${Number((ms / 1_000).toFixed(2))} s`),
  };
}
