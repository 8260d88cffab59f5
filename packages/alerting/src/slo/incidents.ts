/** Attributes spent error budget to incidents. */

/** One monitor's bad time in a span of its timeline, or in a rollup of requests. */
export interface BadSlice {
  readonly monitor: string;
  readonly fromMs: number;
  readonly toMs: number;
  readonly badMs: number;
  /** Weights busy periods more heavily. Default: 1. */
  readonly weight?: number;
}

/** From the first bad round to the end; `toMs` is infinite while the incident is open. */
export interface IncidentSpan {
  readonly id: string;
  readonly monitor: string;
  readonly fromMs: number;
  readonly toMs: number;
}

export interface IncidentSpending {
  /** By incident, in milliseconds; every incident is in it. */
  readonly byIncident: ReadonlyMap<string, number>;
  /** Unconfirmed bad time, outside any incident. */
  readonly besideMs: number;
}

/**
 * Assigns each slice to the incidents that it overlaps, earliest first, up to the overlap. Exact for minutes, and for
 * hours and days with a single incident. The parts always add up to the total.
 */
export function spendingOf(
  slices: readonly BadSlice[],
  incidents: readonly IncidentSpan[],
): IncidentSpending {
  const byIncident = new Map(incidents.map(({ id }) => [id, 0]));
  const oldestFirst = incidents.toSorted((a, b) => a.fromMs - b.fromMs);
  const byMonitor = Map.groupBy(oldestFirst, ({ monitor }) => monitor);
  let besideMs = 0;
  for (const slice of slices) {
    let restMs = slice.badMs;
    for (const incident of byMonitor.get(slice.monitor) ?? []) {
      const overlapMs =
        Math.min(slice.toMs, incident.toMs) - Math.max(slice.fromMs, incident.fromMs);
      const takenMs = Math.min(restMs, Math.max(0, overlapMs) * (slice.weight ?? 1));
      byIncident.set(incident.id, (byIncident.get(incident.id) ?? 0) + takenMs);
      restMs -= takenMs;
    }
    besideMs += restMs;
  }
  return { byIncident, besideMs };
}
