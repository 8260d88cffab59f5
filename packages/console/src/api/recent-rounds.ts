/** The checks that the counts of history do not have yet. */
import { route } from '@trustmonitor/client';
import type { History, RoundResource } from '@trustmonitor/protocol';
import type { FeedEvent } from './feed.ts';
import { useFirstPage, useLastSeen } from './resource.ts';
import { countedToMs } from '../model/bars.ts';

/** From the end of those counts to `toMs`. A change of the verdict reloads them. Null unless they were read. */
export function useRecentRounds(
  history: History | null,
  toMs: number,
): readonly RoundResource[] | null {
  const isShort = history !== null && countedToMs(history) < toMs;
  const path = isShort
    ? route('/v1/monitors/{id}/rounds', {
        id: history.monitor,
        limit: 200,
        from: new Date(countedToMs(history)).toISOString(),
      })
    : null;
  const rounds = useLastSeen(
    useFirstPage(path, { everyMs: 15_000, on: changesVerdict(history?.monitor) }),
  );
  return isShort && rounds?.every((one) => one.monitor === history.monitor) === true
    ? rounds
    : null;
}

export const changesVerdict =
  (monitor: string | undefined) =>
  (event: FeedEvent): boolean =>
    event.type === 'verdict.changed' && event.monitor === monitor;
