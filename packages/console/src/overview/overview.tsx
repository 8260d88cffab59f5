/** The live overview of outages and all monitors. */
import type { MonitorUptime, RegionResource, SilenceResource } from '@trustmonitor/protocol';
import { useContext, useMemo, useState } from 'react';
import { silenceOf, useMonitorList, useOpenIncidents, useOpenSilences } from '../api/overview.ts';
import { useRegions } from '../api/regions.ts';
import {
  HOLDS,
  countStates,
  matcherOf,
  readFilters,
  readHold,
  type Hold,
  type ShownState,
} from '../model/monitor-filter-and-sort.ts';
import { headlineOf, STALE } from './headline.ts';
import { regionShare, plural } from '../model/words.ts';
import { Link, useQuery } from '../navigation.tsx';
import { Empty, ErrorMessage, LoadState, PageHead } from '../parts/basics.tsx';
import { Boundary } from '../parts/boundary.tsx';
import { Icon } from '../parts/icon.tsx';
import { lazyPart } from '../parts/lazy.tsx';
import { Mark } from '../parts/mark.tsx';
import { paths } from '../routes.ts';
import { useMay } from '../session.tsx';
import { Advice } from './advice.tsx';
import { FirstRun, useWelcome } from './first-run.tsx';
import { DEMO_SHOP, TourLeave, TourStart } from '../demo/tour.tsx';
import { FilterBar } from './filter-bar.tsx';
import { MonitorList } from './list.tsx';
import { OpenNow } from './open-now.tsx';
import { DeclareButton } from '../status-pages/declared-list.tsx';
import { OpenAlerts } from '../api/alerts.ts';
import { countFiring } from '../model/alert.ts';

/** Lazy: the map data is larger than the rest of the page. */
const OverviewMap = lazyPart(
  async () => (await import('./map.tsx')).OverviewMap,
  <div className="map-card waiting" />,
);

const NONE: readonly never[] = [];

export function OverviewPage() {
  const filters = readFilters(useQuery());
  const monitors = useMonitorList(filters.range);
  const regions = useRegions();
  const welcome = useWelcome();
  const { data, error, reload } = monitors;
  if (data === null) return <LoadState of={monitors} />;
  if (data.length === 0 || welcome !== null) {
    return (
      <>
        <OpenNow />
        {/* The first run says itself which regions share a machine. */}
        <Advice regions={NONE} />
        <FirstRun regions={regions} />
      </>
    );
  }
  return (
    <>
      <ErrorMessage error={error} retry={reload} />
      {data.some(({ monitor }) => monitor === DEMO_SHOP) ? <TourStart /> : <TourLeave />}
      {data.every(({ monitor }) => DEMO.has(monitor)) && <FirstRun regions={regions} />}
      <Shown monitors={data} regions={regions} reload={reload} isStale={error !== null} />
    </>
  );
}

/** Created by `npm start`, not by the user. */
const DEMO: ReadonlySet<string> = new Set([DEMO_SHOP, 'demo-order']);

interface ShownProps {
  readonly monitors: readonly MonitorUptime[];
  readonly regions: readonly RegionResource[];
  readonly reload: () => void;
  readonly isStale: boolean;
}

function Shown({ monitors, regions, reload, isStale }: ShownProps) {
  const query = useQuery().toString();
  const filters = useMemo(() => readFilters(new URLSearchParams(query)), [query]);
  const hold = readHold(new URLSearchParams(query));
  const quiet = useOpenSilences();
  const silences = quiet.data ?? NONE;
  const held = useHeld(monitors, silences);
  const map = useMap();
  const shown = useMemo(
    () => (hold === null ? monitors : held[hold]).filter(matcherOf(filters)),
    [monitors, held, hold, filters],
  );
  const ids = useMemo(() => new Set(shown.map(({ monitor }) => monitor)), [shown]);
  const counts = useMemo(() => countStates(monitors), [monitors]);
  const incidents = useOpenIncidents();
  const byMonitor = useMemo(
    () => new Map((incidents.data ?? []).map((one) => [one.monitor, one])),
    [incidents.data],
  );
  const onChange = (): void => {
    reload();
    incidents.reload();
    quiet.reload();
  };
  return (
    <>
      <Head counts={counts} held={held} regions={regions} isStale={isStale} />
      <OpenNow />
      <Advice regions={regions} />
      <FilterBar filters={filters} counts={counts} hold={hold} held={held}>
        <button type="button" className="quiet" aria-expanded={map.isOpen} onClick={map.toggle}>
          <Icon name="map" /> Map
        </button>
        <Link to={`${paths.wall}?${query}`} className="button quiet wide-only">
          <Icon name="screen" /> Wall view
        </Link>
      </FilterBar>
      {map.isOpen && (
        <Boundary>
          <OverviewMap regions={regions} monitors={ids} />
        </Boundary>
      )}
      {shown.length === 0 ? (
        <Empty>
          No monitors match. <Link to={paths.overview}>Clear filters</Link>
        </Empty>
      ) : (
        <MonitorList
          monitors={shown}
          all={monitors}
          range={filters.range}
          incidents={byMonitor}
          silences={silences}
          onChange={onChange}
        />
      )}
    </>
  );
}

function useMap() {
  const [isOpen, setOpen] = useState(() => window.localStorage.getItem('map') === 'open');
  const toggle = (): void => {
    window.localStorage.setItem('map', isOpen ? 'closed' : 'open');
    setOpen(!isOpen);
  };
  return { isOpen, toggle };
}

type Held = Readonly<Record<Hold, readonly MonitorUptime[]>>;

function useHeld(monitors: readonly MonitorUptime[], silences: readonly SilenceResource[]): Held {
  return useMemo(
    () => ({
      flapping: monitors.filter(({ flapping }) => flapping !== null),
      silenced: monitors.filter((monitor) => silenceOf(monitor, silences) !== null),
    }),
    [monitors, silences],
  );
}

interface HeadProps {
  readonly held: Held;
  readonly counts: ReadonlyMap<ShownState, number>;
  readonly regions: readonly RegionResource[];
  readonly isStale: boolean;
}

function Head({ counts, held, regions, isStale }: HeadProps) {
  const mayWrite = useMay('monitors:write');
  const firing = countFiring(useContext(OpenAlerts).alerts);
  const { tone, words } = isStale ? STALE : headlineOf(counts, firing);
  const total = [...counts.values()].reduce((all, count) => all + count, 0);
  const online = regions.filter((region) => region.alive > 0).length;
  return (
    <PageHead
      isInline
      title={
        <>
          <Mark tone={tone} size={22} label="" /> {words}
        </>
      }
      lead={
        <p>
          {plural(total, 'monitor')}
          {HOLDS.filter((hold) => held[hold].length > 0).map((hold) => (
            <span key={hold}>
              {' · '}
              <Link to={`${paths.overview}?is=${hold}`}>
                {held[hold].length}&nbsp;{hold}
              </Link>
            </span>
          ))}
          {regions.length > 0 && (
            <>
              {' · '}
              <Link to={paths.regions} className={online < regions.length ? 'warn' : undefined}>
                {regionShare(online, regions.length)} online
              </Link>
            </>
          )}
        </p>
      }
      actions={
        <>
          <DeclareButton />
          {mayWrite && (
            <>
              <Link to={paths.import} className="button wide-only">
                Import
              </Link>
              <Link to={paths.newMonitor} className="button primary">
                <Icon name="plus" /> Add monitor
              </Link>
            </>
          )}
        </>
      }
    />
  );
}
