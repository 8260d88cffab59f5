/** The maintenance of a status page's view. Pure. */
import { DAY_MS, isSelected, type StatusPage } from '@trustmonitor/protocol';
import type { PublishedMonitor } from '../tables/published-table.ts';
import type { PublicMonitor } from '../tables/status-pages-table.ts';
import type { PublicWindow } from './parts.ts';
import { isPublicAt } from './public-past.ts';
import { pickNamed, publicName, type Named } from './rows.ts';
import type { MaintenanceView } from './view.ts';

/** Maintenance that begins later is not announced yet. */
export const AHEAD_MS = 30 * DAY_MS;

export function comingMaintenance(
  windows: readonly PublicWindow[],
  shown: readonly PublicMonitor[],
  page: StatusPage,
  nowMs: number,
): MaintenanceView[] {
  return windows
    .filter(({ fromMs, untilMs }) => untilMs > nowMs && fromMs < nowMs + AHEAD_MS)
    .toSorted((a, b) => a.fromMs - b.fromMs)
    .flatMap((window) => {
      const components = shown
        .filter((one) => isSelected(one, window.selector))
        .map((one) => publicName(page, one));
      const stage = window.fromMs <= nowMs ? 'in_progress' : 'scheduled';
      return maintenanceView(window, stage, components);
    });
}

/** Uses the monitors that it was announced for: the selector may match others now. */
export function pastMaintenance(
  windows: readonly PublicWindow[],
  pasts: ReadonlyMap<string, PublishedMonitor>,
): MaintenanceView[] {
  return windows.flatMap((window) => {
    const shown = window.monitors
      .flatMap((id) => pasts.get(id) ?? [])
      .filter((past) => isPublicAt(past, window.fromMs));
    return maintenanceView(window, 'completed', shown.map(pickNamed));
  });
}

/** Omits maintenance of monitors that the page does not show. */
function maintenanceView(
  { id, fromMs, untilMs, reason, announcedAtMs, isProjected, extended }: PublicWindow,
  stage: MaintenanceView['stage'],
  components: readonly Named[],
): MaintenanceView[] {
  if (components.length === 0) return [];
  return [
    {
      id,
      fromMs,
      untilMs,
      reason,
      announcedAtMs,
      isProjected: isProjected === true,
      ...(extended && {
        extended: {
          atMs: extended.atMs,
          isCounted: components.some((one) => extended.countedFor.includes(one.id)),
        },
      }),
      stage,
      components,
    },
  ];
}
