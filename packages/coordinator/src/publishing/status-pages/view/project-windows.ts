/** Recurring maintenance is signed only a day ahead. Its later occurrences follow from its schedule. */
import { occurrencesFrom } from '@trustmonitor/alerting';
import { DAY_MS, confine, isSelected, type MaintenanceSchedule } from '@trustmonitor/protocol';
import { selectRecurringWindows } from '../../../history/maintenance/maintenance-table.ts';
import { PromiseCache } from '../../../platform/runtime/promise-cache.ts';
import { mapInSlices } from '../../../platform/runtime/yield.ts';
import type { Queryable } from '../../../platform/store/database.ts';
import type { PublicMonitor } from '../tables/status-pages-table.ts';
import { AHEAD_MS } from './maintenance.ts';
import type { PublicWindow } from './parts.ts';

/** Of all windows of a page together, the earliest first. */
const MAX_PROJECTED = 1_000;
const MAX_SCHEDULES = 2_000;

/** Evaluating a schedule in a time zone is slow, and pages are rendered every few seconds. */
const months = new PromiseCache<ReturnType<typeof occurrencesFrom>>(MAX_SCHEDULES, DAY_MS);

function listMonth(schedule: MaintenanceSchedule, nowMs: number) {
  const todayMs = Math.floor(nowMs / DAY_MS) * DAY_MS;
  return months.get(`${todayMs} ${JSON.stringify(schedule)}`, nowMs, async () => {
    const daysMs = Array.from({ length: AHEAD_MS / DAY_MS + 1 }, (_, i) => todayMs + i * DAY_MS);
    return (await mapInSlices(daysMs, (ms) => occurrencesFrom(schedule, ms, ms + DAY_MS))).flat();
  });
}

/** The coming occurrences for these monitors that are not among the `announced`. */
export async function projectWindows(
  db: Queryable,
  monitors: readonly PublicMonitor[],
  announced: readonly PublicWindow[],
  nowMs: number,
): Promise<PublicWindow[]> {
  const known = new Set(announced.map(({ id, fromMs }) => `${id} ${fromMs}`));
  const windows = await mapInSlices(await selectRecurringWindows(db), (stored) => {
    const selector = confine(stored.definition.selector, stored.claim);
    return monitors.some((one) => isSelected(one, selector)) ? [{ ...stored, selector }] : [];
  });
  const projected: PublicWindow[] = [];
  for (const { definition, selector, createdAtMs } of windows.flat()) {
    const { id, reason, schedule } = definition;
    const window = { id, selector, reason, announcedAtMs: createdAtMs, monitors: [] };
    for (const one of await listMonth(schedule, nowMs)) {
      if (one.fromMs <= nowMs || known.has(`${id} ${one.fromMs}`)) continue;
      projected.push({ ...window, ...one, isProjected: true });
    }
  }
  return projected.sort((a, b) => a.fromMs - b.fromMs).slice(0, MAX_PROJECTED);
}
