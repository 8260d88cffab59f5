/** HTTP requests to the API, with time and size limits and coded errors. */
import { followRetryAfter } from '@trustmonitor/client';
import {
  ERROR_CATALOGUE,
  GAPS_HEADER,
  CONFIRM_GAPS,
  ASK_FIRST,
  certificateProblem,
  problemParser,
  TrustMonitorError,
  WARNING_HEADER,
  type ErrorCode,
  type Problem,
} from '@trustmonitor/protocol';
import { unescape } from 'node:querystring';
import { OutboundClient, type ClientOptions, type Reply } from '@trustmonitor/outbound';
import type { ApiLocation } from './locate.ts';

const CONNECT_LIMIT_MS = 5_000;
const RESPONSE_TIMEOUT_MS = 30_000;
/** A write may wait its turn at a busy server, and giving up does not undo it. */
const WRITE_TIMEOUT_MS = 600_000;
const MAX_RESPONSE_BYTES = 128 * 1024 * 1024;

/** Undefined parameters are not sent. */
export type Query = Readonly<Record<string, string | number | readonly string[] | undefined>>;

export interface ApiRequest {
  readonly method: 'GET' | 'HEAD' | 'POST' | 'PUT' | 'PATCH' | 'DELETE';
  /** Relative to the API's root, such as `/v1/monitors`. */
  readonly path: string;
  readonly query?: Query | undefined;
  readonly body?: unknown;
  /** Error statuses to accept: `/readyz` lists its failing checks in a 503. */
  readonly expect?: readonly number[];
  readonly accept?: string;
  /** Names in lower case. They replace the usual ones. */
  readonly headers?: Readonly<Record<string, string>> | undefined;
  readonly lastEventId?: string | undefined;
  readonly signal?: AbortSignal;
  /** Takes what the server says beside a file whose bytes it cannot change. */
  readonly onWarning?: ((warning: string) => void) | undefined;
  /** Takes the gaps in who is notified that a write has opened. */
  readonly onGaps?: ((sentences: string) => void) | undefined;
  /** Makes a write fail with `conflict` unless the resource still has this ETag. */
  readonly ifMatch?: string;
  /** Makes a PUT fail with `conflict` if the resource exists. */
  readonly isNew?: boolean;
  readonly onEtag?: (etag: string) => void;
  /** Makes a write that would open a gap fail with `gap.opened`, and one that takes something away with `review.required`. */
  readonly asksFirst?: boolean;
  /** Says that a person has agreed to the gaps of a write. */
  readonly confirmsGaps?: boolean;
}

/** Returns the response body. */
export type Transport = (what: ApiRequest) => Promise<Uint8Array>;

/** Throws the API's error, or `api.unreachable` if there is no response. */
export function transportTo(location: ApiLocation): Transport {
  const limits = { bodyTimeout: RESPONSE_TIMEOUT_MS, maxResponseSize: MAX_RESPONSE_BYTES };
  const reader = createApiClient(limits);
  const writer = createApiClient({ ...limits, headersTimeout: WRITE_TIMEOUT_MS });
  return async (what) => {
    const isWrite = what.method !== 'GET' && what.method !== 'HEAD';
    if (isWrite) location.onWrite?.(location.url);
    try {
      const body = await open(location, what, isWrite ? writer : reader);
      return await body.bytes();
    } catch (error) {
      if (isWrite && codeOf(error) === 'UND_ERR_HEADERS_TIMEOUT') throw unanswered(location.url);
      throw asApiError(location.url, error);
    }
  };
}

export function createApiClient(limits: ClientOptions['limits']): OutboundClient {
  return new OutboundClient({
    connectTimeoutMs: CONNECT_LIMIT_MS,
    limits: { headersTimeout: RESPONSE_TIMEOUT_MS, ...limits },
  });
}

/** Sends the request, again if the server is busy, and returns the body of a successful response. */
export async function open(
  { url, token }: ApiLocation,
  what: ApiRequest,
  client: OutboundClient,
): Promise<Reply['body']> {
  const { method, path, query = {}, body, expect = [], accept = 'application/json' } = what;
  // Keep the path prefix of a reverse proxy.
  const target = new URL(url.pathname.replace(/\/$/, '') + path, url);
  for (const [name, value] of Object.entries(query)) {
    for (const one of [value ?? []].flat()) target.searchParams.append(name, `${one}`);
  }
  const request = {
    method,
    headers: {
      accept: `${accept}, application/problem+json`,
      // Servers keep the log from lower numbers, and 0.11.0 trims its answers to a client without a name.
      'user-agent': 'trustmonitor-cli/5',
      ...(token === null ? {} : { authorization: `Bearer ${token}` }),
      ...(body === undefined ? {} : { 'content-type': 'application/json' }),
      ...(what.asksFirst === true && { prefer: ASK_FIRST }),
      ...(what.confirmsGaps === true && { prefer: CONFIRM_GAPS }),
      ...(what.ifMatch !== undefined && { 'if-match': what.ifMatch }),
      ...(what.isNew === true && { 'if-none-match': '*' }),
      ...(what.lastEventId === undefined ? {} : { 'last-event-id': what.lastEventId }),
      ...what.headers,
    },
    body: body === undefined ? null : JSON.stringify(body),
    signal: what.signal,
  };
  const response = await followRetryAfter(() => client.request(target, request), {
    retryAfterOf: (reply) => reply.header('retry-after'),
    discard: (reply) => reply.body.text(),
    signal: what.signal,
  });
  const { status, headers } = response;
  const warning = headers[WARNING_HEADER];
  if (typeof warning === 'string') what.onWarning?.(warning);
  const gaps = headers[GAPS_HEADER];
  if (typeof gaps === 'string') what.onGaps?.(unescape(gaps));
  if (typeof headers['etag'] === 'string') what.onEtag?.(headers['etag']);
  if (status < 300 || expect.includes(status)) return response.body;
  throw errorOfResponse(status, await response.body.text(), target.origin + target.pathname);
}

const codeOf = (cause: unknown): string | undefined => (cause as NodeJS.ErrnoException).code;

const unanswered = ({ origin }: URL): TrustMonitorError =>
  new TrustMonitorError(
    'api.unreachable',
    `the API at ${origin} has not answered within ${WRITE_TIMEOUT_MS / 60_000} minutes`,
    { where: origin, hint: 'the change may still be made: check before you repeat it' },
  );

export function asApiError(url: URL, cause: unknown): TrustMonitorError {
  if (cause instanceof TrustMonitorError) return cause;
  return new TrustMonitorError(
    'api.unreachable',
    `the API at ${url.origin} does not answer: ${reasonOf(cause)}`,
    {
      where: url.origin,
      hint: adviseOnSilence(url, cause),
      cause,
    },
  );
}

function adviseOnSilence({ hostname }: URL, cause: unknown): string {
  if (certificateProblem(cause) !== null)
    return 'use the name in its certificate; if a private authority has issued that, name its file in NODE_EXTRA_CA_CERTS';
  return /^(?:localhost|127\.[\d.]+|\[::1\])$/.test(hostname)
    ? 'is the stack running? `trustmonitor up` starts it; --url names another API'
    : 'check the address, and that this machine can reach the server';
}

function reasonOf(cause: unknown): string {
  const problem = certificateProblem(cause);
  if (problem !== null) return problem;
  if (!(cause instanceof Error)) return String(cause);
  switch (codeOf(cause)) {
    case 'ECONNREFUSED':
      return 'the connection was refused';
    case 'ENOTFOUND':
    case 'EAI_AGAIN':
      return 'the name cannot be resolved';
    case 'ETIMEDOUT':
      return `no connection within ${CONNECT_LIMIT_MS / 1_000}s`;
    case 'UND_ERR_HEADERS_TIMEOUT':
    case 'UND_ERR_BODY_TIMEOUT':
      return `no complete answer within ${RESPONSE_TIMEOUT_MS / 1_000}s`;
    case 'UND_ERR_RES_EXCEEDED_MAX_SIZE':
      return `the answer is larger than ${MAX_RESPONSE_BYTES} bytes`;
    default:
      return cause.message;
  }
}

/** The API's error responses are always problem+json. */
function errorOfResponse(status: number, body: string, where: string): TrustMonitorError {
  const problem = parseProblem(body);
  if (problem === null) {
    return new TrustMonitorError(
      codeOfStatus(status),
      `${where} answered ${status}, which is not a TrustMonitor API response`,
      { where, hint: "check that the URL points to a TrustMonitor API, not to a proxy's own page" },
    );
  }
  const code = isKnown(problem.code) ? problem.code : codeOfStatus(status);
  return new TrustMonitorError(code, problem.parts ?? (problem.detail || problem.title), {
    where: problem.errors[0]?.pointer,
    hint: problem.hint ?? hintFor(code),
    fields: problem.errors,
    review: problem.review,
  });
}

function parseProblem(body: string): Problem | null {
  try {
    return problemParser.parseJson(body, 'problem');
  } catch {
    return null;
  }
}

function isKnown(code: string): code is ErrorCode {
  return Object.hasOwn(ERROR_CATALOGUE, code);
}

const CODE_OF_STATUS: Readonly<Record<number, ErrorCode>> = {
  401: 'auth.refused',
  403: 'auth.forbidden',
  404: 'not_found',
  409: 'conflict',
  412: 'conflict',
  422: 'input.invalid',
  429: 'rate.limited',
};

/** The fallback for a missing or unknown code: the API may be newer. */
function codeOfStatus(status: number): ErrorCode {
  return CODE_OF_STATUS[status] ?? (status >= 500 ? 'api.unreachable' : 'input.malformed');
}

function hintFor(code: ErrorCode): string | undefined {
  if (code === 'auth.missing' || code === 'auth.refused') {
    return 'run `trustmonitor login` again, or check --token-file or TM_TOKEN: the token may be revoked, or belong to another network';
  }
  return code === 'auth.forbidden' ? 'use a token whose scopes cover this' : undefined;
}
