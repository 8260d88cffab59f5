/** Response headers in the OpenAPI document. */
import type { Operation } from './operation.ts';
import { IGNORED_HEADER } from '../ignored.ts';

const text = (description: string) => ({ description, schema: { type: 'string' } });
const count = (description: string) => ({ description, schema: { type: 'integer', minimum: 0 } });

export const HEADERS = {
  ETag: text('The version that was read: send it back as If-Match.'),
  Location: text('The path of the created resource.'),
  'Last-Event-ID': text('Where the stream starts: resume with it if no event has come yet.'),
  'Idempotency-Replayed': text('`true`: the response to an earlier request with the same key.'),
  'X-TrustMonitor-Gaps': text(
    'The paging problems that the write has caused, and what it has taken away, percent-encoded beyond ASCII.',
  ),
  [IGNORED_HEADER]: text('The parameters of the request that the operation does not know.'),
  'RateLimit-Limit': count('Requests that are allowed in the current window.'),
  'RateLimit-Remaining': count('Requests remaining in the current window.'),
  'RateLimit-Reset': count('Seconds until the next window.'),
  'Retry-After': count('Seconds to wait before the next request; with 429 or 503.'),
} as const;

type Header = keyof typeof HEADERS;

const ALWAYS: readonly Header[] = ['RateLimit-Limit', 'RateLimit-Remaining', 'RateLimit-Reset'];

export interface ResponseSite {
  readonly path: string;
  readonly method: string;
  readonly status: string;
  readonly paths: Readonly<Record<string, Readonly<Record<string, Operation>>>>;
}

/** The headers of one response; pass null for an error. */
export function headersOf(site: ResponseSite | null): Record<string, { $ref: string }> {
  const names = site === null ? [...ALWAYS, 'Retry-After' as const] : namesOf(site);
  return Object.fromEntries(
    names.map((name) => [name, { $ref: `#/components/headers/${name}` }] as const),
  );
}

function namesOf({ path, method, status, paths }: ResponseSite): Header[] {
  // An item created in a collection can be read below its path.
  const items = Object.keys(paths).find(
    (other) => other.startsWith(`${path}/{`) && other.indexOf('/', path.length + 1) < 0,
  );
  const guarded = Object.values(paths[status === '201' ? (items ?? path) : path] ?? {});
  const hasTag = guarded.some(({ parameters = [] }) =>
    parameters.some(({ name }) => name.toLowerCase() === 'if-match'),
  );
  return [
    ...(hasTag && status !== '204' ? (['ETag'] as const) : []),
    ...(status === '201' && items !== undefined ? (['Location'] as const) : []),
    ...(path === '/v1/events' ? (['Last-Event-ID'] as const) : []),
    ...(method === 'post' ? (['Idempotency-Replayed'] as const) : []),
    ...(method === 'get' ? [] : (['X-TrustMonitor-Gaps'] as const)),
    ...(path.startsWith('/v1/') ? ([IGNORED_HEADER] as const) : []),
    ...ALWAYS,
  ];
}
