/** The live overview of outages and all monitors. */
import { route } from '@trustmonitor/client';
import { HOLDS, UPTIME_CSV, type ListTotals, type RegionResource } from '@trustmonitor/protocol';
import { useContext, useEffect, useMemo, useRef, useState, type ReactNode } from 'react';
import { useDeletedCount } from '../api/deleted-monitors.ts';
import { readRows, useListing, type Listed, type Listing } from '../api/listing.ts';
import { useOpenIncidents, useOpenSilences } from '../api/overview.ts';
import { useRegions } from '../api/regions.ts';
import { useResource } from '../api/resource.ts';
import { readListQuery, toCountMap, type ListQuery } from '../model/list-query.ts';
import { CsvButton } from '../period/csv-button.tsx';
import { usePeriod } from '../period/use-period.ts';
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
import { DeclareButton } from '../status-pages/declare-button.tsx';
import { OpenAlerts } from '../api/alerts.ts';
import { countFiring } from '../model/alert.ts';

/** Lazy: the map data is larger than the rest of the page. */
const OverviewMap = lazyPart(
  async () => (await import('./map.tsx')).OverviewMap,
  <div className="map-card waiting" />,
);

const DeletedList = lazyPart(async () => (await import('./deleted-list.tsx')).DeletedList);

const NONE: readonly never[] = [];

export function OverviewPage() {
  const query = readListQuery(useQuery());
  const listing = useListing(query, usePeriod('1h'));
  const { data, error, reload } = listing;
  const demo = useDemoMonitors(data?.totals.all.total);
  const regions = useRegions();
  const welcome = useWelcome();
  const deleted = useDeletedCount();
  if (data === null || demo === null) return <LoadState of={{ ...listing, data: null }} />;
  const { total } = data.totals.all;
  if (total === 0 || welcome !== null) {
    return (
      <>
        <OpenNow />
        {/* The first run says itself which regions share a machine. */}
        <Advice regions={NONE} />
        <FirstRun regions={regions} />
        {deleted > 0 && <DeletedList text="" isAsked={false} />}
      </>
    );
  }
  return (
    <>
      <ErrorMessage error={error} retry={reload} />
      {demo.includes(DEMO_SHOP) ? <TourStart /> : <TourLeave />}
      {demo.length === total && <FirstRun regions={regions} />}
      <Shown query={query} listing={listing} listed={data} regions={regions} deleted={deleted} />
    </>
  );
}

/** Created by `npm start`, not by the user. */
const DEMO: ReadonlySet<string> = new Set([DEMO_SHOP, 'demo-order']);

/** Those of `DEMO` that exist, whatever the filters. Read again when the number of monitors changes. */
function useDemoMonitors(total: number | undefined): readonly string[] | null {
  const { data, error, reload } = useResource(route('/v1/uptime', { search: 'demo-', limit: 20 }));
  const counted = useRef(total);
  useEffect(() => {
    if (counted.current !== undefined && counted.current !== total) reload();
    counted.current = total;
  }, [total, reload]);
  const ids = data?.data.flatMap(({ monitor }) => (DEMO.has(monitor) ? monitor : []));
  return ids ?? (error === null ? null : NONE);
}

interface ShownProps {
  readonly query: ListQuery;
  readonly listing: Listing;
  readonly listed: Listed;
  readonly regions: readonly RegionResource[];
  /** How many monitors can be restored. */
  readonly deleted: number;
}

function Shown({ query, listing, listed, regions, deleted }: ShownProps) {
  const { period } = listing;
  const { all } = listed.totals;
  const address = useQuery().toString();
  const showsDeleted = useQuery().get('is') === 'deleted';
  const quiet = useOpenSilences();
  const map = useMap();
  const incidents = useOpenIncidents();
  const byMonitor = useMemo(
    () => new Map((incidents.data ?? []).map((one) => [one.monitor, one])),
    [incidents.data],
  );
  const onChange = (): void => {
    listing.reload();
    incidents.reload();
    quiet.reload();
  };
  return (
    <>
      <Head all={all} regions={regions} isStale={listing.error !== null}>
        <CsvButton name="uptime" columns={UPTIME_CSV} read={() => readRows(query, period)} />
      </Head>
      <OpenNow />
      <Advice regions={regions} />
      <FilterBar
        query={query}
        all={all}
        period={period}
        deleted={{ count: deleted, isShown: showsDeleted }}
      >
        <button type="button" className="quiet" aria-expanded={map.isOpen} onClick={map.toggle}>
          <Icon name="map" /> Map
        </button>
        <Link to={`${paths.wall}?${address}`} className="button quiet wide-only">
          <Icon name="screen" /> Wall view
        </Link>
      </FilterBar>
      {map.isOpen && (
        <Boundary>
          <OverviewMap
            regions={regions}
            monitors={listed.total === all.total ? null : listIds(listed)}
          />
        </Boundary>
      )}
      {showsDeleted ? null : listed.total === 0 ? (
        <Empty>
          No monitors match. <Link to={paths.overview}>Clear filters</Link>
        </Empty>
      ) : (
        <MonitorList
          listing={listing}
          listed={listed}
          incidents={byMonitor}
          silences={quiet.data ?? NONE}
          onChange={onChange}
        />
      )}
      {(showsDeleted || (deleted > 0 && query.text.trim() !== '')) && (
        <DeletedList text={query.text} isAsked={showsDeleted} />
      )}
    </>
  );
}

const listIds = ({ rows }: Listed): Set<string> =>
  new Set([...rows.values()].map(({ monitor }) => monitor));

function useMap() {
  const [isOpen, setOpen] = useState(() => window.localStorage.getItem('map') === 'open');
  const toggle = (): void => {
    window.localStorage.setItem('map', isOpen ? 'closed' : 'open');
    setOpen(!isOpen);
  };
  return { isOpen, toggle };
}

interface HeadProps {
  readonly all: ListTotals['all'];
  readonly regions: readonly RegionResource[];
  readonly isStale: boolean;
  /** Further actions. */
  readonly children: ReactNode;
}

function Head({ all, regions, isStale, children }: HeadProps) {
  const mayWrite = useMay('monitors:write');
  const firing = countFiring(useContext(OpenAlerts).alerts);
  const { tone, words } = isStale ? STALE : headlineOf(toCountMap(all.states), firing);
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
          {plural(all.total, 'monitor')}
          {HOLDS.filter((hold) => all[hold] > 0).map((hold) => (
            <span key={hold}>
              {' · '}
              <Link to={`${paths.overview}?is=${hold}`}>
                {all[hold]}&nbsp;{hold}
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
          {children}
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
