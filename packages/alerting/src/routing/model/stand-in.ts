/** Whether a composite pages in place of an alert. */
import type { RoutingConfig, StandIn } from './config.ts';
import type { AlertFacts } from './facts.ts';

/** The composite that pages in place of this alert: see `holds/spares.ts`. */
export function findStandIn(
  { kind, monitor }: AlertFacts,
  { spares }: RoutingConfig,
): StandIn | undefined {
  return kind === 'incident' || kind === 'flapping' ? spares?.get(monitor?.id ?? '') : undefined;
}
