/** The monitor page: whether it is well and what happened, with the rest in tabs. All of it shows one period. */
import { route } from '@trustmonitor/client';
import type { RoundResource } from '@trustmonitor/protocol';
import { useOpenAlerts } from '../api/alerts.ts';
import type { FeedEvent } from '../api/feed.ts';
import { useMonitorPeriod } from '../api/period.ts';
import { useFirstPage, useLastSeen, useResource } from '../api/resource.ts';
import { linkPeriod } from '../model/period.ts';
import { Link, useQuery } from '../navigation.tsx';
import { ErrorMessage, LoadState } from '../parts/basics.tsx';
import { PeriodControl } from '../period/period-control.tsx';
import { usePeriod } from '../period/use-period.ts';
import { AlertLine } from '../responding/line.tsx';
import { paths } from '../routes.ts';
import { useMay } from '../session.tsx';
import { MissingMonitor } from './deleted.tsx';
import { MonitorHead } from './head.tsx';
import { useTabs, type PageData } from './tabs.tsx';

const NONE: readonly RoundResource[] = [];
/** Regions take turns, and each one's latest result is looked up among these. */
const RECENT_ROUNDS = 40;
const USUAL_PERIOD = '24h';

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
  const isLoading = rounds.data === null || (newest !== null && detail === null);
  if (monitor.data === null) return <MissingMonitor id={id} of={monitor} />;
  const { data, error, reload } = monitor;
  return (
    <>
      <ErrorMessage error={error} retry={reload} />
      <Shown
        key={id}
        monitor={data}
        round={detail}
        recent={rounds.data ?? NONE}
        isLoading={isLoading}
      />
    </>
  );
}

function Shown(props: Omit<PageData, 'period' | 'shown'>) {
  const { monitor } = props;
  const period = usePeriod(USUAL_PERIOD);
  const read = useMonitorPeriod(monitor, period);
  const tabs = useTabs({ ...props, period, shown: read.data });
  const asked = useQuery().get('tab');
  const current = tabs.find(({ name }) => name === asked) ?? tabs[0];
  const kept = period === USUAL_PERIOD ? null : period;
  return (
    <>
      <MonitorHead monitor={monitor} />
      <Open id={monitor.id} />
      <div className="tab-bar">
        <nav className="tabs" aria-label="Monitor">
          {tabs.map((tab) => (
            <Link
              key={tab.title}
              to={linkPeriod(paths.monitor(monitor.id), kept, { tab: tab.name })}
              aria-current={tab === current ? 'page' : undefined}
            >
              {tab.title}
            </Link>
          ))}
        </nav>
        {current?.name !== 'settings' && <PeriodControl period={period} />}
      </div>
      <LoadState of={read} />
      <div className="tab-content" aria-busy={read.isOutdated && read.error === null}>
        {current?.content}
      </div>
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
