/** Real user traffic of the monitor's service. */
import { route } from '@trustmonitor/client';
import { TRAFFIC_STEP_MS, formatTimestamp } from '@trustmonitor/protocol';
import { get } from '../api/client.ts';
import { useRead } from '../api/resource.ts';
import { gridOf } from '../model/bars.ts';
import { periodKey, periodQuery, type Period } from '../model/period.ts';
import { clockOf, latency, percent } from '../model/words.ts';
import { Empty, ErrorMessage, LoadState, Table, scrollable } from '../parts/basics.tsx';
import { TrafficCharts } from './charts.tsx';
import { countKnown, countRefused, countUnknown } from './failures.ts';
import { Signals } from './signals.tsx';
import { fitTraffic } from './traffic-series.ts';
import { serverNow } from '../model/server-time.ts';

interface TrafficProps {
  /** The monitor's label that links it to traffic. */
  readonly service: string;
  readonly period: Period;
  /** Otherwise it renders nothing unless an agent reports traffic for the service. */
  readonly isExpected?: boolean;
}

async function readTraffic(service: string, shown: Period, signal: AbortSignal) {
  const read = (period: { from: string; to?: string }) =>
    get(route('/v1/traffic/{service}', { service, ...period }), signal);
  const from = formatTimestamp(gridOf(shown, serverNow()).fromMs);
  return fitTraffic(await read({ ...periodQuery(shown, serverNow()), from }), read);
}

/** Reads nothing for an empty name. */
export function useTraffic(service: string, period: Period) {
  const key = service === '' ? null : `traffic ${service} ${periodKey(period)}`;
  return useRead(key, (signal) => readTraffic(service, period, signal), {
    everyMs: TRAFFIC_STEP_MS,
  });
}

export function MonitorTraffic({ service, period, isExpected = false }: TrafficProps) {
  const read = useTraffic(service, period);
  const { data } = read;
  if (data === null) return isExpected && <LoadState of={read} />;
  const stages = Object.entries(data.total);
  if (stages.length === 0)
    return isExpected && <Empty>No traffic was reported in this time.</Empty>;
  return (
    <section className="section summary signals" aria-label="Users' requests">
      <div className="section-head">
        <h2>Users’ requests to {service}</h2>
        <div className="aside">Charts from {clockOf(new Date(data.from))}</div>
      </div>
      <ErrorMessage error={read.error} retry={read.reload} />
      <Signals service={service} />
      <TrafficCharts key={service + periodKey(period)} traffic={data} />
      <h3>Totals by stage</h3>
      <Table
        frame={scrollable('Totals by stage')}
        columns={['Stage', 'Requests', 'Failed', 'Refused', 'p50', 'p95', 'p99', 'Saturation']}
      >
        {stages.map(([stage, figures]) => (
          <tr key={stage}>
            <th scope="row">{stage}</th>
            <td>{figures.requests.toLocaleString('en')}</td>
            <td>
              {countKnown(figures) === 0 && countUnknown(figures) > 0
                ? 'unknown'
                : percent(figures.failureRate)}
            </td>
            <td>
              {percent(
                countKnown(figures) === 0 ? null : countRefused(figures) / countKnown(figures),
              )}
            </td>
            <td>{latency(figures.latency?.p50Us ?? null)}</td>
            <td>{latency(figures.latency?.p95Us ?? null)}</td>
            <td>{latency(figures.latency?.p99Us ?? null)}</td>
            <td>{percent(figures.saturation)}</td>
          </tr>
        ))}
      </Table>
    </section>
  );
}
