/** Orders the monitors so that those on which regions differ come first, and sums up where they fail. */
import type { ComparedRegion, RegionComparison } from '@trustmonitor/protocol';
import { shortReason } from '../model/reason.ts';

export type ComparedMonitor = RegionComparison['data'][number];

const listDown = ({ regions }: ComparedMonitor): ComparedRegion[] =>
  regions.filter(({ state }) => state === 'down');
const has = ({ regions }: ComparedMonitor, ...states: ComparedRegion['state'][]): boolean =>
  regions.some(({ state }) => states.includes(state));

/** A region without a vote does not disagree. */
const failsInPlaces = (one: ComparedMonitor): boolean =>
  has(one, 'down') && has(one, 'up', 'degraded');

/** Empty for a monitor that fails nowhere. */
const describeFailure = (one: ComparedMonitor): string =>
  listDown(one)
    .map(({ region }) => region)
    .join(' ');

/** Current latencies are left out, or the rows would change places at every reload. */
function weigh(one: ComparedMonitor): number {
  if (failsInPlaces(one)) return 3;
  if (has(one, 'degraded') && has(one, 'up')) return 2;
  if (has(one, 'down', 'degraded')) return 1;
  const figures = one.regions.flatMap(({ state, uptime, latencyUs }) =>
    state === undefined ? (uptime ?? latencyUs ?? []) : [],
  );
  const highest = Math.max(0, ...figures);
  return highest === 0 ? 0 : 1 - Math.min(...figures) / highest;
}

/** Each run holds the monitors that fail from the same regions, or one other monitor. */
export function sortDifferencesFirst(monitors: readonly ComparedMonitor[]): ComparedMonitor[][] {
  const runs = new Map<string, ComparedMonitor[]>();
  const weighed = monitors
    .map((one) => ({ one, weight: weigh(one) }))
    .sort((a, b) => b.weight - a.weight || a.one.name.localeCompare(b.one.name));
  for (const { one, weight } of weighed) {
    const key = has(one, 'down') ? `${weight} ${describeFailure(one)}` : one.monitor;
    const run = runs.get(key) ?? [];
    run.push(one);
    runs.set(key, run);
  }
  return [...runs.values()];
}

export interface RegionalFailure {
  readonly regions: readonly string[];
  readonly monitors: readonly ComparedMonitor[];
  /** Null unless they all give the same one. */
  readonly reason: string | null;
}

/** The failures that other regions do not see, the largest first. */
export function findRegionalFailures(monitors: readonly ComparedMonitor[]): RegionalFailure[] {
  return sortDifferencesFirst(monitors.filter(failsInPlaces))
    .map((run) => {
      const cells = run.flatMap(listDown);
      const [reason = null, other] = new Set(
        cells.flatMap((cell) => (cell.reason === undefined ? [] : shortReason(cell.reason))),
      );
      const regions = [...new Set(cells.map(({ region }) => region))];
      return { regions, monitors: run, reason: other === undefined ? reason : null };
    })
    .sort((a, b) => b.monitors.length - a.monitors.length);
}

export const countDownEverywhere = (monitors: readonly ComparedMonitor[]): number =>
  monitors.filter((one) => has(one, 'down') && !failsInPlaces(one)).length;
