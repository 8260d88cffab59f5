/** Assembles `/kuma/metrics`. Verdicts come from the database, so any coordinator reports all monitors. */
import { runningWindows, shownMaintenance } from '../../history/maintenance/running.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { selectDependents, selectMonitors, withTeams } from '../../platform/store/monitors.ts';
import { CachedGauges, type GaugesDeps } from './cached-gauges.ts';
import { expose, gauge } from './exposition.ts';
import { kumaFamilies } from './kuma-series.ts';
import { kumaWindows } from './kuma-windows.ts';
import type { Metrics } from './metrics.ts';
import type { Reach } from '../../platform/teams/index.ts';

/** Returns what writes the text. The windows read a year of rollups, so they are cached. */
export function kumaMetrics(
  deps: GaugesDeps & { readonly reader: Queryable },
  metrics: Pick<Metrics, 'probesOf'>,
): (reach: Reach) => Promise<string> {
  const { database, reader, clock, limit } = deps;
  const allIds = async () => (await selectDependents(database)).map(({ id }) => id).toSorted();
  const windows = new CachedGauges(deps, 'uptime', async (nowMs) =>
    kumaWindows(reader, (await allIds()).slice(0, limit), nowMs),
  );
  return async (reach) => {
    await windows.refresh();
    const ids = await allIds();
    const running = await runningWindows(database, clock());
    const monitors = (await selectMonitors(database, ids.slice(0, limit)))
      .filter((stored) => stored.definition.enabled && reach.has(stored))
      .map((stored) => ({
        stored,
        isInMaintenance: shownMaintenance(running, withTeams(stored), clock()) !== null,
        seen: metrics.probesOf(stored).map(({ seen }) => seen),
      }));
    const omitted = gauge(
      'trustmonitor_metrics_monitors_omitted',
      'Monitors without series, because of the TM_METRICS_MONITORS limit.',
      Math.max(0, ids.length - limit),
    );
    const families = [...kumaFamilies(monitors, windows.known, clock())];
    return expose(reach.isLimited ? families : [...families, omitted]);
  };
}
