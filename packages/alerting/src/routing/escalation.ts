/**
 * When the steps of an escalation page a channel. A channel has one track, which lists a page for each
 * step that names it, repeats included. Its first page is the track's first notification, and
 * `againAtMs` holds the next of the others. Pages that fall into one hold are sent as one.
 *
 * The times count from the start of the escalation, which is the latest of these:
 *
 *     the alert's first notification, or its opening if no channel is notified at once
 *     when the channel was added, or the escalation started again (`namedAtMs`)
 *
 * Escalating by hand moves the start back, so that the next step is due now: see `escalate.ts`.
 *
 * A track for each step would be simpler, but earlier releases read the stored state and expect one for each channel.
 */
import { isWorse } from '../severity.ts';
import type { AlertFacts, AlertState, Page, Track } from './types.ts';

/**
 * Such an alert stays at its first step, unless a route for its severity has further ones. A source
 * that pages for every severity sets no `pagesBy`.
 */
export function isLowUrgency({ severity, source, pagesBy }: AlertFacts): boolean {
  return isWorse('error', severity) && (source === undefined || pagesBy !== undefined);
}

/** The earliest first. */
export function listPages({ pages, afterMs }: Track): readonly Page[] {
  return pages ?? [{ stepMs: afterMs, afterMs }];
}

/** Null while it waits for the first notification. */
export function escalationStart(alert: AlertState, track: Track): number | null {
  const escalated = escalatedFor(alert, track);
  if (escalated !== undefined) return escalated.atMs - escalated.stepMs;
  const { tracks, openedAtMs } = alert;
  // Any channel counts, because a handover can move the first one to a later step.
  const sinceMs = tracks.some(({ afterMs }) => afterMs === 0)
    ? Math.min(...tracks.map(({ firstToldAtMs }) => firstToldAtMs ?? Infinity))
    : openedAtMs;
  return sinceMs === Infinity ? null : Math.max(sinceMs, track.namedAtMs ?? sinceMs);
}

function escalatedFor({ escalated }: AlertState, { namedAtMs = 0 }: Track) {
  return escalated !== undefined && namedAtMs <= escalated.atMs ? escalated : undefined;
}

/**
 * When the channel is paged; an escalation that has not started counts from `atMs`. A person who
 * passes an alert on is spared their later channels.
 */
export function listPageTimes(alert: AlertState, track: Track, atMs: number): number[] {
  const startMs = escalationStart(alert, track) ?? atMs;
  const fromMs = escalatedFor(alert, track)?.stepMs ?? 0;
  return listPages(track)
    .filter(({ stepMs, afterMs }) => stepMs >= fromMs || afterMs === stepMs)
    .map(({ afterMs }) => startMs + afterMs);
}

/** For a channel that knows of the alert: its next page from `atMs` on. */
export function nextPageAt(alert: AlertState, track: Track, atMs: number): number | undefined {
  const [first] = listPages(track);
  if (first === undefined || alert.acknowledged !== null) return undefined;
  const startMs = escalationStart(alert, track) ?? atMs;
  const toldAtMs = track.toldAtMs ?? -Infinity;
  // A person's later channel may have come early, while the one before it was failing.
  const doneMs = toldAtMs >= startMs + first.stepMs ? startMs + first.afterMs : -Infinity;
  return listPageTimes(alert, track, atMs).find(
    (ms) => ms >= atMs && ms > Math.max(toldAtMs, doneMs),
  );
}
