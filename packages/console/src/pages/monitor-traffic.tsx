/** Real user traffic of the monitor's service. */
import type { Traffic } from '@trustmonitor/protocol';
import { useMemo } from 'react';
import { useResource } from '../api/resource.ts';
import { RANGES, type RangeName } from '../model/bars.ts';
import { latency, percent } from '../model/words.ts';
import { Section, Table } from '../parts/basics.tsx';
import { TrafficBans } from './traffic-bans.tsx';

/** Agents report every ten seconds. */
const READ_EVERY_MS = 10_000;

interface TrafficProps {
  /** The monitor's label that links it to traffic. */
  readonly service: string | undefined;
  readonly range: RangeName;
}

export function MonitorTraffic({ service, range }: TrafficProps) {
  if (service === undefined) return null;
  return (
    <>
      <Requests service={service} range={range} />
      <TrafficBans service={service} />
    </>
  );
}

/** Renders nothing if no agent reports traffic for the service. */
function Requests({ service, range }: TrafficProps) {
  const from = useMemo(() => {
    const { stepMs, cells } = RANGES[range];
    return new Date(Date.now() - stepMs * cells).toISOString();
  }, [range]);
  const path = service && `/v1/traffic/${encodeURIComponent(service)}?from=${from}`;
  const { data } = useResource<Traffic>(path ?? null, { everyMs: READ_EVERY_MS });
  const stages = Object.entries(data?.total ?? {});
  if (stages.length === 0) return null;
  return (
    <Section title="Users' requests" aside={service}>
      <Table columns={['Stage', 'Requests', 'Failed', 'p50', 'p95', 'p99', 'Saturation']}>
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
