/** Follows redirects and answers digest challenges. */
import {
  allowsStatus,
  decodeCheck,
  DEFAULT_MAX_REDIRECTS,
  type HttpCheck,
} from '@trustmonitor/protocol';
import { ProbeFailure } from '../failure.ts';
import type { Run } from '../run.ts';
import { percentDecoded } from '../charset.ts';
import { Cookies } from './cookies.ts';
import { describeOwnServer, findDestination, type OwnServer } from './destination.ts';
import { answerDigest, challengesIn } from './digest.ts';
import { uncachedUrl } from './past-caches.ts';
import type { ResponseHead } from './response-head.ts';
import { basicAuthorization, firstRequest, headersFor, type Hop } from './request.ts';
import { reveal } from '../reveal.ts';

const REDIRECTS: ReadonlySet<number> = new Set([301, 302, 303, 307, 308]);
/** Dropped along with the body (Fetch, "request-body-header name"). */
const BODY_HEADERS = ['content-encoding', 'content-language', 'content-location', 'content-type'];

export class Redirects {
  private readonly run: Run;
  private readonly check: HttpCheck;
  private readonly cookies: Cookies;
  /** Whether the cookie jar outlives this request. */
  private readonly keepsCookies: boolean;
  private readonly own: OwnServer;
  private hop: Hop;
  /** Challenges answered for this URL. A further one means that the password is wrong. */
  private answered = 0;

  /** `cookies`: a jar shared with other requests. */
  constructor(run: Run, check: HttpCheck, cookies?: Cookies) {
    this.run = run;
    this.check = check;
    this.cookies = cookies ?? new Cookies();
    this.keepsCookies = cookies !== undefined;
    const { method, url, headers, body } = firstRequest(run, check);
    this.own = describeOwnServer(url, headers.get('host') ?? url.host, check.http.tls.serverName);
    const destination = findDestination(this.own, url);
    this.hop = this.withCookies({ method, url, headers, body, isTrusted: true, destination });
  }

  get request(): Hop {
    return this.hop;
  }

  /** Prepares the follow-up request to this response. False if there is none. */
  follow(head: ResponseHead): boolean {
    const next = this.redirected(head) ?? this.authorized(head);
    if (next !== null || this.keepsCookies) this.takeCookies(head);
    if (next === null) return false;
    this.hop = this.withCookies(next);
    return true;
  }

  /** The monitor's server has two names if `Host` is set, and its cookies are for both. */
  private takeCookies(head: ResponseHead): void {
    const { url, destination } = this.hop;
    const { site } = this.own;
    this.cookies.take(head, destination.url);
    if (!destination.isOwn || site === null) return;
    const named = new URL(url);
    named.hostname = site.hostname;
    this.cookies.take(head, named);
  }

  private withCookies(hop: Hop): Hop {
    const cookie = this.cookies.headerFor(hop.url, hop.headers.get('cookie') ?? null);
    return cookie === null
      ? hop
      : { ...hop, headers: new Map([...hop.headers, ['cookie', cookie]]) };
  }

  /** Changes the method as browsers do (Fetch, "HTTP-redirect fetch"). */
  private redirected(head: ResponseHead): Hop | null {
    const { run, check, hop } = this;
    const location = head.headers.get('location') ?? '';
    // Browsers also ignore an empty location.
    if (!check.http.followRedirects || !REDIRECTS.has(head.status) || location === '') return null;
    this.countRedirect();
    this.noteExpected(head.status);
    const url = locationOf(location, hop.url);
    const destination = findDestination(this.own, url);
    const isTrusted = hop.isTrusted && keepsHost(hop.destination.url, destination.url);
    if (hop.isTrusted && !isTrusted) this.noteDropped(url);
    const isToGet =
      (head.status === 303 && hop.method !== 'HEAD') ||
      ((head.status === 301 || head.status === 302) && hop.method === 'POST');
    const body = isToGet ? null : hop.body;
    if (!isTrusted && body !== null && typeof check.http.body !== 'string') {
      throw new ProbeFailure(
        'blocked_target',
        `a redirect to ${url.origin} would take the secret body to another host`,
      );
    }
    const headers = headersFor(run, check, url, isTrusted);
    // A custom `host` header applies only to the monitor's own host.
    if (url.hostname !== this.own.url.hostname) headers.set('host', url.host);
    if (isToGet) for (const name of BODY_HEADERS) headers.delete(name);
    if (url.username !== '') headers.set('authorization', credentialsIn(run, url));
    run.seen.redirects.push(publicUrl(url));
    this.answered = 0;
    // A server that redirects to the same page wants the parameter gone.
    const bypasses =
      isTrusted &&
      decodeCheck(check).http.cache === 'bypass' &&
      publicUrl(url) !== publicUrl(hop.url);
    const method = isToGet ? 'GET' : hop.method;
    const sent = bypasses ? uncachedUrl(url) : url;
    return { method, url: sent, headers, body, isTrusted, destination };
  }

  private countRedirect(): void {
    const maxRedirects = decodeCheck(this.check).http.maxRedirects ?? DEFAULT_MAX_REDIRECTS;
    if (this.run.seen.redirects.length < maxRedirects) return;
    throw new ProbeFailure(
      'too_many_redirects',
      `more than ${maxRedirects} redirects; browsers follow ${DEFAULT_MAX_REDIRECTS}`,
    );
  }

  /** The same request again, with an answer to the server's challenge. */
  private authorized(head: ResponseHead): Hop | null {
    const { run, hop } = this;
    const { auth } = this.check.http;
    if (head.status !== 401 || auth?.scheme !== 'digest' || !hop.isTrusted) return null;
    const challenges = challengesIn(head.headers.get('www-authenticate'));
    const isStale = challenges.some(({ parameters }) => parameters.get('stale') === 'true');
    if (this.answered >= (isStale ? 2 : 1)) return null;
    const credentials = { username: auth.username, password: reveal(auth.password, run.secrets) };
    const authorization = answerDigest(challenges, hop, credentials);
    if (authorization === null) {
      const schemes = challenges.map(({ scheme }) => scheme).join(', ');
      run.remark = `the server asks for ${schemes === '' ? 'no password' : schemes}, not for digest`;
      return null;
    }
    run.sensitive.push(authorization);
    this.answered += 1;
    return { ...hop, headers: new Map([...hop.headers, ['authorization', authorization]]) };
  }

  /** An assertion that takes this status, but not 200, is meant for the redirect itself. */
  private noteExpected(status: number): void {
    const isExpected = this.check.assertions.some(
      (one) => one.subject === 'status' && allowsStatus(one, status) && !allowsStatus(one, 200),
    );
    if (!isExpected) return;
    this.run.remark ??= `the ${status} was followed: to judge it, write \`followRedirects: false\` under \`http\``;
  }

  private noteDropped(url: URL): void {
    const { auth, headers } = this.check.http;
    const hasCredentials =
      auth !== null || Object.values(headers).some((value) => typeof value !== 'string');
    if (!hasCredentials) return;
    this.run.remark =
      `the credentials were not sent to ${url.origin}, where a redirect led: they are for ` +
      this.hop.url.origin;
  }
}

/** The same origin, or an upgrade to TLS on the same host: no new party sees the request. */
function keepsHost(from: URL, to: URL): boolean {
  const isSecured = from.protocol === 'http:' && to.protocol === 'https:';
  return from.origin === to.origin || (isSecured && from.hostname === to.hostname);
}

function locationOf(location: string, base: URL): URL {
  // Preserve the raw bytes, which are usually UTF-8.
  const escaped = location.replace(
    /[\x80-\xff]/g,
    (byte) => `%${byte.charCodeAt(0).toString(16).toUpperCase()}`,
  );
  const url = URL.canParse(escaped, base.href) ? new URL(escaped, base) : null;
  if (url === null || (url.protocol !== 'http:' && url.protocol !== 'https:')) {
    const shown = Buffer.from(location.slice(0, 200), 'latin1').toString('utf8');
    throw new ProbeFailure('protocol_error', `redirects to ${JSON.stringify(shown)}`);
  }
  return url;
}

function credentialsIn(run: Run, { username, password }: URL): string {
  return basicAuthorization(run, percentDecoded(username), percentDecoded(password));
}

/** Drops the query and fragment, which often hold tokens. */
function publicUrl(url: URL): string {
  return (url.origin + url.pathname).slice(0, 2_048);
}
