/** What a page says about regions. Pure. Their ids are never public. */
import { DAY_MS, uuid7Time, type StatusPage } from '@trustmonitor/protocol';
import { listRegionsIn } from '@trustmonitor/quorum';
import type { PublicIncident, PublicMonitor } from '../tables/status-pages-table.ts';

export interface RegionsView {
  /** The owner's names for the regions from which it is down. */
  readonly places?: readonly string[];
  /** In the last day, regions that saw an outage stopped voting before it ended. */
  readonly isUnobserved?: boolean;
}

/** None unless all have a name, because a part of them would tell the others' users that they are not affected. */
export function namePlaces(
  { regionNames = {} }: StatusPage,
  regions: readonly string[] = [],
): string[] {
  if (!regions.every((region) => Object.hasOwn(regionNames, region))) return [];
  return [...new Set(regions.flatMap((region) => regionNames[region] ?? []))];
}

/** An incident is stored at its worst. While it is open and its monitor is only `partial`, it says who is affected now. */
export function narrowIncident<T extends PublicIncident>(
  incident: T,
  partial: PublicMonitor | undefined,
): T {
  if (incident.resolvedAt !== null || !partial?.regional) return incident;
  const affected = listRegionsIn({ regional: partial.regional }, 'down');
  return affected.length === 0 ? incident : { ...incident, kind: 'partial', affected };
}

export function viewRegions(
  page: StatusPage,
  monitor: PublicMonitor | null,
  nowMs: number,
): RegionsView {
  if (!monitor?.regional) return {};
  const { regional } = monitor;
  return {
    places: namePlaces(page, listRegionsIn({ regional }, 'down')),
    isUnobserved: regional.regions.some(
      ({ state, round }) => state === 'unobserved' && nowMs - uuid7Time(round) < DAY_MS,
    ),
  };
}
