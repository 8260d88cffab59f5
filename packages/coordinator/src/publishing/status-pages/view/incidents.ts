/** The measured and the declared incidents of a status page's view. Pure. */
import type { StatusPage } from '@trustmonitor/protocol';
import type { Outage } from '../../../history/timeline/outages.ts';
import type { PublicDeclared } from '../tables/declared-table.ts';
import type { PublishedMonitor } from '../tables/published-table.ts';
import type { PublicIncident } from '../tables/status-pages-table.ts';
import type { PageParts } from './parts.ts';
import { isPublicAt } from './public-past.ts';
import { namePlaces, narrowIncident } from './regions.ts';
import { pickNamed, type Named } from './rows.ts';
import { named, type DeclaredView, type IncidentView } from './view.ts';

export function viewIncidents(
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
    const view = incidentView(narrowIncident({ ...one, notes }, partial), past, page);
    return page.evidence === true && !past.hasEvidence
      ? { ...view, isEvidenceWithheld: true }
      : view;
  });
}

function incidentView(
  { monitor: _monitor, openedAt, resolvedAt, affected, ...incident }: PublicIncident & Outage,
  component: Named,
  page: StatusPage,
): IncidentView {
  const times = { openedAtMs: openedAt.getTime(), resolvedAtMs: resolvedAt?.getTime() ?? null };
  const places = incident.kind === 'partial' ? namePlaces(page, affected) : [];
  return { ...incident, ...times, places, component: pickNamed(component) };
}

export function declaredView(
  { components, incidents, groups = [], ...declared }: PublicDeclared,
  names: ReadonlyMap<string, Named>,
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

/** When the page first showed it as an outage. */
export const shownFrom = ({ openedAtMs, beganAtMs }: IncidentView): number =>
  Math.max(openedAtMs, beganAtMs);
