/** The API describes a gap for any reader: in UTC, and with recipients as a file writes them. */
import type { GapResource } from '@trustmonitor/protocol';
import { shiftTime } from './times.ts';

export function gapWords({
  summary,
  remedy,
  from,
  fix,
}: Pick<GapResource, 'summary' | 'remedy' | 'from' | 'fix'>) {
  return {
    summary:
      from === null ? summary : summary.replace(/\d{4}-\d\d-\d\d \d\d:\d\d UTC/, shiftTime(from)),
    remedy: fix === undefined ? remedy : remedy.replace(fix.recipient, () => fix.name),
  };
}
