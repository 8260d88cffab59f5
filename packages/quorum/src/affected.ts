/** Who is affected, as the states of `regions.ts` say. Regions are in alphabetical order. */
import { confirmedStateOf } from './confirmed-state.ts';
import type { AffectedRegions } from './events.ts';
import { isUnsettled } from './region-state.ts';
import type { MonitorState, RegionState } from './types.ts';

type Followed = Pick<MonitorState, 'regional'>;

const list = ({ regional }: Followed, test: (one: RegionState) => boolean): string[] =>
  (regional?.regions ?? [])
    .filter(test)
    .map(({ region }) => region)
    .toSorted();

export const listRegionsIn = (monitor: Followed, state: RegionState['state']): string[] =>
  list(monitor, (one) => one.state === state);

/**
 * The regions that are down, and have not passed a check since. With them, a far region whose last vote failed, and
 * whose confirming vote is on its way: a page does not wait for that.
 */
export function listAffected(monitor: Followed & Pick<MonitorState, 'standing'>): string[] {
  const awaited = monitor.regional?.awaited.at(-1)?.regions ?? [];
  const fails = (state: RegionState['state']): boolean =>
    state === 'down' || (state === 'refused' && confirmedStateOf(monitor) === 'down');
  return list(monitor, ({ region, state, streak }) =>
    streak === undefined ? fails(state) : fails(streak.towards) && awaited.includes(region),
  );
}

/** The regions that saw the latest outage, and stopped voting before they saw it end. */
export const listUnobserved = (monitor: Followed): string[] =>
  list(monitor, ({ state, isPast }) => state === 'unobserved' && !isPast);

/** Two independent voting groups have failed for a minute, without a quorum for `down`. */
export const isRegionalOutage = (state: MonitorState): boolean =>
  state.regional?.isOutage === true && confirmedStateOf(state) === 'partial';

/** Regions that never saw a failure cannot end it. A worldwide one ends with any witness, and a regional one with all. */
export function awaitsWitness(state: MonitorState): boolean {
  const regions = state.regional?.regions ?? [];
  if (confirmedStateOf(state) === 'down' && regions.some(({ sawEnd }) => sawEnd)) return false;
  return regions.some((one) => one.state === 'down' && !one.sawEnd);
}

export const listDownGroups = ({ regional }: Followed): string[] =>
  regional?.regions.flatMap(({ state, sawEnd, group }) =>
    state === 'down' && !sawEnd ? group : [],
  ) ?? [];

export const hasUnsettledRegion = ({ regional }: Followed): boolean =>
  regional?.regions.some(isUnsettled) === true;

/** For a step of an incident. */
export function describeRegions(state: MonitorState): { regions?: AffectedRegions } {
  if (state.regional === undefined) return {};
  const [affected, unobserved] = [listAffected(state), listUnobserved(state)];
  return { regions: { affected, unobserved, isOutage: isRegionalOutage(state) } };
}
