/** Which of a monitor's next rounds may wait, for a target that gets too many requests. */
import { hasUnsettledRegion } from './affected.ts';
import { confirmedStateOf } from './confirmed-state.ts';
import type { MonitorState } from './types.ts';

/** Whether a page or a recovery may depend on the next round. */
export function awaitsConfirmation(state: MonitorState): boolean {
  return state.streak !== null || state.unknown?.failing === true || hasUnsettledRegion(state);
}

/** Whether the next round may confirm a change that has been seen. A failure that only goes on is none. */
export function confirmsChange({ streak, unknown, regional }: MonitorState): boolean {
  const isRegionChanging = regional?.regions.some((one) => one.streak !== undefined) === true;
  return streak !== null || unknown?.failing === true || isRegionChanging;
}

/** Whether the next round would ask every region only to look for intermittent failures. */
export function onlyLooks(state: MonitorState): boolean {
  const isUp = state.unknown === null && confirmedStateOf(state) === 'up';
  return state.intermittent !== undefined && isUp && !awaitsConfirmation(state);
}
