/** Which version of HTTP carries a request, and what follows if HTTP/2 fails. */
import {
  decodeAssertion,
  isIdempotent,
  type HttpCheck,
  type HttpVersion,
} from '@trustmonitor/protocol';
import { ProbeFailure, toProbeFailure } from '../failure.ts';
import { acceptsOldVersions } from '../net/tls-profile.ts';
import type { Run } from '../run.ts';
import { noHttp2, speaksPlainHttp2 } from './connection.ts';
import { Http1Required, Http2Failure } from './http2/failure.ts';
import { CONNECTION_HEADERS } from './http2/fields.ts';
import type { Hop } from './request.ts';

/** Sends the chain's current request. True if another must follow. Without a version, it may use a kept connection. */
export type SendHop = (instead?: HttpVersion) => Promise<boolean>;

const SETTING = 'To check over HTTP/1.1, write `version: 1.1` under `http`';

/** By default as browsers do, unless the check depends on something that only HTTP/1 has. */
export function chooseVersion(check: HttpCheck): HttpVersion {
  const { version, onlyHttp1, headers, tls } = check.http;
  if (version !== '1.1' || onlyHttp1 === true) return version;
  const isAsserted = check.assertions
    .map(decodeAssertion)
    .some((one) => 'name' in one && CONNECTION_HEADERS.has(one.name));
  return isAsserted || 'upgrade' in headers || acceptsOldVersions(tls) ? '1.1' : 'auto';
}

export function sendByVersion(
  run: Run,
  check: HttpCheck,
  version: HttpVersion,
  hop: Hop,
  send: SendHop,
): Promise<boolean> {
  if (version === '1.1') return send();
  return (version === '2' ? sendByHttp2 : sendByEither)(run, check, hop, send);
}

async function sendByEither(run: Run, check: HttpCheck, hop: Hop, send: SendHop): Promise<boolean> {
  const { headers } = run.answer;
  try {
    return await send();
  } catch (error) {
    if (!(error instanceof Http2Failure)) throw error;
    const isUnprocessed = error.isUnprocessed && run.answer.headers === headers;
    if (!isUnprocessed && check.http.idempotent !== true && !isIdempotent(hop.method))
      throw new ProbeFailure(error.failureClass, `${error.message}. ${SETTING}`);
    run.markRefused('processingUs');
    // Apache asks for it where a path needs a client certificate, and IIS for Windows authentication.
    if (error instanceof Http1Required) return send('1.1');
    return sendAfterFailure(run, error, send);
  }
}

/** HTTP/2 is blamed only if its failure lasts, and HTTP/1.1 has none. Otherwise the failure stands as it is. */
async function sendAfterFailure(run: Run, failure: Http2Failure, send: SendHop): Promise<boolean> {
  const rewind = run.savepoint();
  try {
    const again = failure.failureClass === 'read_reset' ? await sendAgain(send) : null;
    if (again === null) {
      const hasNext = await send('1.1');
      const detail = `HTTP/1.1 works, but not HTTP/2, which browsers use: ${failure.message}. ${SETTING}`;
      run.browserFailures.push(new ProbeFailure(failure.failureClass, detail));
      return hasNext;
    }
    // Browsers repeat a request that the server has declined, as during a reload.
    if (failure.isUnprocessed) return again;
  } catch (error) {
    if (toProbeFailure(error).attribution !== 'target') throw error;
  }
  rewind();
  throw failure;
}

/** Null if HTTP/2 fails again. */
const sendAgain = (send: SendHop): Promise<boolean | null> =>
  send('auto').catch((error: unknown) => {
    if (error instanceof Http2Failure) return null;
    throw error;
  });

/** A site that speaks HTTP/2 over TLS may redirect to it from a plain port that only knows 1.1. */
async function sendByHttp2(run: Run, check: HttpCheck, hop: Hop, send: SendHop): Promise<boolean> {
  const { status } = run.seen;
  try {
    return await send();
  } catch (error) {
    const isUnanswered = error instanceof Http2Failure && run.seen.status === status;
    const mayRedirect = check.http.followRedirects && ['GET', 'HEAD'].includes(hop.method);
    if (!isUnanswered || !mayRedirect || !speaksPlainHttp2(check.http, hop.url)) throw error;
    run.markRefused('processingUs');
    if (await send('1.1')) return true;
    throw noHttp2();
  }
}
