/** What users' own requests say of the monitor's service, beside the probes. */
import type { Traffic, TrafficFigures } from '@trustmonitor/protocol';
import { useMemo } from 'react';
import { useResource } from '../api/resource.ts';
import { RANGES, type RangeName } from '../model/bars.ts';
import { latency as inWords, percent } from '../model/words.ts';
import { Section } from '../parts/basics.tsx';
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

/** Nothing, where no agent reads requests of the service. */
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
      <div className="table-scroll">
        <table>
          <thead>
            <tr>
              {['Stage', 'Requests', 'Failed', 'p50', 'p95', 'p99', 'Saturation'].map((title) => (
                <th key={title} scope="col">
                  {title}
                </th>
              ))}
            </tr>
          </thead>
          <tbody>
            {stages.map(([stage, figures]) => (
              <tr key={stage}>
                <th scope="row">{stage}</th>
                {cellsOf(figures).map(([name, text]) => (
                  <td key={name}>{text}</td>
                ))}
              </tr>
            ))}
          </tbody>
        </table>
      </div>
    </Section>
  );
}

function cellsOf({ requests, errorRate, latency, saturation }: TrafficFigures) {
  return [
    ['requests', requests.toLocaleString('en')],
    ['failed', percent(errorRate)],
    ['p50', inWords(latency?.p50Us ?? null)],
    ['p95', inWords(latency?.p95Us ?? null)],
    ['p99', inWords(latency?.p99Us ?? null)],
    ['saturation', percent(saturation)],
  ] as const;
}
