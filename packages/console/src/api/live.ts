/** The console's single event stream, and hooks to subscribe to it. */
import { route } from '@trustmonitor/client';
import { useEffect, useEffectEvent, useSyncExternalStore } from 'react';
import { LiveFeed, type LiveState, type Source, type FeedEvent } from './feed.ts';
import { canShare, sharedSource } from './shared-source.ts';
import { served } from '../base.ts';

function ownSource(): Source {
  const source = new EventSource(served(route('/v1/events', { sample: true })));
  return {
    addEventListener: (type, listener) => {
      source.addEventListener(type, (event) => listener(event as MessageEvent<string>));
    },
    close: () => source.close(),
    isClosed: () => source.readyState === EventSource.CLOSED,
  };
}

export const liveFeed = new LiveFeed(() => (canShare() ? sharedSource() : ownSource()));

// Release the connection while the page is in the back/forward cache.
window.addEventListener('pagehide', () => liveFeed.pause());
window.addEventListener('pageshow', () => liveFeed.resume());

export function useLiveState(): LiveState {
  return useSyncExternalStore(liveFeed.watch, () => liveFeed.state);
}

/** Calls the latest `listener` with every event while the component is mounted. */
export function useLive(listener: (event: FeedEvent) => void): void {
  const onEvent = useEffectEvent(listener);
  useEffect(() => liveFeed.listen((event) => onEvent(event)), []);
}
