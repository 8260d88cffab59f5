/** The service credit that an SLA's table gives for an uptime. */
import type { UptimeFigure, UptimeSla } from '@trustmonitor/protocol';

/** Null if nothing was measured, which does not show that the SLA was met. */
export function creditOf(
  credits: UptimeSla['credits'],
  { availabilityPpm }: Pick<UptimeFigure, 'availabilityPpm'>,
): number | null {
  if (availabilityPpm === null) return null;
  const due = credits.filter(({ belowPpm }) => availabilityPpm < belowPpm);
  return Math.max(0, ...due.map(({ creditPpm }) => creditPpm));
}
