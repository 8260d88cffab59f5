/** The tabs of the monitor page. One that has nothing in it is left out. */
import { route } from '@trustmonitor/client';
import {
  SERVICE_LABEL,
  checkKindOf,
  isProbed,
  type MonitorPeriod,
  type MonitorResource,
  type RoundDetail,
  type RoundResource,
} from '@trustmonitor/protocol';
import type { ReactNode } from 'react';
import { useBars, useFittedGrid } from '../api/history.ts';
import { usePeriodQuery } from '../api/period.ts';
import { useNamed, useRegions } from '../api/regions.ts';
import { useFirstPage, useLastSeen } from '../api/resource.ts';
import { isPreset, type Period } from '../model/period.ts';
import { Section } from '../parts/basics.tsx';
import { SharedMachines } from '../parts/shared-machines.tsx';
import { PastAlerts } from '../responding/list.tsx';
import { useMay } from '../session.tsx';
import { SloList } from '../slo/budget.tsx';
import { TrafficBans, useBans } from '../traffic/bans.tsx';
import { MonitorTraffic, useTraffic } from '../traffic/monitor-traffic.tsx';
import { MonitorChecks } from './checks.tsx';
import { Explanation } from './explanation.tsx';
import { WhatHappened } from './happened.tsx';
import { HeartbeatSection } from './heartbeat.tsx';
import { ImportedHistory } from './imported-history.tsx';
import { useIncidents } from './incidents.ts';
import { MonitorLanes } from './lanes.tsx';
import { MonitorMeasurements } from './measurements.tsx';
import { MemberSection } from './members.tsx';
import { MonitorNow } from './now.tsx';
import { Percentiles } from './percentiles.tsx';
import { MonitorChanges, MonitorSettings } from './settings.tsx';
import { MonitorSteps } from './steps.tsx';
import { MonitorSummary } from './summary.tsx';
import { MonitorValues } from './values.tsx';
import { MonitorVendor } from './vendor.tsx';

export interface PageData {
  readonly monitor: MonitorResource;
  readonly period: Period;
  /** Null until loaded. */
  readonly shown: MonitorPeriod | null;
  /** The newest. */
  readonly round: RoundDetail | null;
  /** Newest first. */
  readonly recent: readonly RoundResource[];
  /** Whether the rounds are not read yet. */
  readonly isLoading: boolean;
}

interface TabProps extends PageData {
  /** The regions that check it. */
  readonly asked: readonly string[];
  /** False on one machine, where nothing is said of regions or quorum. */
  readonly hasRegions: boolean;
}

export interface Tab {
  /** In the address. Null for the first. */
  readonly name: string | null;
  readonly title: string;
  readonly content: ReactNode;
}

export function useTabs(data: PageData): readonly Tab[] {
  const { monitor, period, shown } = data;
  const { id, check, labels, values = [] } = monitor;
  const asked = useNamed(monitor.regions, useRegions());
  const hasRegions = isProbed(check) && Math.max(asked.length, shown?.regions.length ?? 0) > 1;
  const props = { ...data, asked, hasRegions };
  const service = labels[SERVICE_LABEL] ?? '';
  const [traffic, bans] = [useLastSeen(useTraffic(service, period)), useBans(service).data];
  const hasTraffic = Object.keys(traffic?.total ?? {}).length + (bans?.data.length ?? 0) > 0;
  const slos = useFirstPage(route('/v1/slos', { monitor: id }), {
    everyMs: 10_000,
    on: ({ type }) => type.startsWith('incident.'),
  }).data;
  const past = { monitor: id, ...usePeriodQuery(period) };
  const alertsPath = route('/v1/alerts', { state: 'resolved', ...past, limit: 1 });
  const alerts = useLastSeen(
    useFirstPage(useMay('incidents:read') ? alertsPath : null, { everyMs: 60_000 }),
  );
  const tab = (title: string, isShown: boolean, content: ReactNode): Tab[] =>
    isShown ? [{ name: title.toLowerCase(), title, content }] : [];
  return [
    { name: null, title: 'Overview', content: <Overview {...props} /> },
    ...tab('Checks', isProbed(check), <Checks {...props} />),
    ...tab('Regions', hasRegions, <Regions {...props} />),
    ...tab(
      'Values',
      values.length > 0 || checkKindOf(check).hasMeasurements === true,
      <Values {...props} />,
    ),
    ...tab(
      'Traffic',
      hasTraffic,
      <>
        <MonitorTraffic service={service} period={period} />
        <TrafficBans service={service} />
      </>,
    ),
    ...tab('Alerts', (alerts?.length ?? 0) > 0, <PastAlerts filter={past} />),
    ...tab(
      'SLOs',
      (slos?.length ?? 0) > 0,
      <Section title="SLOs">
        <SloList slos={slos ?? []} />
      </Section>,
    ),
    ...tab('Settings', true, <MonitorSettings monitor={monitor} hasRegions={hasRegions} />),
  ];
}

const isEditedIn = (
  { revision, updatedAt }: MonitorResource,
  period: Period,
  shown: MonitorPeriod | null,
): boolean =>
  revision > 1 &&
  shown !== null &&
  updatedAt >= shown.from &&
  (isPreset(period) || updatedAt < shown.to);

function Overview(props: TabProps) {
  const { monitor, period, shown, round, hasRegions } = props;
  const { id, check } = monitor;
  const kind = checkKindOf(check);
  const incidents = useIncidents(id, period, shown);
  const isUnwell = isProbed(check) && monitor.enabled && monitor.shown.state !== 'up';
  // Before the first ping there is nothing to chart, and the address is what is needed.
  const hasPast = shown !== null && (kind.isPushed !== true || monitor.shown.state !== null);
  return (
    <>
      {hasPast && (
        <MonitorSummary monitor={monitor} shown={shown} incidents={incidents} round={round} />
      )}
      {hasPast && isProbed(check) && (
        <Explanation shown={shown} period={period} hasRegions={hasRegions} />
      )}
      {isUnwell && isPreset(period) && <MonitorNow id={id} {...props} />}
      <MonitorVendor monitor={monitor} period={period} />
      {'members' in kind.input && <MemberSection id={id} />}
      {'heartbeat' in kind.input && <HeartbeatSection monitor={monitor} />}
      {hasPast && <WhatHappened shown={shown} period={period} incidents={incidents?.all ?? []} />}
      {isEditedIn(monitor, period, shown) && (
        <MonitorChanges monitor={monitor} title="Latest change" pageSize={2} />
      )}
      <ImportedHistory id={id} />
    </>
  );
}

function Checks(props: TabProps) {
  const { monitor, period, shown, recent, isLoading, hasRegions } = props;
  return (
    <>
      <MonitorNow id={monitor.id} {...props} />
      {checkKindOf(monitor.check).stepsOf !== undefined && (
        <MonitorSteps recent={recent} isLoading={isLoading} />
      )}
      {shown !== null && <MonitorChecks shown={shown} period={period} hasRegions={hasRegions} />}
    </>
  );
}

function Regions({ monitor: { id, createdAt }, period, shown, asked }: TabProps) {
  const past = useBars(id, useFittedGrid(period, createdAt), asked);
  return (
    <>
      <Section title="History">
        <MonitorLanes id={id} shown={past} />
      </Section>
      <Percentiles regions={shown?.regions ?? []} />
      <SharedMachines regions={useRegions().filter(({ region }) => asked.includes(region))} />
    </>
  );
}

function Values({ monitor, period, round, asked, hasRegions }: TabProps) {
  const past = useBars(monitor.id, useFittedGrid(period, monitor.createdAt), asked);
  return (
    <>
      <MonitorValues monitor={monitor} round={round} hasRegions={hasRegions} />
      <MonitorMeasurements monitor={monitor} history={past.history} hasRegions={hasRegions} />
    </>
  );
}
