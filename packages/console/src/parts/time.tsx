/** Absolute and relative times, driven by one shared clock. */
import { DATE_TIME, EXACT_TIME, ago, roughly } from '../model/words.ts';
import { useNow } from '../model/now.ts';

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
