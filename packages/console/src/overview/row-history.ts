/** The chart data of an overview row, loaded once the row has been visible briefly. */
import type { History, MonitorUptime } from '@trustmonitor/protocol';
import { useEffect, useMemo, useState } from 'react';
import { barsOf, stateOfVotes, type Cell, type Grid } from '../model/bars.ts';
import { historyPath } from '../api/history.ts';
import { useRecentRounds } from '../api/recent-rounds.ts';
import { recordVote } from '../api/region-votes.ts';
import { useLastSeen, useResource } from '../api/resource.ts';

/** Rollups are computed every minute. */
const READ_EVERY_MS = 60_000;
/** Avoids requests for rows that are scrolled past. */
const SETTLE_MS = 120;

export interface RowHistory {
  readonly cells: readonly Cell[];
  /** Median latency by cell, µs. */
  readonly latencies: readonly (number | null)[];
  /** Whether it is down, or was too recently for its uptime figure. */
  readonly isRecentlyDown: boolean;
}

type Shown = Pick<MonitorUptime, 'monitor' | 'state' | 'lastRoundAt'>;

export function useRowHistory({ monitor, state, lastRoundAt }: Shown, grid: Grid): RowHistory {
  const isSettled = useSettled();
  const path = isSettled ? historyPath(monitor, grid) : null;
  const last = useLastSeen(useResource(path, { everyMs: READ_EVERY_MS }));
  const history = last?.step === grid.step ? last : null;
  const rounds = useRecentRounds(history, grid.toMs, READ_EVERY_MS);
  useRegionsOf(monitor, history);
  return useMemo(() => {
    const verdict = state === 'pending' || state === 'paused' ? null : state;
    const lastRoundMs = lastRoundAt === null ? null : Date.parse(lastRoundAt);
    const { quorum } = barsOf(history, grid, [], { verdict, lastRoundMs, rounds });
    const known = new Map(
      history?.buckets.map(({ at, quorum: all }) => [Date.parse(at), all?.latency?.p50Us ?? null]),
    );
    return {
      cells: quorum,
      latencies: quorum.map(({ atMs }) => known.get(atMs) ?? null),
      isRecentlyDown: state === 'down' || (rounds ?? []).some((one) => one.verdict === 'down'),
    };
  }, [history, rounds, grid, state, lastRoundAt]);
}

function useSettled(): boolean {
  const [isSettled, setSettled] = useState(false);
  useEffect(() => {
    const timer = window.setTimeout(() => setSettled(true), SETTLE_MS);
    return () => window.clearTimeout(timer);
  }, []);
  return isSettled;
}

/** Starts with each region's last result from history, then follows live votes. */
function useRegionsOf(monitor: string, history: History | null): void {
  useEffect(() => {
    // Only one-minute buckets are recent enough to count as the current state.
    if (history?.step !== '1m') return;
    const { at, regions } = history.buckets.at(-1) ?? { at: '', regions: {} };
    for (const [region, seen] of Object.entries(regions)) {
      const state = seen && stateOfVotes({ ...seen, abstain: 0, slow: 0 });
      if (state !== null) recordVote(region, monitor, { state, atMs: Date.parse(at) });
    }
  }, [monitor, history]);
}
