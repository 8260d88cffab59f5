/** The latest votes of all regions, collected while the user is signed in. */
import { useSyncExternalStore } from 'react';
import { withVote, type Seen, type Votes } from '../model/region-votes.ts';
import { Store } from '../model/store.ts';
import { liveFeed } from './live.ts';

/** Batches bursts of votes into one render. */
const SETTLE_MS = 200;

let votes: Votes = new Map();
const shown = new Store(votes);
let timer: number | null = null;

liveFeed.listen((event) => {
  if (event.type !== 'vote.cast') return;
  const state = event.vote === 'abstain' ? 'unknown' : event.vote;
  recordVote(event.region, event.monitor, { state, atMs: Date.parse(event.at) });
});

export function recordVote(region: string, monitor: string, seen: Seen): void {
  votes = withVote(votes, region, monitor, seen);
  timer ??= window.setTimeout(() => {
    timer = null;
    shown.set(votes);
  }, SETTLE_MS);
}

export function clearVotes(): void {
  votes = new Map();
  shown.set(votes);
}

export const useRegionVotes = (): Votes => useSyncExternalStore(shown.subscribe, shown.get);
