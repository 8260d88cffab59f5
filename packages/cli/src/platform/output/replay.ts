/** Prints what an edit would have done to past pages. */
import { formatSpan, type Replay, type ReplayedOutage } from '@trustmonitor/protocol';
import { printable } from '@trustmonitor/cli-base/output/printable';
import { instant } from '@trustmonitor/cli-base/output/words';

const LISTS = [
  ['spared', 'These outages would not have paged:'],
  ['uncertain', 'These may not have paged. That depends on timing that a replay cannot know:'],
  ['added', 'These did not page, and may with this change:'],
] as const;

export const renderReplay = (replay: Replay): string =>
  describeReplay(replay)
    .map((line) => printable(line))
    .join('\n');

export function describeReplay({ summary, timeToPage, outages, leftOut }: Replay): string[] {
  const lists = LISTS.flatMap(([outcome, title]) => {
    const some = outages.filter((one) => one.outcome === outcome);
    return some.length === 0 ? [] : [title, ...some.map(describeOutage)];
  });
  return [summary, ...lists, ...leftOut, ...(timeToPage === undefined ? [] : [timeToPage])];
}

const describeOutage = ({ beganAt, monitor, durationMs }: ReplayedOutage): string =>
  `  ${instant(beganAt)}  ${monitor}  ${formatSpan(durationMs)}`;
