/** `GET /v1/events` as an async iterator that reconnects until it is aborted. */
import { EventSourceParserStream } from 'eventsource-parser/stream';
import type { paths } from './openapi.ts';
import { pause } from './pause.ts';

type Listen = paths['/v1/events']['get'];
export type LiveEvent = Listen['responses'][200]['content']['text/event-stream'];

/** `stream.reset` means that missed events have expired: reload your data. */
export type StreamedEvent = (LiveEvent | { readonly type: 'stream.reset' }) & {
  /** Pass it as `after` to resume, even in another process. */
  readonly id: string;
};

export interface EventOptions {
  readonly type?: readonly LiveEvent['type'][];
  readonly monitor?: string;
  /** The id of the last event that was seen. */
  readonly after?: string;
  readonly signal?: AbortSignal;
  /** How long to wait before the next connection. */
  readonly retryMs?: number;
}

export interface Connection<Fetch = typeof fetch> {
  readonly baseUrl: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly fetch: Fetch;
}

/** The token lacks access to events, or has lost it. */
export class StreamRefused extends Error {
  override readonly name = 'StreamRefused';
}

export async function* streamEvents(
  connection: Connection,
  options: EventOptions = {},
): AsyncGenerator<StreamedEvent> {
  const { signal, retryMs = 2_000 } = options;
  let { after } = options;
  let wasOpen = false;
  const isOver = (): boolean => signal?.aborted === true;
  while (!isOver()) {
    try {
      const { body, start } = await open(connection, options, after);
      after = start;
      wasOpen = true;
      for await (const event of eventsIn(body, start)) {
        after = event.id;
        yield event;
      }
    } catch (error) {
      if (isOver()) return;
      // A failed first connection is reported at once; later failures are retried.
      if (!wasOpen || error instanceof StreamRefused) throw error;
    }
    await pause(retryMs, signal);
  }
}

async function open(
  { baseUrl, headers, fetch }: Connection,
  { type = [], monitor, signal }: EventOptions,
  after: string | undefined,
): Promise<{ body: ReadableStream<Uint8Array>; start: string }> {
  const query = new URLSearchParams(type.map((one): [string, string] => ['type', one]));
  if (monitor !== undefined) query.set('monitor', monitor);
  const response = await fetch(`${baseUrl}/v1/events?${query.toString()}`, {
    headers: { ...headers, ...(after === undefined ? {} : { 'last-event-id': after }) },
    signal: signal ?? null,
  });
  if (response.ok && response.body !== null) {
    return { body: response.body, start: response.headers.get('last-event-id') ?? after ?? '' };
  }
  const problem = await response.text();
  const isFinal = response.status < 500 && response.status !== 429;
  const words = `GET /v1/events: HTTP ${response.status} ${problem}`;
  throw isFinal ? new StreamRefused(words) : new Error(words);
}

async function* eventsIn(
  body: NonNullable<Response['body']>,
  start: string,
): AsyncGenerator<StreamedEvent> {
  const messages = body
    .pipeThrough(new TextDecoderStream())
    .pipeThrough(new EventSourceParserStream());
  for await (const { id = start, event, data } of messages) {
    if (event === 'stream.ended') {
      throw new StreamRefused((JSON.parse(data) as { reason: string }).reason);
    }
    if (event === 'stream.reset') yield { type: event, id };
    else yield { ...(JSON.parse(data) as LiveEvent), id };
  }
}
