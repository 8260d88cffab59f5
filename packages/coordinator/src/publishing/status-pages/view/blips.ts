/** Which outages were too short to be news. Pure. */
import { measureOutage, type StatusPage } from '@trustmonitor/protocol';
import { shownFrom } from './incidents.ts';
import type { IncidentView } from './view.ts';

export const BLIP_MS = 120_000;

/** A short outage without a public update is in the full history only, unless subscribers may know of it. */
export function isHiddenBlip({ showBlips }: StatusPage, incident: IncidentView): boolean {
  const { resolvedAtMs, notes } = incident;
  if (showBlips === true || resolvedAtMs === null || notes.length > 0) return false;
  const shownMs = Math.max(resolvedAtMs - shownFrom(incident), measureOpenOnRecord(incident));
  return Math.max(measureOutage(incident, resolvedAtMs), shownMs) < BLIP_MS;
}

/** An end that agents saw while they were cut off is signed later, and until then the outage stood as ongoing. */
function measureOpenOnRecord(incident: IncidentView): number {
  const [opening] = incident.steps;
  const end = incident.steps.find(({ step }) => step === 'resolve');
  if (opening === undefined || end === undefined) return 0;
  return Date.parse(end.at) - Math.max(Date.parse(opening.at), shownFrom(incident));
}
