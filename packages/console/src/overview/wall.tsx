/** The wall display: worst monitors first, and never green with stale data. */
import { DAY_MS, shownState, type MonitorUptime, type ShownState } from '@trustmonitor/protocol';
import { useContext, useEffect } from 'react';
import { useLiveState } from '../api/live.ts';
import { useListing } from '../api/listing.ts';
import { useOpenIncidents } from '../api/overview.ts';
import { describeCoverage } from '../model/coverage.ts';
import { readListQuery, toCountMap } from '../model/list-query.ts';
import { countStates } from '../model/monitor-filter-and-sort.ts';
import { headlineOf, STALE } from './headline.ts';
import { shortReason } from '../model/reason.ts';
import { capitalised, clockOf, latency, percent } from '../model/words.ts';
import { Link, useQuery } from '../navigation.tsx';
import { Mark } from '../parts/mark.tsx';
import { Since } from '../parts/time.tsx';
import { paths } from '../routes.ts';
import { OpenAlerts } from '../api/alerts.ts';
import { countFiring } from '../model/alert.ts';
import { useNow } from '../model/now.ts';

const TILES = [{ offset: 0, limit: 48 }];

export function WallPage() {
  const query = useQuery();
  const { data, error } = useListing({ ...readListQuery(query), sort: 'state' }, '24h', TILES);
  const incidents = new Map(useOpenIncidents().data?.map((one) => [one.monitor, one]));
  const { alerts, hasFailed } = useContext(OpenAlerts);
  const isStale = useLiveState() === 'lost' || error !== null || hasFailed;
  const nowMs = useNow(60_000);
  useEffect(keepScreenOn, []);
  const monitors = [...(data?.rows.values() ?? [])];
  const counts = toCountMap(data?.totals.states ?? {});
  // A filtered wall is about its monitors alone.
  const firing = data !== null && data.total === data.totals.all.total ? countFiring(alerts) : 0;
  const none = {
    tone: 'pending',
    words: data === null ? 'Loading…' : 'No monitors match',
  } as const;
  const { tone, words } = isStale
    ? STALE
    : monitors.length + firing === 0
      ? none
      : headlineOf(counts, firing);
  const rest = describeRest(counts, monitors);
  return (
    <main className="wall">
      <header className={`tone-${tone}`}>
        <h1>
          <Mark tone={tone} label="" size={40} /> {words}
        </h1>
        <time>{clockOf(new Date(nowMs), nowMs)}</time>
      </header>
      <ul>
        {monitors.map((listed) => {
          const { monitor, name } = listed;
          const state = shownState(listed);
          const incident = state === 'maintenance' ? undefined : incidents.get(monitor);
          return (
            <li key={monitor} className={`tone-${isStale ? 'unknown' : state}`}>
              <b>
                <Mark tone={isStale ? 'unknown' : state} size={18} /> <bdi>{name}</bdi>
              </b>
              {incident === undefined ? (
                <span>{figuresOf(listed)}</span>
              ) : (
                <span>
                  {shortReason(incident.reason)} for <Since at={incident.beganAt} />
                </span>
              )}
            </li>
          );
        })}
      </ul>
      <footer className="actions">
        <span className="grow muted">{[...rest, 'Uptime over 24 hours'].join(' · ')}</span>
        {document.fullscreenEnabled && (
          <button
            type="button"
            onClick={() => void document.querySelector('.wall')?.requestFullscreen()}
          >
            Full screen
          </button>
        )}
        <Link to={`${paths.overview}?${query}`} className="button">
          Exit wall view
        </Link>
      </footer>
    </main>
  );
}

/** The monitors that have no tile. */
function describeRest(
  counts: ReadonlyMap<ShownState, number>,
  shown: readonly MonitorUptime[],
): string[] {
  const tiled = countStates(shown);
  return [...counts].flatMap(([state, count]) => {
    const more = count - (tiled.get(state) ?? 0);
    return more > 0 ? `${more} more ${state}` : [];
  });
}

function figuresOf(listed: MonitorUptime): string {
  const state = shownState(listed);
  const { uptime, latencyUs, flapping } = listed;
  const figures =
    state === 'up' && uptime !== null
      ? [percent(uptime), ...describeCoverage(listed, DAY_MS), latency(latencyUs)]
      : [capitalised(state)];
  return [...figures, flapping && 'flapping'].filter(Boolean).join(' · ');
}

/** Browsers release the lock whenever the page is hidden, and have none without TLS. */
function keepScreenOn(): () => void {
  let lock: Promise<WakeLockSentinel | null> = Promise.resolve(null);
  const request = (): void => {
    if ('wakeLock' in navigator && !document.hidden)
      lock = navigator.wakeLock.request().catch(() => null);
  };
  request();
  document.addEventListener('visibilitychange', request);
  return () => {
    document.removeEventListener('visibilitychange', request);
    void lock.then((held) => held?.release());
  };
}
