/**
 * Follows the event stream. A broken connection is reopened and resumes where it left off:
 *
 *     connecting -> open -> (keepalive | event | reset)... -> lost -> connecting
 *
 * A failure is an error only before the first connection; later ones are retried.
 */
import type { Path } from '@trustmonitor/client';
import {
  isTrustMonitorError,
  LIVE_EVENT_TYPES,
  LiveEvent,
  type TrustMonitorError,
} from '@trustmonitor/protocol';
import { setTimeout as pause } from 'node:timers/promises';
import { answerParser } from '@trustmonitor/cli-base/api/answers';
import type { ApiLocation } from '@trustmonitor/cli-base/api/locate';
import { eventsOf, streamLines, type ServerSentEvent } from '@trustmonitor/cli-base/api/stream';

export type Notice =
  | { readonly type: 'open' }
  | { readonly type: 'keepalive' }
  | { readonly type: 'event'; readonly id: string; readonly event: LiveEvent }
  /** The missed events have expired: reload everything. */
  | { readonly type: 'reset' }
  | { readonly type: 'lost'; readonly reason: string };

export interface Following {
  /** Called before each connection, since another coordinator may have taken over. */
  readonly locate: () => Promise<ApiLocation>;
  /** Null for all monitors. */
  readonly monitor: string | null;
  readonly signal: AbortSignal;
  readonly retryMs?: number | undefined;
}

const RETRY_MS = 2_000;

const eventParser = answerParser(LiveEvent);

/** Ends when aborted. Throws if the first connection fails, or on a permanent error. */
export async function* follow(following: Following): AsyncGenerator<Notice> {
  const { signal, retryMs = RETRY_MS } = following;
  let lastId: string | undefined;
  let wasOpen = false;
  const isOver = (): boolean => signal.aborted;
  while (!isOver()) {
    try {
      for await (const notice of connection(following, lastId)) {
        wasOpen = true;
        if (notice.type === 'event') lastId = notice.id;
        yield notice;
      }
      if (!isOver()) yield { type: 'lost', reason: 'the coordinator closed the connection' };
    } catch (error) {
      if (!wasOpen || !isTransient(error)) throw error;
      yield { type: 'lost', reason: error.message };
    }
    await pause(retryMs, undefined, { signal }).catch(() => undefined);
  }
}

async function* connection(
  { locate, monitor, signal }: Following,
  lastEventId: string | undefined,
): AsyncGenerator<Notice> {
  const lines = streamLines(await locate(), {
    method: 'GET',
    path: '/v1/events' satisfies Path,
    accept: 'text/event-stream',
    query: monitor === null ? undefined : { monitor },
    lastEventId,
    signal,
  });
  let isOpen = false;
  for await (const sent of eventsOf(lines)) {
    if (!isOpen) yield { type: 'open' };
    isOpen = true;
    yield noticeOf(sent);
  }
}

function noticeOf(sent: ServerSentEvent | null): Notice {
  if (sent?.event === 'stream.reset') return { type: 'reset' };
  // A newer coordinator may send events that this build does not know.
  if (sent === null || !isKnown(sent.event)) return { type: 'keepalive' };
  return { type: 'event', id: sent.id, event: eventParser.parseJson(sent.data, 'an event') };
}

function isKnown(type: string): boolean {
  return (LIVE_EVENT_TYPES as readonly string[]).includes(type);
}

/** Restarts, failovers and rate limits are transient; a rejected token is not. */
function isTransient(error: unknown): error is TrustMonitorError {
  return (
    isTrustMonitorError(error, 'api.unreachable') ||
    isTrustMonitorError(error, 'stack.not_running') ||
    isTrustMonitorError(error, 'rate.limited')
  );
}
