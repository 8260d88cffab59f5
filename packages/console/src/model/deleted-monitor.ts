/** Words for a deleted monitor. */
import { cleanText, type DeletedMonitorResource } from '@trustmonitor/protocol';

/** A heartbeat has no address, and its `target` is a period in seconds. */
export const describeTarget = ({ type, target }: DeletedMonitorResource): string =>
  type === 'heartbeat' ? 'Heartbeat' : cleanText(target);
