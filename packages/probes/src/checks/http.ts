/** `http`: a request, its redirects, and the response. */
import { isIdempotent, MAX_SHAPED_BYTES, type HttpCheck } from '@trustmonitor/protocol';
import { judgesContent, needsContent } from '../assertions/evaluate-all.ts';
import { attempt } from '../attempt.ts';
import { AccessToken } from '../access-token.ts';
import type { Cookies } from '../http/cookies.ts';
import { codingsOf } from '../http/codings.ts';
import { ContentCollector } from '../http/content.ts';
import { KeepAlive } from '../http/keep-alive.ts';
import type { ResponseHead } from '../http/response-head.ts';
import { plainUrl } from '../http/past-caches.ts';
import { recordContent, recordHead, recordShape } from '../http/record.ts';
import { Redirects } from '../http/redirects.ts';
import type { Hop } from '../http/request.ts';
import { isJsonType } from '../http/response-shape.ts';
import { isMedia, isStream, listAwaitedTexts } from '../http/streams.ts';
import { challengeIn, namesStatus } from '../http/turned-away.ts';
import { chooseVersion, sendByVersion, type SendHop } from '../http/versions.ts';
import type { Probe, ProbeContext } from '../probe.ts';
import type { Run } from '../run.ts';
import { valuesNeedContent } from '../values/read-values.ts';

export const probeHttp: Probe<HttpCheck> = (check, context) =>
  attempt(check, context, (run) => request(run, check));

/** Makes the request and follows its redirects. Returns the URL of the final response. */
export function request(run: Run, check: HttpCheck, cookies?: Cookies): Promise<URL> {
  const { auth } = check.http;
  if (auth?.scheme !== 'oauth2') return follow(run, check, cookies);
  return requestWith(new AccessToken(run, check, auth.oauth2, follow), run, check, cookies);
}

async function requestWith(
  token: AccessToken,
  run: Run,
  check: HttpCheck,
  cookies?: Cookies,
): Promise<URL> {
  if (token.reuse()) {
    const redirects = new Redirects(run, check, cookies);
    const { method } = redirects.request;
    const url = await sendHops(run, check, redirects);
    // A kept token may have been revoked, and its holders then get a new one too.
    // Gateways such as Amazon's refuse it with 403.
    const { status } = run.answer;
    const isRefused = status === 401 || (status === 403 && !namesStatus(check.assertions, 403));
    if (!isRefused) return url;
    // The target may have taken an order, and refused only the page that it then led to.
    const isRepeatable = check.http.idempotent === true || isIdempotent(method);
    if (!isRepeatable && redirects.request.method !== method) {
      token.forget();
      return url;
    }
    run.forgetResponse();
  }
  await token.renew();
  return follow(run, check, cookies);
}

function follow(run: Run, check: HttpCheck, cookies?: Cookies): Promise<URL> {
  return sendHops(run, check, new Redirects(run, check, cookies));
}

async function sendHops(run: Run, check: HttpCheck, redirects: Redirects): Promise<URL> {
  const version = chooseVersion(check);
  const keepAlive = new KeepAlive(run, redirects, version);
  const send: SendHop = (instead) =>
    sendHop(run, check, redirects, instead ? new KeepAlive(run, redirects, instead) : keepAlive);
  while (await sendByVersion(run, check, version, redirects.request, send));
  run.finalUrl = plainUrl(redirects.request.url);
  const [failure] = run.browserFailures;
  if (failure !== undefined && isWebPage(redirects.request, run.answer)) throw failure;
  return run.finalUrl;
}

/** Browsers also show a response that names no type. */
function isWebPage({ headers: sent }: Hop, { status, headers }: Run['answer']): boolean {
  const type = headers.get('content-type');
  if (type !== undefined) return /^(?:text\/html|application\/xhtml\+xml)\b/i.test(type);
  return status === 200 && sent.get('accept')?.includes('text/html') === true;
}

/** Sends one request and records the response. True if another must follow. */
async function sendHop(
  run: Run,
  check: HttpCheck,
  redirects: Redirects,
  keepAlive: KeepAlive,
): Promise<boolean> {
  let isLast = true;
  const { content } = await keepAlive.send(check, (head) => {
    recordHead(run, check.assertions, head);
    const challenge = challengeIn(head, run.context);
    if (challenge !== null) throw challenge;
    isLast = !redirects.follow(head);
    if (!isLast) return null;
    recordShape(run, head);
    if (head.status === 403) noteLateCertificate(run, check);
    if (head.status === 421) noteServerName(run, redirects.request);
    return collectorFor(run, check, head);
  });
  if (content !== null) await recordContent(run, content, check.http.captureBody);
  return !isLast;
}

/** Node.js cannot offer authentication after the handshake (RFC 8446 section 4.6.2). */
function noteLateCertificate(run: Run, { http }: HttpCheck): void {
  if (http.tls.client === null || run.answer.tlsVersion !== 'TLSv1.3') return;
  run.remark ??=
    "if only this path asks for the client certificate, write `maxVersion: '1.2'` under `tls`";
}

/** A server may refuse a request for another host than the handshake named (RFC 9110 section 15.5.20). */
function noteServerName(run: Run, { headers, destination }: Hop): void {
  const site = URL.parse(`https://${headers.get('host') ?? ''}`)?.hostname;
  if (site === undefined || run.answer.tlsVersion === null || destination.serverName === site)
    return;
  run.remark ??= `the handshake did not name the host of the \`Host\` header: write \`serverName: ${site}\` under \`tls\``;
}

/** Null for a stream of events, unless an assertion needs its content. */
export function collectorFor(
  run: Run,
  check: HttpCheck,
  head: ResponseHead,
): ContentCollector | null {
  const isJudged = judgesContent(check.assertions);
  const isEndless = isStream(head);
  if (!isJudged && isEndless && !isMedia(head)) return null;
  const lines = isJudged && isEndless ? [...check.assertions, ...(run.context.warn ?? [])] : [];
  return new ContentCollector({
    maxBytes: check.http.maxBodyBytes,
    keepBytes: bytesToKeep(check, head, run.context),
    isJudged,
    codings: codingsOf(head),
    url: check.url,
    warn: run.warn,
    onBrowserFailure: (failure) => run.browserFailures.push(failure),
    ...(isEndless && { stream: { awaited: listAwaitedTexts(lines) } }),
  });
}

/** The whole body for assertions and excerpts; a limited amount of other JSON and of error pages. */
function bytesToKeep(
  { assertions, http }: HttpCheck,
  { headers, status }: ResponseHead,
  context: ProbeContext,
): number {
  const { investigate, warn = [] } = context;
  const isRead = needsContent(assertions) || needsContent(warn) || valuesNeedContent(context);
  if (isRead || http.captureBody === 'excerpt') return http.maxBodyBytes;
  if (http.captureBody === 'none') return 0;
  const mayHaveClues = investigate === true && status >= 400;
  return mayHaveClues || isJsonType(headers.get('content-type') ?? '') ? MAX_SHAPED_BYTES : 0;
}
