/** Builds the view of a status page from its parts. Pure. */
import { maintenanceOf } from '@trustmonitor/alerting';
import { measureTimeline } from '@trustmonitor/evidence';
import type { PagePeriod, StatusPage } from '@trustmonitor/protocol';
import { wordsOf } from '../languages/index.ts';
import type { PublicDeclared } from '../tables/declared-table.ts';
import type { PublicMonitor } from '../tables/status-pages-table.ts';
import { DAYS, measureDays, type MeasuredDays } from './day-view.ts';
import { declaredView, hasRecovered, viewIncidents } from './incidents.ts';
import { comingMaintenance, pastMaintenance } from './maintenance.ts';
import type { PageParts } from './parts.ts';
import { findPublicPasts } from './public-past.ts';
import { viewRegions } from './regions.ts';
import {
  componentsOf,
  isActive,
  isPartlyDown,
  publicName,
  selectedFor,
  type Component,
} from './rows.ts';
import { STATES, summaryOf, type State, type Summary } from './state.ts';
import { named, type ComponentView, type IncidentView, type PageView } from './view.ts';

export function pageView(page: StatusPage, parts: PageParts, nowMs: number): PageView {
  const rows = componentsOf(page, parts.monitors);
  const shown = selectedFor(page, parts.monitors).flat();
  const names = new Map(shown.map((monitor) => [monitor.id, publicName(page, monitor)]));
  const pasts = parts.pasts ?? findPublicPasts(page, parts.monitors);
  const incidents = viewIncidents(page, parts, pasts);
  const others = [...incidents.map(({ component }) => component), ...rows.flat()];
  const allNames = new Map([...names, ...others.map((one) => [one.id, one] as const)]);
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
  const componentView = ({ id, monitor, ...rest }: Component): ComponentView => ({
    id,
    ...rest,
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
