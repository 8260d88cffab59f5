/**
 * A window that is written inside a monitor has its position as its id. When a line above it is added or
 * deleted, it must keep the id it is stored under: as a new window, one that was ended would run again.
 */
import {
  MAINTENANCE_KIND,
  completeMaintenance,
  nestedWindowId,
  type MaintenanceInput,
  type MaintenanceWindow,
  type PlanInput,
} from '@trustmonitor/protocol';
import { isDeepStrictEqual } from 'node:util';
import { attempt, mayWrite, type Ownership } from '../resources/index.ts';
import type { Queryable } from '../store/database.ts';
import { selectNumberedWindows } from './maintenance-table.ts';
import { isPast } from './windows.ts';

type Likeness = (written: MaintenanceWindow, stored: MaintenanceWindow, nowMs: number) => boolean;

/** When a written window is taken for a stored one, from the surest sign down. */
const LIKENESSES: readonly Likeness[] = [
  (written, stored) => isDeepStrictEqual({ ...written, id: stored.id }, stored),
  (written, stored) => isDeepStrictEqual(written.schedule, stored.schedule),
  (written, stored, nowMs) =>
    written.reason === stored.reason &&
    written.schedule.type === stored.schedule.type &&
    !isPast(written, nowMs) &&
    !isPast(stored, nowMs),
  (written, stored) => written.schedule.type === 'cron' && stored.schedule.type === 'cron',
];

/** Returns the plan with the stored ids of such windows. */
export async function withStableIds(
  db: Queryable,
  plan: Ownership,
  nowMs: number,
): Promise<PlanInput> {
  const { maintenance = [] } = plan.body;
  if (!maintenance.some((window) => positionOf(window) !== null)) return plan.body;
  const rows = await selectNumberedWindows(db);
  const writable = rows.filter(({ owner }) => mayWrite(plan, MAINTENANCE_KIND, owner));
  const stored = byMonitor(writable.map(({ definition }) => definition));
  const listed = new Set(maintenance.map(({ id }) => id));
  const used = new Set([...listed, ...rows.map(({ definition }) => definition.id)]);
  const ids = new Map<string, string>();
  for (const [monitor, inputs] of byMonitor(maintenance)) {
    const written = inputs
      // A higher number is no position, but was chosen by the author.
      .filter((input) => (positionOf(input) ?? Infinity) <= inputs.length)
      // Its section reports an invalid one.
      .flatMap((input) => attempt('', [], () => completeMaintenance(input)));
    const isOpen = ({ id }: MaintenanceWindow) =>
      !listed.has(id) || written.some((one) => one.id === id);
    const candidates = (stored.get(monitor) ?? []).filter(
      (one) => positionOf(one) !== null && isOpen(one),
    );
    const matches = matchesOf(written, candidates, nowMs);
    const matched = new Set(matches.values());
    for (const { id } of written) {
      ids.set(id, matches.get(id) ?? (matched.has(id) ? claimId(monitor, used) : id));
    }
  }
  return {
    ...plan.body,
    maintenance: maintenance.map((one) => ({ ...one, id: ids.get(one.id) ?? one.id })),
  };
}

/** Stored ids by written ids. Among equals, a window keeps the id of its position. */
function matchesOf(
  written: readonly MaintenanceWindow[],
  stored: readonly MaintenanceWindow[],
  nowMs: number,
): Map<string, string> {
  const matches = new Map<string, string>();
  const left = new Map(stored.map((one) => [one.id, one]));
  const match = (find: (window: MaintenanceWindow) => MaintenanceWindow | undefined): void => {
    for (const window of written.filter(({ id }) => !matches.has(id))) {
      const found = find(window);
      if (found !== undefined && left.delete(found.id)) matches.set(window.id, found.id);
    }
  };
  for (const isLike of LIKENESSES) {
    match((window) => [left.get(window.id) ?? []].flat().find((one) => isLike(window, one, nowMs)));
    match((window) => [...left.values()].find((one) => isLike(window, one, nowMs)));
  }
  return matches;
}

function claimId(monitor: string, used: Set<string>): string {
  for (let position = 1; ; position += 1) {
    const id = nestedWindowId(monitor, position);
    if (used.has(id)) continue;
    used.add(id);
    return id;
  }
}

type Selecting = Pick<MaintenanceInput, 'id' | 'selector'>;

/** Null unless it selects one monitor and nothing else. */
function monitorOf({ selector }: Selecting): string | null {
  const [monitor = null] = selector.monitors ?? [];
  return isDeepStrictEqual(selector, { monitors: [monitor] }) ? monitor : null;
}

/** Null for an id of another form. */
function positionOf(window: Selecting): number | null {
  const [monitor, position] = [monitorOf(window), Number(/\d+$/.exec(window.id)?.[0])];
  return monitor !== null && window.id === nestedWindowId(monitor, position) ? position : null;
}

function byMonitor<T extends Selecting>(windows: readonly T[]): Map<string, T[]> {
  const groups = new Map<string, T[]>();
  for (const window of windows) {
    const monitor = monitorOf(window);
    if (monitor !== null) groups.set(monitor, [...(groups.get(monitor) ?? []), window]);
  }
  return groups;
}
