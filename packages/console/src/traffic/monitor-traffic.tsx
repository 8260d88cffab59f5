/** Real user traffic of the monitor's service. */
import { route } from '@trustmonitor/client';
import { useMemo } from 'react';
import { useGrid } from '../api/history.ts';
import { useLastSeen, useResource } from '../api/resource.ts';
import { RANGES, type RangeName } from '../model/bars.ts';
import { latency, percent } from '../model/words.ts';
import { ErrorMessage, Section, Table, scrollable } from '../parts/basics.tsx';
import { Chart } from '../parts/chart.tsx';
import { trafficCharts } from './traffic-series.ts';

/** Agents report every ten seconds. */
const READ_EVERY_MS = 10_000;

interface TrafficProps {
  /** The monitor's label that links it to traffic. */
  readonly service: string;
  readonly range: RangeName;
}

/** Renders nothing if no agent reports traffic for the service. */
export function MonitorTraffic({ service, range }: TrafficProps) {
  const { fromMs } = useGrid(range);
  const { step } = RANGES[range];
  const from = new Date(fromMs).toISOString();
  const path = service === '' ? null : route('/v1/traffic/{service}', { service, from, step });
  const read = useResource(path, { everyMs: READ_EVERY_MS });
  // Keep the previous charts while the period advances.
  const last = useLastSeen(read);
  const data = last?.service === service ? last : null;
  const charts = useMemo(() => (data === null ? [] : trafficCharts(data, Date.now())), [data]);
  const stages = Object.entries(data?.total ?? {});
  if (stages.length === 0) return null;
  return (
    <Section title="Users' requests" aside={service}>
      <ErrorMessage error={read.error} retry={read.reload} />
      <div className="small-charts">
        {charts.map(({ name, unit, series }) => (
          <div key={name}>
            <h3>{name}</h3>
            <Chart
              series={series}
              title={`${service} ${name}`}
              unit={unit}
              label={`${name} by stage over time; the table has the totals`}
            />
          </div>
        ))}
      </div>
      <Table
        frame={scrollable('Totals by stage')}
        columns={['Stage', 'Requests', 'Failed', 'p50', 'p95', 'p99', 'Saturation']}
      >
        {stages.map(([stage, figures]) => (
          <tr key={stage}>
            <th scope="row">{stage}</th>
            <td>{figures.requests.toLocaleString('en')}</td>
            <td>{percent(figures.errorRate)}</td>
            <td>{latency(figures.latency?.p50Us ?? null)}</td>
            <td>{latency(figures.latency?.p95Us ?? null)}</td>
            <td>{latency(figures.latency?.p99Us ?? null)}</td>
            <td>{percent(figures.saturation)}</td>
          </tr>
        ))}
      </Table>
    </Section>
  );
}
