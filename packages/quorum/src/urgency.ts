/** Which of a monitor's next rounds may wait, for a target that gets too many requests. */
import type { MonitorState } from './types.ts';

/** Whether the next round may confirm a change that has been seen. A failure that only goes on is none. */
export function confirmsChange({ streak, unknown, regional }: MonitorState): boolean {
  const isRegionChanging = regional?.regions.some((one) => one.streak !== undefined) === true;
  return streak !== null || unknown?.failing === true || isRegionChanging;
}
