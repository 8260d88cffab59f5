/** A monitor's bars: its history plus the votes received since it was loaded. */
import { route, type Route } from '@trustmonitor/client';
import { MINUTE_MS, type History } from '@trustmonitor/protocol';
import { useMemo, useState } from 'react';
import {
  RANGES,
  barsOf,
  fittedGrid,
  gridOf,
  votesOf,
  type Bars,
  type Grid,
  type LiveVote,
} from '../model/bars.ts';
import type { Span } from '../model/incident-picture.ts';
import { isPreset, type Period } from '../model/period.ts';
import { useLive } from './live.ts';
import { changesVerdict, useRecentRounds } from './recent-rounds.ts';
import { useLastSeen, useResource } from './resource.ts';
import { useNow } from '../model/now.ts';

const READ_EVERY_MS = 10_000;
const MAX_LIVE_VOTES = 400;

export interface ShownBars {
  readonly grid: Grid;
  readonly bars: Bars;
  /** Null until loaded. */
  readonly history: History | null;
}

export function useBars(
  id: string,
  grid: Grid,
  /** The regions that check it. The array's identity must be stable. */
  asked: readonly string[],
): ShownBars {
  const { toMs, step } = grid;
  const resource = useResource(historyPath(id, grid), {
    everyMs: READ_EVERY_MS,
    on: changesVerdict(id),
  });
  // Keep the previous bars while the grid advances.
  const last = useLastSeen(resource);
  const history = last?.monitor === id && last.step === step ? last : null;

  const rounds = useRecentRounds(history, toMs);
  const [live, setLive] = useState<readonly (LiveVote & { round: string })[]>([]);
  useLive((event) => {
    if (event.type !== 'vote.cast' || event.monitor !== id) return;
    const vote = { atMs: Date.parse(event.at), region: event.region, vote: event.vote };
    setLive((before) => [...before.slice(-MAX_LIVE_VOTES), { ...vote, round: event.round }]);
  });
  const bars = useMemo(() => {
    const read = new Set(rounds?.map((one) => one.id));
    const votes = [...votesOf(rounds ?? []), ...live.filter(({ round }) => !read.has(round))];
    return barsOf(history, grid, votes, asked);
  }, [history, grid, live, rounds, asked]);
  return { grid, bars, history };
}

export function historyPath(
  id: string,
  { fromMs, toMs, step }: Span,
): Route<'/v1/monitors/{id}/history'> {
  const [from, to] = [new Date(fromMs).toISOString(), new Date(toMs).toISOString()];
  return route('/v1/monitors/{id}/history', { id, step, from, to });
}

/** Stable until the last cell has elapsed. */
export function useGrid(range: Period): Grid {
  const nowMs = useNow(RANGES[isPreset(range) ? range : '90d'].stepMs);
  return useMemo(() => gridOf(range, nowMs), [range, nowMs]);
}

/** Like `useGrid`, but without the time before the monitor was created. */
export function useFittedGrid(range: Period, createdAt: string): Grid {
  const nowMs = useNow(MINUTE_MS);
  return useMemo(() => fittedGrid(range, Date.parse(createdAt), nowMs), [range, createdAt, nowMs]);
}
