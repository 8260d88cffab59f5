/** What a vendor's status page reports, alone or beside the monitor that names it. */
import { route } from '@trustmonitor/client';
import { checkKindOf, describeVendor, type MonitorResource } from '@trustmonitor/protocol';
import { useBars, useFittedGrid } from '../api/history.ts';
import { useFirstPage, useLastSeen, useResource } from '../api/resource.ts';
import { useNow } from '../model/now.ts';
import type { Period } from '../model/period.ts';
import { Link } from '../navigation.tsx';
import { Section } from '../parts/basics.tsx';
import { paths } from '../routes.ts';
import { TimeAxis, TimeBars } from './time-bars.tsx';

const READ_EVERY_MS = 10_000;
const NO_REGIONS: readonly string[] = [];

interface VendorProps {
  readonly monitor: MonitorResource;
  readonly period: Period;
}

const isVendor = ({ check }: MonitorResource): boolean => checkKindOf(check).type === 'vendor';

export function MonitorVendor(props: VendorProps) {
  const { monitor } = props;
  const { vendor: id } = monitor;
  const { data: vendor } = useResource(
    id === undefined ? null : route('/v1/monitors/{id}', { id }),
    {
      everyMs: READ_EVERY_MS,
    },
  );
  if (isVendor(monitor)) {
    return (
      <Section title="Vendor status">
        <Statement vendor={monitor} />
      </Section>
    );
  }
  if (vendor === null || !isVendor(vendor)) return null;
  return (
    <Section title="Vendor status" aside={<Link to={paths.monitor(vendor.id)}>{vendor.name}</Link>}>
      <Statement vendor={vendor} />
      <Timelines {...props} vendor={vendor} />
    </Section>
  );
}

function Statement({ vendor }: { readonly vendor: MonitorResource }) {
  const rounds = useFirstPage(route('/v1/monitors/{id}/rounds', { id: vendor.id, limit: 1 }), {
    everyMs: READ_EVERY_MS,
  });
  const newest = rounds.data?.[0] ?? null;
  const round = useLastSeen(useResource(newest && route('/v1/rounds/{id}', { id: newest.id })));
  const nowMs = useNow(READ_EVERY_MS);
  const isLoaded = round !== null || rounds.data?.length === 0;
  const votes = round?.results.flatMap(({ result, counted }) => (counted ? result : [])) ?? [];
  return (
    <p>
      <bdi>{isLoaded ? describeVendor(vendor, votes, nowMs) : 'Loading…'}</bdi>
    </p>
  );
}

function Timelines({
  vendor,
  monitor,
  period,
}: VendorProps & { readonly vendor: MonitorResource }) {
  const shown = useBars(monitor.id, useFittedGrid(period, monitor.createdAt), NO_REGIONS);
  const lanes = { Measured: shown, Reported: useBars(vendor.id, shown.grid, NO_REGIONS) };
  return (
    <div className="lanes">
      {Object.entries(lanes).map(([name, { bars }]) => (
        <div key={name} className="lane">
          <span className="who">{name}</span>
          <div className="bar-cell">
            <TimeBars label={name} cells={bars.quorum} />
          </div>
          <span className="figure" />
        </div>
      ))}
      <div className="axis">
        <TimeAxis {...shown.grid} />
      </div>
    </div>
  );
}
