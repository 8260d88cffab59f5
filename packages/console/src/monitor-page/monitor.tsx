/** The monitor page: charts, assertions, current results, SLOs and configuration. */
import { route } from '@trustmonitor/client';
import {
  SERVICE_LABEL,
  checkKindOf,
  type MonitorResource,
  type RoundDetail,
  type RoundResource,
} from '@trustmonitor/protocol';
import { useBars } from '../api/history.ts';
import type { FeedEvent } from '../api/feed.ts';
import { useNamed, useRegions } from '../api/regions.ts';
import { SharedMachines } from '../parts/shared-machines.tsx';
import { useFirstPage, useLastSeen, useResource } from '../api/resource.ts';
import { readFilters } from '../model/monitor-filter-and-sort.ts';
import { Link, useQuery } from '../navigation.tsx';
import { ErrorMessage, LoadState, Loading, Section } from '../parts/basics.tsx';
import { paths } from '../routes.ts';
import { useMay } from '../session.tsx';
import { MonitorAssertions } from './assertions.tsx';
import { Configuration } from './configuration.tsx';
import { MonitorHead } from './head.tsx';
import { HeartbeatSection } from './heartbeat.tsx';
import { IncidentList } from '../incidents/incidents.tsx';
import { ImportedHistory } from './imported-history.tsx';
import { Judgements } from './judgements.tsx';
import { MonitorLanes } from './lanes.tsx';
import { MonitorLatency } from './latency.tsx';
import { MonitorMeasurements } from './measurements.tsx';
import { MonitorNow } from './now.tsx';
import { MonitorSlos } from '../slo/monitor-slo.tsx';
import { MonitorTraffic } from '../traffic/monitor-traffic.tsx';
import { MonitorSteps } from './steps.tsx';
import { MonitorVendor } from './vendor.tsx';
import { RangeChoice } from '../overview/filter-bar.tsx';
import { TrafficBans } from '../traffic/bans.tsx';
import { OpenWarnings } from '../warnings/list.tsx';
import { ChangeList } from '../changes/history.tsx';

/** Enough to include every region when regions rotate. */
const RECENT_ROUNDS = 20;
const NONE: readonly RoundResource[] = [];

export function MonitorPage({ id }: { readonly id: string }) {
  const at = route('/v1/monitors/{id}', { id });
  const concerns = (event: FeedEvent): boolean => 'monitor' in event && event.monitor === id;
  const monitor = useResource(at, { on: concerns, everyMs: 5_000 });
  const rounds = useFirstPage(route('/v1/monitors/{id}/rounds', { id, limit: RECENT_ROUNDS }), {
    on: concerns,
    everyMs: 5_000,
  });
  const newest = rounds.data?.[0] ?? null;
  // Keep the previous round until the next has loaded.
  const detail = useLastSeen(useResource(newest && route('/v1/rounds/{id}', { id: newest.id })));
  if (monitor.data === null) return <LoadState of={monitor} />;
  const { data, error, reload } = monitor;
  return (
    <>
      <ErrorMessage error={error} retry={reload} />
      <Shown monitor={data} round={detail} recent={rounds.data ?? NONE} reload={reload} />
    </>
  );
}

interface ShownProps {
  readonly monitor: MonitorResource;
  readonly round: RoundDetail | null;
  /** Newest first. */
  readonly recent: readonly RoundResource[];
  readonly reload: () => void;
}

function Shown({ monitor, round, recent, reload }: ShownProps) {
  const { range } = readFilters(useQuery());
  const regions = useRegions();
  const asked = useNamed(monitor.regions, regions);
  const past = useBars(monitor, range, asked);
  const service = monitor.labels[SERVICE_LABEL];
  const mayWrite = useMay('monitors:write', monitor);
  const kind = checkKindOf(monitor.check);
  const isPushed = kind.isPushed === true;
  const history = (
    <Section title="History" aside={<RangeChoice label="Time shown" range={range} />}>
      <MonitorLanes id={monitor.id} createdAt={monitor.createdAt} shown={past} />
    </Section>
  );
  return (
    <>
      <MonitorHead monitor={monitor} />
      <OpenWarnings monitor={monitor.id} />
      <MonitorVendor monitor={monitor} range={range} shown={past} />
      {isPushed ? (
        <>
          {/* Before the first ping there is nothing to chart, and the address is what is needed. */}
          {monitor.shown.state !== null && history}
          <HeartbeatSection monitor={monitor} />
        </>
      ) : (
        <>
          <MonitorNow id={monitor.id} asked={asked} round={round} recent={recent} />
          <MonitorLatency id={monitor.id} range={range} history={past.history}>
            <RangeChoice label="Time charted" range={range} />
          </MonitorLatency>
          <MonitorAssertions monitor={monitor} />
          <SharedMachines regions={regions.filter(({ region }) => asked.includes(region))} />
          {history}
        </>
      )}
      {kind.stepsOf !== undefined && <MonitorSteps recent={recent} />}
      {kind.hasMeasurements === true && <MonitorMeasurements history={past.history} />}
      {service !== undefined && <MonitorTraffic service={service} range={range} />}
      {service !== undefined && <TrafficBans service={service} />}
      <ImportedHistory id={monitor.id} />
      <div className="columns">
        <div>
          <MonitorSlos id={monitor.id} />
          <Incidents id={monitor.id} />
        </div>
        <div>
          <Section title="Configuration">
            <Configuration monitor={monitor} />
          </Section>
          <Judgements monitor={monitor} />
          <Section title="Changes">
            <ChangeList
              path={route('/v1/monitors/{id}', { id: monitor.id })}
              mayRestore={mayWrite}
              version={monitor.revision}
              owner={monitor.owner}
              onRestored={reload}
            />
          </Section>
        </div>
      </div>
    </>
  );
}

function Incidents({ id }: { readonly id: string }) {
  const path = route('/v1/incidents', { limit: 5, monitor: id });
  const incidents = useFirstPage(path, {
    on: (event) => event.type.startsWith('incident.') && 'monitor' in event && event.monitor === id,
  });
  return (
    <Section
      title="Incidents"
      aside={<Link to={`${paths.incidents}?monitor=${encodeURIComponent(id)}`}>View all</Link>}
    >
      {incidents.data === null ? <Loading /> : <IncidentList incidents={incidents.data} />}
    </Section>
  );
}
