/** Reads streaming responses line by line. */
import { TrustMonitorError } from '@trustmonitor/protocol';
import type { ApiLocation } from './locate.ts';
import { asApiError, createApiClient, open, type ApiRequest } from './transport.ts';

/** The server sends keepalives more often. */
const SILENCE_LIMIT_MS = 60_000;
/** A line is one event or result, a few kilobytes at most. */
const LINE_LIMIT_CHARACTERS = 1024 * 1024;

/** Throws the API's error, or `api.unreachable` if the stream breaks. Ends when aborted. */
export async function* streamLines(
  location: ApiLocation,
  what: ApiRequest,
): AsyncGenerator<string> {
  try {
    yield* linesOf(await open(location, what, createApiClient({ bodyTimeout: SILENCE_LIMIT_MS })));
  } catch (error) {
    if (what.signal?.aborted !== true) throw asApiError(location.url, error);
  }
}

async function* linesOf(body: AsyncIterable<Uint8Array>): AsyncGenerator<string> {
  const decoder = new TextDecoder();
  let rest = '';
  for await (const chunk of body) {
    rest += decoder.decode(chunk, { stream: true });
    const lines = rest.split('\n');
    rest = lines.pop() ?? '';
    yield* lines;
    if (rest.length > LINE_LIMIT_CHARACTERS) {
      throw new TrustMonitorError('message.malformed', 'the API streamed a line that is too long');
    }
  }
  if (rest !== '') yield rest;
}

export interface ServerSentEvent {
  /** Empty if the event has no id. */
  readonly id: string;
  readonly event: string;
  readonly data: string;
}

/** Yields null for keepalives: comments and anything else that is not an event. */
export async function* eventsOf(
  lines: AsyncIterable<string>,
): AsyncGenerator<ServerSentEvent | null> {
  let fields = new Map<string, string>();
  for await (const line of lines) {
    if (line !== '') {
      const [, name = '', value = ''] = /^([^:]*):? ?(.*?)\r?$/.exec(line) ?? [];
      if (name === '') yield null;
      else fields.set(name, value);
      continue;
    }
    const data = fields.get('data');
    yield data === undefined
      ? null
      : { id: fields.get('id') ?? '', event: fields.get('event') ?? 'message', data };
    fields = new Map();
  }
}
