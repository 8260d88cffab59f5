/** API data for a component: loaded on mount, and reloaded on events. */
import type { Address, Answer, Entry, ListPath, PathWith } from '@trustmonitor/client';
import { useCallback, useEffect, useEffectEvent, useMemo, useRef, useState } from 'react';
import type { Page } from '../model/paged.ts';
import { get, getAll, hasStatus, send } from './client.ts';
import { asError } from '../model/errors.ts';
import type { FeedEvent } from './feed.ts';
import { liveFeed, useLive } from './live.ts';
import { gather } from './gather.ts';
import { loadPart } from './part.ts';
import { Reader, type Read } from './reader.ts';

export interface Resource<T> {
  readonly data: T | null;
  readonly error: Error | null;
  readonly reload: () => void;
}

export interface Refresh {
  /** The polling interval. */
  readonly everyMs?: number;
  /** Reloads on matching events. Edits and stream resets reload every resource. */
  readonly on?: (event: FeedEvent) => boolean;
  /** For how long events are gathered into one reload, if that is longer than usual. */
  readonly settleMs?: number;
  /**
   * False for data about to be edited: no cached value is shown, and it is not reloaded during the
   * edit.
   */
  readonly isCached?: false;
}

/** Batches bursts of events into one reload. */
const SETTLE_MS = 250;

/** Shown immediately on returning to a page, while its data reloads. */
const cache = new Map<string, unknown>();
const MAX_CACHED = 200;

function addToCache(key: string, value: unknown): void {
  cache.delete(key);
  cache.set(key, value);
  const [oldest] = cache.keys();
  if (cache.size > MAX_CACHED && oldest !== undefined) cache.delete(oldest);
}

/** No data may outlive the session. */
export function clearCache(): void {
  cache.clear();
}

const mounted = new Set<() => void>();

/** Reloads what the page shows, after a change that was made outside it. What is being edited stays. */
export function reloadAll(): void {
  for (const reload of mounted) reload();
}

const isEdit = ({ type }: FeedEvent): boolean => type.startsWith('resource.');

/** Discovery and pipelines can edit all the time, and each reload costs a request for every resource. */
const EDIT_GAP_MS = 3_000;

/**
 * Opens the event stream, and keeps every page up to date with edits that are made elsewhere. An edit can
 * show anywhere: a renamed monitor is in incidents, silences and reports. Returns a function that stops it.
 */
export function followServer(): () => void {
  const edits = gather(reloadAll, { settleMs: SETTLE_MS, gapMs: EDIT_GAP_MS });
  const stopListening = liveFeed.listen((event) => {
    if (isEdit(event)) edits.add();
  });
  liveFeed.open();
  return () => {
    stopListening();
    edits.stop();
  };
}

/** The server says that the resource is gone, or no longer the user's to see. Other failures pass. */
const isWithdrawn = (error: unknown): boolean =>
  [403, 404, 410].some((status) => hasStatus(error, status));

/** `key` identifies the resource. Null loads nothing. */
export function useRead<T>(key: string | null, read: Read<T>, refresh: Refresh = {}): Resource<T> {
  const [state, setState] = useState<{ key: string | null; data: T | null; error: Error | null }>({
    key: null,
    data: null,
    error: null,
  });
  const isCached = refresh.isCached ?? true;
  const newestRead = useEffectEvent(read);

  const reader = useRef<Reader<T> | null>(null);
  const reload = useCallback(() => reader.current?.again(), []);
  useEffect(() => {
    if (key === null) return;
    const current = new Reader<T>((signal) => newestRead(signal), {
      onData: (data) => {
        if (isCached) addToCache(key, data);
        setState({ key, data, error: null });
      },
      onError: (error) => {
        const known = asError(error);
        if (isWithdrawn(error)) cache.delete(key);
        setState((before) => ({
          key,
          data: before.key === key && !isWithdrawn(error) ? before.data : null,
          error: known,
        }));
      },
    });
    reader.current = current;
    current.again();
    if (isCached) mounted.add(reload);
    return () => {
      mounted.delete(reload);
      current.stop();
      reader.current = null;
    };
  }, [key, isCached, reload]);

  useRefresh(refresh, reload);
  const data = state.key === key ? state.data : null;
  const earlier = key === null || !isCached ? null : ((cache.get(key) as T | undefined) ?? null);
  return { data: data ?? earlier, error: state.key === key ? state.error : null, reload };
}

/** Keeps the previous value until the next has loaded. */
export function useLastSeen<T>({ data }: Pick<Resource<T>, 'data'>): T | null {
  const [last, setLast] = useState<T | null>(null);
  if (data !== null && data !== last) setLast(data);
  return data ?? last;
}

function useRefresh({ everyMs, on, settleMs = 0, isCached }: Refresh, reload: () => void): void {
  const events = useMemo(
    () => gather(reload, { settleMs: Math.max(SETTLE_MS, settleMs) }),
    [reload, settleMs],
  );
  // A run that is due after the component has gone finds no reader, and does nothing.
  useLive((event) => {
    if (isCached === false || isEdit(event)) return;
    if (event.type === 'reset' || on?.(event) === true) events.add();
  });
  useEffect(() => {
    if (everyMs === undefined) return;
    // A hidden page is reloaded when it becomes visible.
    const reloadIfVisible = (): void => {
      if (!document.hidden) reload();
    };
    const again = window.setInterval(reloadIfVisible, everyMs);
    document.addEventListener('visibilitychange', reloadIfVisible);
    return () => {
      window.clearInterval(again);
      document.removeEventListener('visibilitychange', reloadIfVisible);
    };
  }, [everyMs, reload]);
}

/** A single JSON response. */
export function useResource<P extends PathWith<'get'>>(
  path: Address<P> | null,
  refresh: Refresh = {},
): Resource<Answer<P>> {
  return useRead(path, (signal) => get(path as Address<P>, signal), refresh);
}

/** The entries on the first page of a list. */
export function useFirstPage<P extends ListPath>(
  path: Address<P> | null,
  refresh?: Refresh,
): Resource<readonly Entry<P>[]> {
  const read = async (signal: AbortSignal) =>
    ((await get(path as Address<P>, signal)) as Page<Entry<P>>).data;
  return useRead(path && `first page ${path}`, read, refresh);
}

/** All pages of a list, up to `max` entries. */
export function useAll<P extends ListPath>(
  path: Address<P>,
  max: number,
  refresh?: Refresh,
): Resource<readonly Entry<P>[]> {
  return useRead(`all ${path}`, (signal) => getAll(path, max, signal), refresh);
}

/** A response as unparsed text, for signed documents. */
export function useText<P extends PathWith<'get'>>(
  path: Address<P>,
  refresh?: Refresh,
): Resource<string> {
  return useRead(path, async (signal) => (await send('GET', path, { signal })).text(), refresh);
}

/** A code chunk, loaded once per mount. */
export function usePart<T>(load: () => Promise<T>): Resource<T> {
  return useRead('part', () => loadPart(load), { isCached: false });
}
