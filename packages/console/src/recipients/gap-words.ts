/** The API describes a gap for any reader: in UTC, and with recipients as a file writes them. */
import { formatTimestamp, replaceTimes, type GapResource } from '@trustmonitor/protocol';
import { shiftTime } from './times.ts';

export function gapWords({
  summary,
  remedy,
  fix,
}: Pick<GapResource, 'summary' | 'remedy' | 'fix'>) {
  return {
    summary: replaceTimes(summary, (atMs) => shiftTime(formatTimestamp(atMs))),
    remedy: fix === undefined ? remedy : remedy.replace(fix.recipient, () => fix.name),
  };
}
