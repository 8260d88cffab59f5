/** Absolute and relative times, driven by one shared clock. */
import { useSyncExternalStore } from 'react';
import { Store } from '../model/store.ts';
import { DATE_TIME, EXACT_TIME, ago, roughly } from '../model/words.ts';

const nowMs = new Store(Date.now());
window.setInterval(() => nowMs.set(Date.now()), 1_000);

/** The Unix time in ms, rounded down to `stepMs`. The component re-renders once per step. */
export function useNow(stepMs = 1_000): number {
  return useSyncExternalStore(nowMs.subscribe, () => Math.floor(nowMs.get() / stepMs) * stepMs);
}

const CLOCK = new Intl.DateTimeFormat('en-GB', { timeStyle: 'long' });
const DAY = new Intl.DateTimeFormat('en-GB', { dateStyle: 'medium' });

interface MomentProps {
  /** RFC 3339. */
  readonly at: string;
  readonly show?: 'clock' | 'full' | 'day' | 'exact';
}

/** In the user's time zone. The tooltip has the UTC time, as signed. */
export function Moment({ at, show = 'full' }: MomentProps) {
  const date = new Date(at);
  return (
    <time dateTime={at} title={at}>
      {show === 'exact'
        ? `${EXACT_TIME.format(date)}.${at.slice(20, 23)}`
        : (show === 'clock' ? CLOCK : show === 'day' ? DAY : DATE_TIME).format(date)}
    </time>
  );
}

export function Ago({ at }: { readonly at: string }) {
  return (
    <time dateTime={at} title={at}>
      {ago(at, useNow())}
    </time>
  );
}

/** Counts up from `at`. */
export function Since({ at }: { readonly at: string }) {
  return <>{roughly(useNow() - Date.parse(at))}</>;
}

/** `in 28 min`; nothing once it is over. */
export function In({ at }: { readonly at: string }) {
  const leftMs = Date.parse(at) - useNow();
  return leftMs > 0 ? <>in {roughly(leftMs)}</> : null;
}
