/** The typed API client. `openapi.ts` is generated from the OpenAPI document. */
import createFetchClient, { type Client as FetchClient } from 'openapi-fetch';
import { streamEvents, type EventOptions, type StreamedEvent } from './events.ts';
import { listEntries } from './list.ts';
import type { components, paths } from './openapi.ts';
import { FETCH_RETRIES, followRetryAfter } from './retry-after.ts';
import type { Address, Entry, ListPath, QueryOf } from './routes.ts';

export { StreamRefused, type EventOptions, type LiveEvent, type StreamedEvent } from './events.ts';
export { ListRefused } from './list.ts';
export type { components, operations, paths, webhooks } from './openapi.ts';
export { FETCH_RETRIES, followRetryAfter } from './retry-after.ts';
export { route } from './routes.ts';
export type {
  Address,
  Answer,
  Entry,
  ListPath,
  Method,
  Path,
  PathWith,
  QueryOf,
  RequestBody,
  Route,
} from './routes.ts';

/** Request and response types by name: `Schemas['MonitorResource']`. */
export type Schemas = components['schemas'];

export interface ClientOptions {
  /** `https://status.example` */
  readonly url: string;
  /** `tm_...`; without a token, only public routes work. */
  readonly token?: string | undefined;
  readonly fetch?: typeof fetch;
}

export interface Client extends FetchClient<paths> {
  /**
   * Streams live events until `signal` aborts. After a lost connection it reconnects and replays
   * missed events. Throws `StreamRefused` if the token lacks or loses access.
   */
  readonly events: (options?: EventOptions) => AsyncGenerator<StreamedEvent>;
  /** Every entry of a list. It reads the next page when that is needed, and throws `ListRefused`. */
  readonly list: <P extends ListPath>(
    address: Address<P>,
    query?: QueryOf<P>,
  ) => AsyncGenerator<Entry<P>>;
}

/**
 * Each call resolves to `data`, or to `error` with the API's problem details (RFC 9457). While the server is busy, a
 * call follows its `Retry-After` for up to two minutes.
 */
export function createClient({ url, token, fetch = globalThis.fetch }: ClientOptions): Client {
  const baseUrl = url.replace(/\/+$/, '');
  const headers = token === undefined ? {} : { authorization: `Bearer ${token}` };
  const send = (request: Request): Promise<Response> =>
    followRetryAfter(() => fetch(request.clone()), { ...FETCH_RETRIES, signal: request.signal });
  const client = createFetchClient<paths>({ baseUrl, headers, fetch: send });
  return {
    ...client,
    events: (options) => streamEvents({ baseUrl, headers, fetch }, options),
    list: (address, query) => listEntries({ baseUrl, headers, fetch: send }, address, query),
  };
}

/** The notifications in the body of a webhook's request: one, or those of a group. */
export function readWebhook(body: string): Schemas['WebhookNotification'][] {
  const message = JSON.parse(body) as Schemas['WebhookMessage'];
  return message.type === 'alerts.grouped' ? message.alerts : [message];
}
