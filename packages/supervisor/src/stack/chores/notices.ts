/** The chore that stands in for a coordinator that does not run. */
import type { CoordinatorDown } from '@trustmonitor/coordinator/for-commands';

export const NOTICE_CHORES = {
  async notifyCoordinatorDown(down: CoordinatorDown) {
    // No other chore needs the coordinator's code.
    return (await import('@trustmonitor/coordinator/for-commands')).notifyCoordinatorDown(down);
  },
};
