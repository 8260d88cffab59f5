/** An agent's requests to the coordinator's API, while it cannot use the broker. */
import { request as http, type IncomingMessage } from 'node:http';
import { request as https, type RequestOptions } from 'node:https';
import {
  ERROR_CATALOGUE,
  TrustMonitorError,
  certificateProblem,
  problemParser,
  type ErrorCode,
  type Parser,
} from '@trustmonitor/protocol';
import { readBody } from '../http.ts';

const TIMEOUT_MS = 15_000;
const MAX_RESPONSE_BYTES = 262_144;

/** `ca`: trusted authorities as PEM, if not the defaults. Throws the API's error, or `api.unreachable`. */
export async function post<T>(url: URL, body: unknown, parser: Parser<T>, ca?: string): Promise<T> {
  const options = { method: 'POST', headers: { 'content-type': 'application/json' }, ca };
  return parser.parseJson(await fetchText(url, options, JSON.stringify(body)), url.href);
}

/** Accepts any certificate: only for a public file whose digest the caller checks. */
export function getUnverified(url: URL): Promise<string> {
  return fetchText(url, { rejectUnauthorized: false }, '');
}

/** Follows no redirect: a token must not be carried elsewhere. */
async function fetchText(url: URL, options: RequestOptions, body: string): Promise<string> {
  const { status, text } = await send(url, options, body);
  if (status < 200 || status > 299) throw refusalOf(url, status, text);
  return text;
}

async function send(url: URL, options: RequestOptions, body: string) {
  try {
    const request = url.protocol === 'https:' ? https : http;
    const signal = AbortSignal.timeout(TIMEOUT_MS);
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      request(url, { ...options, signal }, resolve)
        .on('error', reject)
        .end(body);
    });
    const bytes = await readBody(response, MAX_RESPONSE_BYTES);
    if (bytes === null) throw new Error(`the response exceeds ${MAX_RESPONSE_BYTES} bytes`);
    return { status: response.statusCode ?? 0, text: bytes.toString() };
  } catch (cause) {
    const problem = certificateProblem(cause);
    const what = problem === null ? 'does not answer' : `cannot be trusted: ${problem}`;
    throw new TrustMonitorError('api.unreachable', `${url.origin} ${what}`, {
      where: url.origin,
      hint: 'Is the coordinator running, and reachable from this machine? Check --url.',
      cause,
    });
  }
}

function refusalOf(url: URL, status: number, text: string): TrustMonitorError {
  try {
    const { code, detail, hint } = problemParser.parseJson(text);
    if (isKnown(code)) return new TrustMonitorError(code, detail, { hint });
  } catch {
    // Not a problem document: a proxy's error page, for example.
  }
  return new TrustMonitorError('api.unreachable', `${url.origin} answers with HTTP ${status}`, {
    where: url.href,
    hint: 'Is this the address of the coordinator’s API?',
  });
}

function isKnown(code: string): code is ErrorCode {
  return Object.hasOwn(ERROR_CATALOGUE, code);
}
