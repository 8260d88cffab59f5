/** A time series chart. The plotting library loads lazily. */
import { useEffect, useRef, type ReactNode } from 'react';
import { usePart } from '../api/resource.ts';
import { seriesCsv } from '../model/csv.ts';
import type { Series } from '../model/latency.ts';
import { ReloadError } from './basics.tsx';
import { Downloadable } from './downloadable.tsx';
import { useScheme } from './scheme.ts';

interface ChartProps {
  /** Must be memoised: a new object redraws the chart. */
  readonly series: Series;
  readonly label: string;
  /** For downloads. */
  readonly title: string;
  readonly unit: string;
  /** Puts the plot among things that share its time axis. */
  readonly frame?: (plot: ReactNode) => ReactNode;
}

export function Chart({ series, label, title, unit, frame = (plot) => plot }: ChartProps) {
  const place = useRef<HTMLDivElement>(null);
  const { data: plotter, error } = usePart(() => import('./plot.ts'));
  const scheme = useScheme();
  useEffect(() => {
    if (plotter === null || place.current === null) return;
    return plotter.plot(place.current, series);
  }, [plotter, series, scheme]);
  if (error !== null) return <ReloadError error={error} />;
  return (
    <Downloadable title={title} csv={() => seriesCsv(series, unit)}>
      {frame(
        <div
          className={series.isStacked ? 'chart stacked' : 'chart'}
          ref={place}
          role="img"
          aria-label={label}
        />,
      )}
    </Downloadable>
  );
}
