/** The monitor page: how it has been doing, then its latest results and its settings. */
import { route } from '@trustmonitor/client';
import {
  SERVICE_LABEL,
  checkKindOf,
  isProbed,
  type MonitorResource,
  type RoundDetail,
  type RoundResource,
} from '@trustmonitor/protocol';
import { useBars, useFittedGrid } from '../api/history.ts';
import type { FeedEvent } from '../api/feed.ts';
import { useNamed, useRegions } from '../api/regions.ts';
import { SharedMachines } from '../parts/shared-machines.tsx';
import { useFirstPage, useLastSeen, useResource } from '../api/resource.ts';
import { readFilters } from '../model/monitor-filter-and-sort.ts';
import { Link, useQuery } from '../navigation.tsx';
import { ErrorMessage, Section } from '../parts/basics.tsx';
import { paths } from '../routes.ts';
import { useMay } from '../session.tsx';
import { MonitorAssertions } from './assertions.tsx';
import { Configuration } from './configuration.tsx';
import { MonitorHead } from './head.tsx';
import { HeartbeatSection } from './heartbeat.tsx';
import { FIRST_CHECKS, useFirstChecks } from './first-checks.ts';
import { LatestIncidents, useIncidents } from './incidents.tsx';
import { ImportedHistory } from './imported-history.tsx';
import { Judgements } from './judgements.tsx';
import { MonitorLanes } from './lanes.tsx';
import { MissingMonitor } from './deleted.tsx';
import { MonitorLatency } from './latency.tsx';
import { MonitorMeasurements } from './measurements.tsx';
import { MonitorNow } from './now.tsx';
import { MonitorSlos } from '../slo/monitor-slo.tsx';
import { MonitorTraffic } from '../traffic/monitor-traffic.tsx';
import { MonitorSteps } from './steps.tsx';
import { MonitorValues } from './values.tsx';
import { MonitorVendor } from './vendor.tsx';
import { MonitorSummary } from './summary.tsx';
import { MonitorTeam } from './team.tsx';
import { PublicPlaces } from '../status-pages/public-places.tsx';
import { TrafficBans } from '../traffic/bans.tsx';
import { ChangeList } from '../changes/history.tsx';
import { MemberSection } from './members.tsx';
import { useOpenAlerts } from '../api/alerts.ts';
import { AlertLine } from '../responding/line.tsx';

const NONE: readonly RoundResource[] = [];

export function MonitorPage({ id }: { readonly id: string }) {
  const at = route('/v1/monitors/{id}', { id });
  const concerns = (event: FeedEvent): boolean => 'monitor' in event && event.monitor === id;
  const monitor = useResource(at, { on: concerns, everyMs: 5_000 });
  const rounds = useFirstPage(route('/v1/monitors/{id}/rounds', { id, limit: FIRST_CHECKS }), {
    on: concerns,
    everyMs: 5_000,
  });
  const newest = rounds.data?.[0] ?? null;
  // Keep the previous round until the next has loaded.
  const detail = useLastSeen(useResource(newest && route('/v1/rounds/{id}', { id: newest.id })));
  const isLoading = rounds.data === null || (newest !== null && detail === null);
  if (monitor.data === null) return <MissingMonitor id={id} of={monitor} />;
  const { data, error, reload } = monitor;
  return (
    <>
      <ErrorMessage error={error} retry={reload} />
      <Shown
        monitor={data}
        round={detail}
        recent={rounds.data ?? NONE}
        isLoading={isLoading}
        reload={reload}
      />
    </>
  );
}

interface ShownProps {
  readonly monitor: MonitorResource;
  readonly round: RoundDetail | null;
  /** Newest first. */
  readonly recent: readonly RoundResource[];
  /** Whether the rounds are not read yet. */
  readonly isLoading: boolean;
  readonly reload: () => void;
}

function Shown({ monitor, round, recent, isLoading, reload }: ShownProps) {
  const { id } = monitor;
  const { range } = readFilters(useQuery(), '24h');
  const regions = useRegions();
  const asked = useNamed(monitor.regions, regions);
  const past = useBars(id, useFittedGrid(range, monitor.createdAt), asked);
  const checks = useFirstChecks(monitor, recent);
  const incidents = useIncidents(id);
  const service = monitor.labels[SERVICE_LABEL];
  const kind = checkKindOf(monitor.check);
  const isPushed = kind.isPushed === true;
  // Before the first ping there is nothing to chart, and the address is what is needed.
  const hasPast = !isPushed || monitor.shown.state !== null;
  return (
    <>
      <MonitorHead key={id} monitor={monitor} />
      <Open id={id} />
      {hasPast && (
        <MonitorSummary
          monitor={monitor}
          range={range}
          shown={past}
          checks={checks}
          round={round}
          isLoading={isLoading}
          incidents={incidents}
        />
      )}
      <MonitorVendor monitor={monitor} shown={past} />
      {'members' in kind.input && <MemberSection id={id} />}
      {'heartbeat' in kind.input && <HeartbeatSection monitor={monitor} />}
      {!isPushed && (
        <MonitorLatency
          monitor={monitor}
          range={range}
          shown={past}
          checks={checks}
          incidents={incidents}
        />
      )}
      <LatestIncidents id={id} incidents={incidents} />
      <MonitorSlos id={id} />
      {!isPushed && (
        <MonitorNow id={id} asked={asked} round={round} recent={recent} isLoading={isLoading} />
      )}
      <SharedMachines
        regions={regions.filter(({ region }) => !isPushed && asked.includes(region))}
      />
      {hasPast && !('members' in kind.input) && (
        <Section title="History">
          <MonitorLanes id={id} shown={past} />
        </Section>
      )}
      {kind.stepsOf !== undefined && <MonitorSteps recent={recent} isLoading={isLoading} />}
      <MonitorValues monitor={monitor} round={round} />
      <MonitorMeasurements monitor={monitor} history={past.history} />
      {service !== undefined && <MonitorTraffic service={service} range={range} />}
      {service !== undefined && <TrafficBans service={service} />}
      <ImportedHistory id={id} />
      <Settings monitor={monitor} reload={reload} />
    </>
  );
}

const MAX_ALERTS = 4;

function Open({ id }: { readonly id: string }) {
  const { alerts } = useOpenAlerts(useMay('incidents:read'), { monitor: id });
  return (
    <section className="open-lines" aria-label="Open now">
      {alerts.slice(0, MAX_ALERTS).map((alert) => (
        <AlertLine key={alert.id} alert={alert} />
      ))}
      {alerts.length > MAX_ALERTS && (
        <Link to={`${paths.alerts}?monitor=${encodeURIComponent(id)}`} className="more">
          View all {alerts.length} alerts
        </Link>
      )}
    </section>
  );
}

function Settings({ monitor, reload }: Pick<ShownProps, 'monitor' | 'reload'>) {
  const mayWrite = useMay('monitors:write', monitor);
  return (
    <div className="columns">
      <div>
        <Section title="Configuration">
          <Configuration monitor={monitor} />
          <MonitorTeam monitor={monitor} />
          <PublicPlaces monitor={monitor} />
        </Section>
        {isProbed(monitor.check) && <MonitorAssertions monitor={monitor} />}
        <Judgements monitor={monitor} />
      </div>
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
  );
}
