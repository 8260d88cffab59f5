/** Latency over time and by region. */
import type { History } from '@trustmonitor/protocol';
import { useMemo, useState, type ReactNode } from 'react';
import { useUptime } from '../api/history.ts';
import type { RangeName } from '../model/bars.ts';
import { latencySeries, latencyTable, type Quantile } from '../model/latency.ts';
import { latency } from '../model/words.ts';
import { Choice, Loading, Section, Table, numeric, scrollable } from '../parts/basics.tsx';
import { Chart } from '../parts/chart.tsx';

interface LatencyProps {
  readonly id: string;
  readonly range: RangeName;
  /** Null until loaded. */
  readonly history: History | null;
  /** The choice of the period. */
  readonly children: ReactNode;
}

const QUANTILES: readonly (readonly [Quantile, string])[] = [
  ['p50Us', 'p50'],
  ['p95Us', 'p95'],
  ['p99Us', 'p99'],
];

export function MonitorLatency({ id, range, history, children }: LatencyProps) {
  const [quantile, setQuantile] = useState<Quantile>('p50Us');
  const uptime = useUptime(id, range);
  const table = uptime === null ? null : latencyTable(uptime);
  const series = useMemo(() => history && latencySeries(history, quantile), [history, quantile]);
  // The latest results show the first checks, and the history below offers other periods.
  if (table?.length === 0) return null;
  return (
    <Section
      title="Response time"
      aside={
        <div className="actions">
          <Choice label="Quantile" value={quantile} options={QUANTILES} onValue={setQuantile} />
          {children}
        </div>
      }
    >
      {series === null || table === null ? (
        <Loading />
      ) : (
        <>
          <Chart
            series={series}
            title={`${id} latency ${quantile.slice(0, 3)}`}
            unit="ms"
            label="Latency by region over time; the table has the figures"
          />
          <details className="chart-figures">
            <summary>Percentiles by region</summary>
            <Table
              frame={scrollable('Percentiles by region')}
              columns={[
                'Region',
                ...numeric(...QUANTILES.map(([, name]) => name), 'answers', 'timeouts'),
              ]}
            >
              {table.map(({ region, count = 0, timeouts, ...figures }) => (
                <tr key={region}>
                  <th scope="row">{region}</th>
                  {QUANTILES.map(([key]) => (
                    <td key={key} className="figure">
                      {latency(figures[key] ?? null)}
                    </td>
                  ))}
                  <td className="figure">{count}</td>
                  <td className="figure">{timeouts}</td>
                </tr>
              ))}
            </Table>
            <p className="muted">
              Percentiles of all answers in the selected period (±2 %). Dots at the top of the chart
              mark timeouts.
            </p>
          </details>
        </>
      )}
    </Section>
  );
}
