/** The traffic of one service at a time. */
import { useEffect } from 'react';
import { useResource } from '../api/resource.ts';
import { setQuery, useQuery } from '../navigation.tsx';
import { Empty, LoadState, PageHead } from '../parts/basics.tsx';
import { PeriodControl } from '../period/period-control.tsx';
import { usePeriod } from '../period/use-period.ts';
import { TrafficBans } from './bans.tsx';
import { MonitorTraffic } from './monitor-traffic.tsx';
import { rankServices } from './services.ts';

export function TrafficPage() {
  const query = useQuery();
  const period = usePeriod('24h');
  const sources = useResource('/v1/traffic', { everyMs: 60_000, isCached: false });
  const services = rankServices(sources.data ?? []);
  const chosen = query.get('service');
  const service = chosen ?? services[0];
  // The ranking changes, but the page stays with the service that it opened on.
  useEffect(() => {
    if (chosen === null && service !== undefined) setQuery({ service });
  }, [chosen, service]);
  if (service === undefined) {
    return (
      <>
        <PageHead
          title="Traffic"
          lead="Requests, errors, latency and saturation, as your users meet them."
        />
        <LoadState of={sources} />
        {sources.data !== null && (
          <Empty>
            No traffic in the last 24 hours. Run an agent beside your web server, and name the
            access log in its <code>traffic.yaml</code>.
          </Empty>
        )}
      </>
    );
  }
  const actions = (
    <>
      <select
        aria-label="Service"
        value={service}
        onChange={({ target }) => setQuery({ service: target.value })}
      >
        {[...new Set([...services, service])].map((one) => (
          <option key={one}>{one}</option>
        ))}
      </select>
      <PeriodControl period={period} />
    </>
  );
  return (
    <>
      <PageHead title="Traffic" actions={actions} />
      <MonitorTraffic service={service} period={period} isExpected />
      <TrafficBans service={service} />
    </>
  );
}
