/** The checks that history does not have yet: it ends two intervals and a minute before now. */
import { route } from '@trustmonitor/client';
import type { History, RoundResource } from '@trustmonitor/protocol';
import type { FeedEvent } from './feed.ts';
import { useFirstPage, useLastSeen } from './resource.ts';

/** The overview's uptime may end this much earlier than history. */
const OVERLAP_MS = 120_000;

/** From shortly before the end of `history` to `toMs`. A change of the verdict reloads them. Null unless they were read. */
export function useRecentRounds(
  history: History | null,
  toMs: number,
  everyMs = 15_000,
): readonly RoundResource[] | null {
  const isShort = history !== null && Date.parse(history.to) < toMs;
  const path = isShort
    ? route('/v1/monitors/{id}/rounds', {
        id: history.monitor,
        limit: 200,
        from: new Date(Date.parse(history.to) - OVERLAP_MS).toISOString(),
      })
    : null;
  const on = (event: FeedEvent): boolean =>
    event.type === 'verdict.changed' && event.monitor === history?.monitor;
  const rounds = useLastSeen(useFirstPage(path, { everyMs, on }));
  return isShort && rounds?.every((one) => one.monitor === history.monitor) === true
    ? rounds
    : null;
}
