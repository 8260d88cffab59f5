/** How long an outage has lasted. */
import type { IncidentResource } from './incidents.ts';

type Timed = Pick<IncidentResource, 'beganAt' | 'endedAt' | 'outageMs' | 'unobservedMs'>;

/**
 * An outage's length in ms, wherever one is shown or counted. Time that no check saw is no part of it. `outageMs` also
 * leaves out good checks, and `beganAtMs` the maintenance that the outage outlasted, so the shorter measure holds.
 */
export function measureOutage(
  outage: {
    readonly beganAtMs: number;
    readonly endedAtMs: number | null;
    readonly outageMs?: number | undefined;
    readonly unobservedMs?: number | undefined;
  },
  nowMs: number,
): number {
  const { beganAtMs, endedAtMs, outageMs = Infinity, unobservedMs = 0 } = outage;
  return Math.min((endedAtMs ?? nowMs) - beganAtMs - unobservedMs, outageMs);
}

/** For "lasted": `measureOutage` of an incident as the API sends it. */
export function outageLength(
  { beganAt, endedAt, outageMs, unobservedMs }: Timed,
  nowMs: number,
): number {
  const endedAtMs = endedAt === null ? null : Date.parse(endedAt);
  return measureOutage(
    { beganAtMs: Date.parse(beganAt), endedAtMs, outageMs, unobservedMs },
    nowMs,
  );
}

/** The failing time in maintenance that `outageLength` leaves out of an outage that is over, in ms. 0 below a second. */
export function plannedLength(incident: Timed): number {
  const { outageMs = 0 } = incident;
  const plannedMs = incident.endedAt === null ? 0 : outageMs - outageLength(incident, 0);
  return plannedMs < 1_000 ? 0 : plannedMs;
}
