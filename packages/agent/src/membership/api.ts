/** An agent's requests to the coordinator's API. */
import { OutboundClient, type ClientOptions } from '@trustmonitor/outbound';
import {
  ERROR_CATALOGUE,
  GATEWAY,
  TrustMonitorError,
  certificateProblem,
  problemParser,
  WARNING_HEADER,
  markUnsafe,
  type ErrorCode,
  type Parser,
} from '@trustmonitor/protocol';
import { messageOf } from '../errors.ts';

const POST_TIMEOUT_MS = 15_000;
/** For connecting, and for a public file: a join that cannot work says so within ten seconds. */
const QUICK_TIMEOUT_MS = 6_000;
const MAX_RESPONSE_BYTES = 262_144;
/** For all versions of a key ring. */
const LARGE = { maxBytes: 64 * 2 ** 20, timeoutMs: 60_000 };

type Options = ClientOptions &
  Partial<typeof LARGE> & { readonly onWarning?: ((warning: string) => void) | undefined };

/** A coordinator of 0.11.0 refuses a join without the second. */
const HEADERS = { 'content-type': 'application/json', [GATEWAY.abilityHeader]: '1' };

/** `apiUrl` may have a sub-path. */
export const urlAt = (apiUrl: string, path: string): URL =>
  new URL(apiUrl.replace(/\/+$/, '') + path);

/** `ca`: trusted authorities as PEM, if not the defaults. Throws the API's error, or `api.unreachable`. */
export async function post<T>(
  url: URL,
  body: unknown,
  parser: Parser<T>,
  ca?: string,
  onWarning?: Options['onWarning'],
): Promise<T> {
  return parser.parseJson(await fetchText(url, { ca, onWarning }, JSON.stringify(body)), url.href);
}

export async function getLarge<T>(url: URL, parser: Parser<T>, ca?: string): Promise<T> {
  return parser.parseJson(await fetchText(url, { ca, ...LARGE }, null), url.href);
}

/** Accepts any certificate: only for a public file whose digest the caller checks. */
export function getUnverified(url: URL): Promise<string> {
  return fetchText(url, { insecure: true }, null);
}

/** Follows no redirect: a token must not be carried elsewhere. */
async function fetchText(url: URL, options: Options, body: string | null): Promise<string> {
  const { status, text } = await send(url, options, body);
  if (status < 200 || status > 299) throw refusalOf(url, status, text);
  return text;
}

async function send(
  url: URL,
  { maxBytes = MAX_RESPONSE_BYTES, timeoutMs = QUICK_TIMEOUT_MS, onWarning, ...options }: Options,
  body: string | null,
) {
  const client = new OutboundClient({ ...options, connectTimeoutMs: QUICK_TIMEOUT_MS });
  try {
    const response = await client.request(url, {
      ...(body !== null && { method: 'POST', headers: HEADERS }),
      body,
      signal: AbortSignal.timeout(body === null ? timeoutMs : POST_TIMEOUT_MS),
    });
    const bytes = await response.bytes(maxBytes);
    if (bytes === null) throw new Error(`the response exceeds ${maxBytes} bytes`);
    const warning = response.headers[WARNING_HEADER];
    if (typeof warning === 'string') onWarning?.(markUnsafe(warning));
    return { status: response.status, text: bytes.toString() };
  } catch (cause) {
    const problem = certificateProblem(cause);
    const what =
      problem === null ? `does not answer: ${messageOf(cause)}` : `cannot be trusted: ${problem}`;
    throw new TrustMonitorError('api.unreachable', `${url.origin} ${what}`, {
      where: url.origin,
      hint: 'Is the coordinator running, and reachable from this machine? Check --url and HTTPS_PROXY.',
      cause,
    });
  } finally {
    await client.close();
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
