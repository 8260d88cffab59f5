/** State and uptime by region. Only monitors whose regions differ have these series. */
import { DAY_MS, type Member } from '@trustmonitor/protocol';
import { listRegionsIn } from '@trustmonitor/quorum';
import { listMembers, type ScheduledMonitor } from '../../core/rounds/scheduler.ts';
import { selectMarkedMonitors } from '../../history/timeline/regions-table.ts';
import { readTimelines } from '../../history/timeline/timelines.ts';
import { CachedGauges, type GaugesDeps } from './cached-gauges.ts';
import { gauge, type Family } from './exposition.ts';

const WINDOW_DAYS = [1, 30];

interface RegionUptime {
  readonly labels: Readonly<Record<'monitor' | 'region' | 'window', string>>;
  readonly value: number;
}

export function regionGauges(
  deps: GaugesDeps & { readonly keyRings: { readonly members: readonly Member[] } },
  listShown: () => readonly ScheduledMonitor[],
): CachedGauges<RegionUptime> {
  return new CachedGauges(deps, 'regions', async (nowMs) => {
    const last = (days: number) => ({ fromMs: nowMs - days * DAY_MS, toMs: nowMs });
    const period = last(Math.max(...WINDOW_DAYS));
    const shown = new Map(listShown().map(({ definition }) => [definition.id, definition]));
    const byRegion = await selectMarkedMonitors(deps.database, [...shown.keys()], period);
    const cutsMs = () => WINDOW_DAYS.map((days) => last(days).fromMs);
    const { measure } = await readTimelines(deps.database, byRegion, period, nowMs, {
      cutsMs,
      byRegion,
    });
    const sample = (monitor: string, region: string): RegionUptime[] =>
      WINDOW_DAYS.flatMap((days) => {
        const value = measure(monitor, last(days), [region]).uptime;
        return value === null ? [] : { labels: { monitor, region, window: `${days}d` }, value };
      });
    return byRegion
      .flatMap((id) => shown.get(id) ?? [])
      .flatMap((monitor) =>
        listMembers(monitor, deps.keyRings.members).flatMap(({ region }) =>
          sample(monitor.id, region),
        ),
      );
  });
}

export function regionFamilies(
  shown: readonly ScheduledMonitor[],
  uptimes: readonly RegionUptime[],
): Family[] {
  const ids = new Set(shown.map(({ definition }) => definition.id));
  return [
    gauge(
      'trustmonitor_monitor_region_down',
      'Present while a monitor is confirmed down from a region.',
      shown.flatMap(({ definition: { id: monitor }, state }) =>
        listRegionsIn(state, 'down').map((region) => ({ labels: { monitor, region }, value: 1 })),
      ),
    ),
    gauge(
      'trustmonitor_monitor_region_uptime_ratio',
      'Share of the measured time in which a monitor was not down from a region.',
      uptimes.filter(({ labels }) => ids.has(labels.monitor)),
    ),
  ];
}
