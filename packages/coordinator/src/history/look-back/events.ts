/** What people did to a monitor and its service in a period. */
import type { Happening } from '@trustmonitor/alerting';
import type { Span } from '@trustmonitor/evidence';
import { formatTimestamp, type PeriodEvent } from '@trustmonitor/protocol';
import type { Queryable } from '../../platform/store/database.ts';
import { selectRevisionTimes } from '../../platform/store/revisions.ts';
import { selectDeploymentPage, type StoredDeployment } from '../deployments/deployments-table.ts';
import { selectMaintenanceDuring } from '../maintenance/occurrences-table.ts';

/** Of each kind, the newest. */
const MAX_EVENTS = 200;

export interface PastEvent extends Happening, Pick<PeriodEvent, 'kind' | 'summary'> {
  readonly untilMs?: number;
}

/** Oldest first. Without `service`, it reads no deployments. */
export async function readEvents(
  db: Queryable,
  { id, service }: { readonly id: string; readonly service: string | undefined },
  span: Span,
): Promise<PastEvent[]> {
  const within = { from: new Date(span.fromMs), to: new Date(span.toMs) };
  const deployments =
    service === undefined
      ? []
      : await selectDeploymentPage(db, { service, ...within, before: null }, MAX_EVENTS);
  const windows = await selectMaintenanceDuring(db, [{ id, monitor: id, ...span }]);
  const edits = await selectRevisionTimes(db, id, within, MAX_EVENTS);
  return [
    ...deployments.map(toDeployed),
    ...windows.slice(-MAX_EVENTS).map(({ fromMs, toMs, reason }): PastEvent => ({
      kind: 'maintenance',
      atMs: fromMs,
      untilMs: toMs,
      summary: `Maintenance: ${reason}`,
      clause: `the maintenance "${reason}" started`,
    })),
    ...edits.map((at): PastEvent => ({
      kind: 'edit',
      atMs: at.getTime(),
      summary: 'Edited',
      clause: 'the monitor was edited',
    })),
  ].toSorted((a, b) => a.atMs - b.atMs);
}

function toDeployed({ deployedAt, version, outcome }: StoredDeployment): PastEvent {
  const event = { kind: 'deployment', atMs: deployedAt.getTime() } as const;
  if (outcome === 'succeeded' || outcome === 'running')
    return { ...event, summary: `Deployed ${version}`, clause: `${version} was deployed` };
  const end = outcome === 'failed' ? 'failed' : 'rolled back';
  return {
    ...event,
    summary: `${version}, ${end}`,
    clause: `the deployment of ${version} (${end})`,
  };
}

export const showEvent = ({ kind, atMs, untilMs, summary }: PastEvent): PeriodEvent => ({
  kind,
  at: formatTimestamp(atMs),
  until: untilMs === undefined ? null : formatTimestamp(untilMs),
  summary,
});
