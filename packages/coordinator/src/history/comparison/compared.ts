/** The monitors that are compared by region. */
import {
  isProbed,
  type ComparedRegion,
  type Member,
  type RegionComparison,
} from '@trustmonitor/protocol';
import { listMembers } from '../../core/rounds/scheduler.ts';
import { partsOf } from '../../platform/runtime/parts.ts';
import { mapInSlices } from '../../platform/runtime/yield.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { selectMonitors, type StoredMonitor } from '../../platform/store/monitors.ts';

const MONITORS_AT_ONCE = 250;

export interface Compared extends Pick<StoredMonitor, 'verdict' | 'state'> {
  readonly monitor: string;
  readonly name: string;
  readonly intervalMs: number;
  readonly regions: readonly string[];
}

export async function readCompared(
  db: Queryable,
  ids: readonly string[],
  members: readonly Member[],
): Promise<Compared[]> {
  const found: Compared[] = [];
  for (const some of partsOf(ids, MONITORS_AT_ONCE)) {
    for (const { definition, verdict, state } of await selectMonitors(db, some)) {
      const { id: monitor, name, intervalMs, enabled, check } = definition;
      if (!enabled || !isProbed(check)) continue;
      const regions = listMembers(definition, members)
        .map(({ region }) => region)
        .filter((region) => state?.outside?.regions.includes(region) !== true);
      found.push({ monitor, name, intervalMs, regions, verdict, state });
    }
  }
  return found;
}

export type Figures = Omit<ComparedRegion, 'region'>;

export function tabulate(
  monitors: readonly Compared[],
  measure: (compared: Compared, region: string) => Figures,
): Promise<RegionComparison['data']> {
  return mapInSlices(monitors, (one) => ({
    monitor: one.monitor,
    name: one.name,
    regions: one.regions.map((region) => ({ region, ...measure(one, region) })),
  }));
}
