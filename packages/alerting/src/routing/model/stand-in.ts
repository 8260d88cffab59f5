/** Whether a composite pages in place of an alert. */
import type { Selectable } from '@trustmonitor/protocol';
import type { RoutingConfig, StandIn } from './config.ts';
import type { AlertFacts } from './facts.ts';

/** The composite that pages in place of this alert: see `holds/spares.ts`. */
export function findStandIn(
  { kind, monitor }: AlertFacts,
  { spares }: RoutingConfig,
): StandIn | undefined {
  return kind === 'incident' || kind === 'flapping' ? spares?.get(monitor?.id ?? '') : undefined;
}

/** For the outage of a composite: the members in whose place it pages, one for each route. */
export function listSpares(
  { kind, monitor }: AlertFacts,
  { sparesByRoute }: RoutingConfig,
): readonly Selectable[] {
  const isOutage = kind === 'incident' || kind === 'flapping';
  return (isOutage ? sparesByRoute?.get(monitor?.id ?? '') : undefined) ?? [];
}
