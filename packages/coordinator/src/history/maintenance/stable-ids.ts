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
import { attempt, mayWrite, type Ownership } from '../../platform/resources/index.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { selectNumberedWindows } from './maintenance-table.ts';
import { isPast } from './windows.ts';

/** Windows with the same key are alike. Null: like no other. */
type Likeness = (window: MaintenanceWindow, nowMs: number) => string | null;

/** PostgreSQL returns the fields in an order of its own. */
const scheduleKey = ({ schedule }: MaintenanceWindow): string =>
  JSON.stringify(schedule, Object.keys(schedule).toSorted());

/** When a written window is taken for a stored one, from the surest sign down. */
const LIKENESSES: readonly Likeness[] = [
  (window) => `${scheduleKey(window)} ${window.uptime} ${window.reason}`,
  scheduleKey,
  (window, nowMs) => (isPast(window, nowMs) ? null : `${window.schedule.type} ${window.reason}`),
  ({ schedule }) => (schedule.type === 'cron' ? `${schedule.cron} ${schedule.timezone}` : null),
  ({ schedule }) => (schedule.type === 'cron' ? 'cron' : null),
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
  const stored = Map.groupBy(
    writable.map(({ definition }) => definition),
    monitorOf,
  );
  const listed = new Set(maintenance.map(({ id }) => id));
  const used = new Set([...listed, ...rows.map(({ definition }) => definition.id)]);
  const ids = new Map<string, string>();
  for (const [monitor, inputs] of Map.groupBy(maintenance, monitorOf)) {
    if (monitor === null) continue;
    const written = inputs
      // A higher number is no position, but was chosen by the author.
      .filter((input) => (positionOf(input) ?? Infinity) <= inputs.length)
      // Its section reports an invalid one.
      .flatMap((input) => attempt('', [], () => completeMaintenance(input)));
    const own = new Set(written.map(({ id }) => id));
    const candidates = (stored.get(monitor) ?? []).filter(
      (one) => positionOf(one) !== null && (own.has(one.id) || !listed.has(one.id)),
    );
    const matches = matchesOf(written, candidates, nowMs);
    const matched = new Set(matches.values());
    const free = freeIds(monitor, used);
    for (const { id } of written) {
      ids.set(id, matches.get(id) ?? (matched.has(id) ? free.next().value : id));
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
  const unmatched = () => written.filter(({ id }) => !matches.has(id));
  for (const likeness of LIKENESSES) {
    const keyOf = (window: MaintenanceWindow) => likeness(window, nowMs);
    const match = (window: MaintenanceWindow, found: MaintenanceWindow | undefined): void => {
      if (found === undefined || keyOf(window) === null || keyOf(window) !== keyOf(found)) return;
      left.delete(found.id);
      matches.set(window.id, found.id);
    };
    for (const window of unmatched()) match(window, left.get(window.id));
    const alike = Map.groupBy([...left.values()], keyOf);
    for (const window of unmatched()) match(window, alike.get(keyOf(window))?.shift());
  }
  return matches;
}

/** Adds each to `used`, since the ids of two monitors may begin alike. */
function* freeIds(monitor: string, used: Set<string>): Generator<string, never> {
  for (let position = 1; ; position += 1) {
    const id = nestedWindowId(monitor, position);
    if (used.has(id)) continue;
    used.add(id);
    yield id;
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
