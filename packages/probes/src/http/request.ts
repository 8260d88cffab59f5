/** Builds the requests of an HTTP check, with browser-like and configured headers. */
import {
  decodeAssertion,
  decodeCheck,
  type Assertion,
  type HttpCheck,
} from '@trustmonitor/protocol';
import type { Run } from '../run.ts';
import { ACCEPTED_CODINGS } from './codings.ts';
import type { Destination } from './destination.ts';
import type { WireRequest } from './exchange.ts';
import { NO_CACHE, uncachedUrl } from './past-caches.ts';
import { reveal, revealHeaders } from '../reveal.ts';

const USER_AGENT = 'TrustMonitor/0.1';
const PAGE = 'text/html,application/xhtml+xml,application/xml;q=0.9,*/*;q=0.8';

/** One request in a redirect chain. */
export interface Hop extends WireRequest {
  /** Whether it is still on the original host, and so may carry credentials. */
  readonly isTrusted: boolean;
  readonly destination: Destination;
}

export function firstRequest(run: Run, check: HttpCheck): WireRequest {
  const { method, body } = check.http;
  const url = urlOf(run, check);
  return {
    method,
    url,
    headers: headersFor(run, check, url, true),
    body: body === null ? null : reveal(body, run.secrets),
  };
}

/** Includes the secret parameters. */
function urlOf(run: Run, check: HttpCheck): URL {
  const url = new URL(check.url);
  const added = Object.entries(check.http.query ?? {}).map(([name, ref]) => {
    const value = encodeURIComponent(reveal(ref, run.secrets));
    return `${encodeURIComponent(name)}=${value}`;
  });
  if (added.length > 0) url.search = [url.search.slice(1), ...added].filter(Boolean).join('&');
  return decodeCheck(check).http.cache === 'bypass' ? uncachedUrl(url) : url;
}

/** Configured headers override the defaults. Credentials are included only if `isTrusted`. */
export function headersFor(
  run: Run,
  check: HttpCheck,
  url: URL,
  isTrusted: boolean,
): Map<string, string> {
  const { auth, headers: own, traceparent } = check.http;
  const headers = new Map<string, string>()
    .set('host', url.host)
    .set('user-agent', run.context.userAgent ?? USER_AGENT)
    .set('accept', acceptFor(check))
    .set('accept-encoding', codingsFor(check.assertions, url));
  if (decodeCheck(check).http.cache === 'bypass')
    for (const [name, value] of NO_CACHE) headers.set(name, value);
  if (traceparent && run.context.traceparent !== undefined) {
    headers.set('traceparent', run.context.traceparent);
  }
  for (const [name, value] of revealHeaders(own, run.secrets, !isTrusted)) {
    if (!FRAMING.includes(name)) headers.set(name, value);
  }
  if (isTrusted && auth !== null && auth.scheme !== 'digest') {
    headers.set('authorization', authorization(run, auth));
  }
  return headers;
}

/** A monitor cannot override message framing. */
const FRAMING = ['content-length', 'transfer-encoding', 'trailer'];

type PlainAuth = Exclude<NonNullable<HttpCheck['http']['auth']>, { scheme: 'digest' }>;

function authorization(run: Run, auth: PlainAuth): string {
  if (auth.scheme === 'oauth2') return `Bearer ${run.accessToken}`;
  if (auth.scheme === 'bearer') return `Bearer ${reveal(auth.token, run.secrets)}`;
  return basicAuthorization(run, auth.username, reveal(auth.password, run.secrets));
}

export function basicAuthorization(run: Run, username: string, password: string): string {
  const encoded = Buffer.from(`${username}:${password}`, 'utf8').toString('base64');
  run.sensitive.push(encoded);
  return `Basic ${encoded}`;
}

/** Browsers prefer HTML for pages, and accept anything for requests from scripts. */
function acceptFor({ http: { method }, assertions }: HttpCheck): string {
  const isPage = (method === 'GET' || method === 'HEAD') && !assertions.some(isAboutData);
  return isPage ? PAGE : '*/*';
}

function isAboutData(signed: Assertion): boolean {
  const assertion = decodeAssertion(signed);
  switch (assertion.subject) {
    case 'json':
    case 'jsonSchema':
    case 'sha256':
    case 'size':
      return true;
    case 'body':
    case 'header':
      // One URL may serve HTML to browsers and JSON to scripts.
      return (
        'value' in assertion && (/json|^\s*[{[]|":/i.test(assertion.value) || assertion.op === '==')
      );
    default:
      return false;
  }
}

/** Compression changes these headers, so it is disabled when they are asserted on. */
const ENCODING_DEPENDENT: ReadonlySet<string> = new Set([
  'content-length',
  'etag',
  'accept-ranges',
]);

/** Browsers offer the newer codings over TLS only, as proxies in between may not know them. */
function codingsFor(assertions: readonly Assertion[], { protocol }: URL): string {
  if (
    assertions.map(decodeAssertion).some((one) => 'name' in one && ENCODING_DEPENDENT.has(one.name))
  ) {
    return 'identity';
  }
  return protocol === 'https:' ? ALL_CODINGS : 'gzip, deflate';
}

const ALL_CODINGS = ACCEPTED_CODINGS.join(', ');
