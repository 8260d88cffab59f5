/**
 * The view model of a status page. Pure. It holds only names, verdicts and times, so nothing from a
 * check's definition can leak.
 */
import { measureTimeline } from '@trustmonitor/evidence';
import { maintenanceOf, type PlannedWindow } from '@trustmonitor/alerting';
import {
  isSelected,
  DAY_MS,
  type PagePeriod,
  type StatusPage,
  type Verdict,
} from '@trustmonitor/protocol';
import { wordsOf, type Words } from '../languages/index.ts';
import type { ResponseTimes } from '../response-times.ts';
import type { PublicIncident, PublicMonitor, PublicNote } from '../tables/status-pages-table.ts';
import type { PublicDeclared } from '../tables/declared-table.ts';
import type { Outage } from '../../../history/timeline/outages.ts';
import type { StoredOperator } from '../../../platform/store/operator.ts';
import type { Checks } from './checks.ts';
import { DAYS, measureDays, type MeasuredDays } from './day-view.ts';
import { namePlaces, narrowIncident, viewRegions, type RegionsView } from './regions.ts';
import {
  componentsOf,
  isActive,
  isPartlyDown,
  publicName,
  selectedFor,
  type Component,
  type Named,
} from './rows.ts';
import { findPublicPasts, isPublicAt } from './public-past.ts';
import type { PublishedMonitor } from '../tables/published-table.ts';

/** Maintenance that begins later is not announced yet. */
export const AHEAD_MS = 30 * DAY_MS;

export type State = (typeof ORDER)[number];

export type { Named };

export interface ComponentView extends Named, RegionsView {
  readonly state: State;
  /** The state is a declared incident's. Bars and uptime are always measured. */
  readonly isDeclared: boolean;
  readonly isMonitored: boolean;
  /** Over the view's period. */
  readonly measured: MeasuredDays;
  readonly isComposite: boolean;
  readonly responseTimes?: ResponseTimes | undefined;
  readonly createdAtMs: number;
}

export interface IncidentView
  extends
    Outage,
    Omit<PublicIncident, 'monitor' | 'openedAt' | 'resolvedAt' | 'affected'>,
    Pick<RegionsView, 'places'> {
  readonly component: Named;
  readonly openedAtMs: number;
  readonly resolvedAtMs: number | null;
}

export interface DeclaredView extends Omit<PublicDeclared, 'components' | 'incidents' | 'groups'> {
  /** Its own components, and those of its measured incidents. */
  readonly components: readonly Named[];
  /** The page's outages in the incident groups that it names. */
  readonly measured: readonly IncidentView[];
  /** It names no component besides those of its outages, so it ends with them. */
  readonly isMeasured: boolean;
}

export interface GroupView {
  readonly name: string;
  readonly isFolded: boolean;
  readonly components: readonly ComponentView[];
}

export interface MaintenanceView {
  readonly id: string;
  readonly fromMs: number;
  readonly untilMs: number;
  readonly reason: string;
  readonly announcedAtMs: number;
  /** It follows from a schedule, and is not signed yet. */
  readonly isProjected: boolean;
  readonly extended?: { readonly atMs: number; readonly isCounted: boolean };
  readonly stage: 'scheduled' | 'in_progress' | 'completed';
  readonly components: readonly Named[];
}

interface Cancellation extends Pick<MaintenanceView, 'id' | 'fromMs' | 'untilMs'> {
  readonly cancelledAtMs: number;
}

export interface PageView {
  readonly page: StatusPage;
  readonly atMs: number;
  /** No newer view can be read. */
  readonly isLastKnown?: boolean;
  readonly words: Words;
  readonly period: PagePeriod;
  /** Absent if no agent checks any of its monitors. */
  readonly checks?: Checks | undefined;
  /** The worst of its components and of its open incidents. */
  readonly state: State;
  /** The state is a declared incident's. */
  readonly isDeclared: boolean;
  readonly groups: readonly GroupView[];
  /** Measured incidents, also planned ones, newest first. */
  readonly incidents: readonly IncidentView[];
  readonly declared: readonly DeclaredView[];
  /** Running and scheduled maintenance, by start time. */
  readonly maintenance: readonly MaintenanceView[];
  /** Completed maintenance, newest first. */
  readonly past: readonly MaintenanceView[];
  /** Maintenance that the page announced, and that does not take place. */
  readonly cancelled: readonly (Cancellation & Pick<MaintenanceView, 'components'>)[];
  readonly operator?: StoredOperator | null;
  /** The subscription URL. Absolute, since an exported page is on another host. */
  readonly subscribeUrl?: string;
}

/** The public part of a maintenance occurrence. */
export interface PublicWindow extends PlannedWindow {
  readonly announcedAtMs: number;
  readonly isProjected?: true;
  /** When it was last extended, and the monitors that have downtime in the added time. */
  readonly extended?: { readonly atMs: number; readonly countedFor: readonly string[] };
  /** Ids of the monitors that it was announced for. */
  readonly monitors: readonly string[];
}

export interface PageParts {
  readonly monitors: readonly PublicMonitor[];
  /** By default, those of the monitors that the page selects. */
  readonly pasts?: ReadonlyMap<string, PublishedMonitor>;
  readonly checks?: Checks | undefined;
  /** By monitor, over the page's own period. Absent where no figures are shown. */
  readonly days?: ReadonlyMap<string, MeasuredDays>;
  /** By monitor: when it came from another client. */
  readonly starts?: ReadonlyMap<string, number>;
  readonly incidents: readonly (PublicIncident & Outage)[];
  /** By incident group: the updates of its members, also of those that the page does not show. Oldest first. */
  readonly updates?: ReadonlyMap<string, readonly PublicNote[]>;
  readonly declared?: readonly PublicDeclared[];
  readonly responseTimes?: ReadonlyMap<string, ResponseTimes>;
  /** Running and scheduled occurrences. */
  readonly windows: readonly PublicWindow[];
  /** Completed occurrences, newest first. */
  readonly past: readonly PublicWindow[];
  readonly cancelled?: readonly (Cancellation & Pick<PublicWindow, 'monitors'>)[];
}

/** From best to worst. */
const ORDER = ['operational', 'maintenance', 'unknown', 'degraded', 'partial', 'down'] as const;

export const STATES: Readonly<Record<Verdict, State>> = {
  up: 'operational',
  degraded: 'degraded',
  partial: 'partial',
  down: 'down',
  unknown: 'unknown',
};

export function pageView(page: StatusPage, parts: PageParts, nowMs: number): PageView {
  const rows = componentsOf(page, parts.monitors);
  const shown = selectedFor(page, parts.monitors).flat();
  const names = new Map(shown.map((monitor) => [monitor.id, publicName(page, monitor).name]));
  const pasts = parts.pasts ?? findPublicPasts(page, parts.monitors);
  const incidents = viewIncidents(page, parts, pasts);
  const others = [...incidents.map(({ component }) => component), ...rows.flat()];
  const allNames = new Map([...names, ...others.map(({ id, name }) => [id, name] as const)]);
  const declared = (parts.declared ?? []).map((one) => declaredView(one, allNames, incidents));
  const recovered = new Set(declared.filter(hasRecovered).map(({ id }) => id));
  const open = (parts.declared ?? []).filter(
    ({ id, resolvedAtMs }) => resolvedAtMs === null && !recovered.has(id),
  );
  const ongoing = new Map(
    incidents.flatMap((one) =>
      one.resolvedAtMs === null ? [[one.component.id, one] as const] : [],
    ),
  );
  const current = { ...parts, windows: parts.windows.filter(({ fromMs }) => fromMs <= nowMs) };
  const period = page.days ?? DAYS;
  const unmeasured = measureDays(
    (part) => measureTimeline([], [], part),
    [],
    nowMs,
    period,
    page.timezone,
  );
  const componentView = ({ id, name, monitor }: Component): ComponentView => ({
    id,
    name,
    isMonitored: monitor !== null,
    isComposite: Boolean(monitor?.rule),
    createdAtMs: parts.starts?.get(id) ?? monitor?.createdAt.getTime() ?? nowMs,
    responseTimes: parts.responseTimes?.get(id),
    ...viewRegions(page, monitor, nowMs),
    ...summaryOf([
      { state: measuredState(monitor, ongoing.get(id), current, nowMs), isDeclared: false },
      ...open.filter(({ components }) => components.includes(id)).map(declaredState),
    ]),
    measured: (monitor && parts.days?.get(id)) ?? unmeasured,
  });
  const groups = page.groups.map(({ name, folded = false }, i) => ({
    name,
    isFolded: folded,
    components: (rows[i] ?? []).map(componentView),
  }));
  const impacts = open.filter(({ impact }) => impact !== 'none').map(declaredState);
  const withoutRow = [...ongoing.values()]
    .filter(({ component, isPlanned }) => !isPlanned && !names.has(component.id))
    .map(({ kind }) => ({ state: kind, isDeclared: false }));
  return {
    page,
    atMs: nowMs,
    words: wordsOf(page),
    period,
    checks: parts.checks,
    ...summaryOf([...groups.flatMap(({ components }) => components), ...impacts, ...withoutRow]),
    groups,
    incidents,
    declared,
    maintenance: comingMaintenance(parts.windows, shown.filter(isActive), page, nowMs),
    past: pastMaintenance(parts.past, pasts),
    cancelled: (parts.cancelled ?? []).map(({ monitors, ...one }) => ({
      ...one,
      components: named(monitors, names),
    })),
  };
}

export const listComponents = ({ groups }: PageView): ComponentView[] =>
  groups.flatMap(({ components }) => components);

/** The same moment, with the figures of another period for every row. */
export function withPeriod(
  view: PageView,
  period: PagePeriod,
  days: ReadonlyMap<string, MeasuredDays>,
): PageView {
  const groups = view.groups.map((group) => ({
    ...group,
    components: group.components.map((one) => ({
      ...one,
      measured: days.get(one.id) ?? one.measured,
    })),
  }));
  return { ...view, period, groups };
}

function viewIncidents(
  page: StatusPage,
  parts: PageParts,
  pasts: ReadonlyMap<string, PublishedMonitor>,
): IncidentView[] {
  const monitors = new Map(parts.monitors.map((one) => [one.id, one]));
  return parts.incidents.flatMap((one) => {
    const [monitor, past] = [monitors.get(one.monitor), pasts.get(one.monitor)];
    if (past === undefined || !isPublicAt(past, one.openedAt.getTime())) return [];
    const notes = (one.isPlanned ? undefined : parts.updates?.get(groupOf(one))) ?? one.notes;
    const partial = monitor?.verdict === 'partial' ? monitor : undefined;
    const view = incidentView(narrowIncident({ ...one, notes }, partial), past.name, page);
    return page.evidence === true && !past.hasEvidence
      ? { ...view, isEvidenceWithheld: true }
      : view;
  });
}

type Summary = Pick<ComponentView, 'state' | 'isDeclared'>;

/** The worst state, so that a declaration never hides what is measured. */
export function summaryOf(all: readonly Summary[]): Summary {
  const state = ORDER.findLast((one) => all.some((part) => part.state === one));
  if (state === undefined) return { state: 'unknown', isDeclared: false };
  return { state, isDeclared: all.every((part) => part.state !== state || part.isDeclared) };
}

const declaredState = ({ impact }: PublicDeclared): Summary => ({
  state: impact === 'none' ? 'operational' : impact,
  isDeclared: true,
});

function measuredState(
  monitor: PublicMonitor | null,
  incident: IncidentView | undefined,
  { windows, monitors }: PageParts,
  nowMs: number,
): State {
  if (monitor === null) return 'operational';
  if (incident?.isPlanned ?? maintenanceOf(windows, monitor, nowMs) !== null) return 'maintenance';
  if (monitor.isOwnFault === true) return 'operational';
  // Pausing or replacing a dead member makes a composite unknown, and repairs nothing.
  if (monitor.rule && monitor.verdict === 'unknown' && incident !== undefined) return 'down';
  if (isPartlyDown(monitor, monitors)) return 'partial';
  // Customers do not notice the loss of a spare.
  if (monitor.rule && monitor.verdict === 'degraded') return 'operational';
  return monitor.verdict === null ? 'unknown' : STATES[monitor.verdict];
}

function declaredView(
  { components, incidents, groups = [], ...declared }: PublicDeclared,
  names: ReadonlyMap<string, string>,
  shown: readonly IncidentView[],
): DeclaredView {
  const measured = shown.filter(
    (one) => incidents.includes(one.id) || (!one.isPlanned && groups.includes(groupOf(one))),
  );
  const failed = new Set(measured.map(({ component }) => component.id));
  return {
    ...declared,
    measured,
    isMeasured: failed.size > 0 && components.every((id) => failed.has(id)),
    components: named([...new Set([...components, ...failed])], names),
  };
}

export const offersEvidence = ({ evidence }: StatusPage, incident: IncidentView): boolean =>
  evidence === true && incident.isEvidenceWithheld !== true && incident.unsigned !== 'all';

export const groupOf = ({ id, group }: Pick<PublicIncident, 'id' | 'group'>): string => group ?? id;

/** Its outages have ended it before a person did, and nobody has said since that it is still being investigated. */
export function hasRecovered({ isMeasured, measured, resolvedAtMs, notes }: DeclaredView): boolean {
  const endMs = Math.max(...measured.map((one) => one.resolvedAtMs ?? Infinity));
  if (!isMeasured || endMs === Infinity) return false;
  if (resolvedAtMs !== null) return endMs <= resolvedAtMs;
  return !notes.some(({ phase, at }) => phase === 'investigating' && Date.parse(at) > endMs);
}

/** Omits what the page does not show. */
export const named = (ids: readonly string[], names: ReadonlyMap<string, string>): Named[] =>
  ids.flatMap((id) => {
    const name = names.get(id);
    return name === undefined ? [] : [{ id, name }];
  });

export const BLIP_MS = 120_000;

/** In ms, as the API's `outageLength`. */
export const measureOutage = (
  { beganAtMs, endedAtMs, outageMs }: Omit<Outage, 'isPlanned'>,
  nowMs: number,
): number => Math.min((endedAtMs ?? nowMs) - beganAtMs, outageMs ?? Infinity);

/** When the page first showed it as an outage. */
export const shownFrom = ({ openedAtMs, beganAtMs }: IncidentView): number =>
  Math.max(openedAtMs, beganAtMs);

function incidentView(
  { monitor, openedAt, resolvedAt, affected, ...incident }: PublicIncident & Outage,
  name: string,
  page: StatusPage,
): IncidentView {
  const times = { openedAtMs: openedAt.getTime(), resolvedAtMs: resolvedAt?.getTime() ?? null };
  const places = incident.kind === 'partial' ? namePlaces(page, affected) : [];
  return { ...incident, ...times, places, component: { id: monitor, name } };
}

function comingMaintenance(
  windows: readonly PublicWindow[],
  shown: readonly PublicMonitor[],
  page: StatusPage,
  nowMs: number,
): MaintenanceView[] {
  return windows
    .filter(({ fromMs, untilMs }) => untilMs > nowMs && fromMs < nowMs + AHEAD_MS)
    .toSorted((a, b) => a.fromMs - b.fromMs)
    .flatMap((window) => {
      const components = shown
        .filter((one) => isSelected(one, window.selector))
        .map((one) => publicName(page, one));
      const stage = window.fromMs <= nowMs ? 'in_progress' : 'scheduled';
      return maintenanceView(window, stage, components);
    });
}

/** Uses the monitors that it was announced for: the selector may match others now. */
function pastMaintenance(
  windows: readonly PublicWindow[],
  pasts: ReadonlyMap<string, PublishedMonitor>,
): MaintenanceView[] {
  return windows.flatMap((window) => {
    const shown = window.monitors
      .flatMap((id) => pasts.get(id) ?? [])
      .filter((past) => isPublicAt(past, window.fromMs));
    return maintenanceView(
      window,
      'completed',
      shown.map(({ id, name }) => ({ id, name })),
    );
  });
}

/** Omits maintenance of monitors that the page does not show. */
function maintenanceView(
  { id, fromMs, untilMs, reason, announcedAtMs, isProjected, extended }: PublicWindow,
  stage: MaintenanceView['stage'],
  components: readonly Named[],
): MaintenanceView[] {
  if (components.length === 0) return [];
  return [
    {
      id,
      fromMs,
      untilMs,
      reason,
      announcedAtMs,
      isProjected: isProjected === true,
      ...(extended && {
        extended: {
          atMs: extended.atMs,
          isCounted: components.some((one) => extended.countedFor.includes(one.id)),
        },
      }),
      stage,
      components,
    },
  ];
}
