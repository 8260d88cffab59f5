/** The latest votes of all regions, collected while the user is signed in. */
import { useSyncExternalStore } from 'react';
import { withVotes, type Cast, type Seen, type Votes } from '../model/region-votes.ts';
import { Store } from '../model/store.ts';
import { liveFeed } from './live.ts';

/** Batches bursts of votes into one render. */
const SETTLE_MS = 200;

const shown = new Store<Votes>(new Map());
const waiting: Cast[] = [];
let timer: number | null = null;

liveFeed.listen((event) => {
  if (event.type !== 'vote.cast') return;
  const state = event.vote === 'abstain' ? 'unknown' : event.vote;
  recordVote(event.region, event.monitor, { state, atMs: Date.parse(event.at) });
});

export function recordVote(region: string, monitor: string, seen: Seen): void {
  waiting.push([region, monitor, seen]);
  timer ??= window.setTimeout(() => {
    timer = null;
    shown.set(withVotes(shown.get(), waiting.splice(0)));
  }, SETTLE_MS);
}

export function clearVotes(): void {
  waiting.length = 0;
  shown.set(new Map());
}

export const useRegionVotes = (): Votes => useSyncExternalStore(shown.subscribe, shown.get);
