/** One HTTP request to the API: bounded in time and size, its failures in our words. */
import {
  ERROR_CATALOGUE,
  certificateProblem,
  problemParser,
  TrustMonitorError,
  type ErrorCode,
  type Problem,
} from '@trustmonitor/protocol';
import { Agent, request } from 'undici';
import type { ApiLocation } from './locate.ts';

const CONNECT_LIMIT_MS = 5_000;
const ANSWER_LIMIT_MS = 30_000;
const ANSWER_LIMIT_BYTES = 128 * 1024 * 1024;

export interface ApiRequest {
  readonly method: 'GET' | 'POST' | 'PUT' | 'DELETE';
  /** From the API's root, such as `/v1/monitors`. */
  readonly path: string;
  readonly query?: Readonly<Record<string, string | number>> | undefined;
  readonly body?: unknown;
  /** Answers of 400 and above that are no errors: `/readyz` explains itself in a 503. */
  readonly expect?: readonly number[];
}

export interface ApiAnswer {
  readonly status: number;
  readonly bytes: Uint8Array;
}

export type Transport = (what: ApiRequest) => Promise<ApiAnswer>;

/** Throws the API's own error, or `api.unreachable` when there is no answer. */
export function transportTo(location: ApiLocation): Transport {
  const { url } = location;
  const dispatcher = dispatcherWith({
    bodyTimeout: ANSWER_LIMIT_MS,
    maxResponseSize: ANSWER_LIMIT_BYTES,
  });

  return async (what) => {
    const { method, body, expect = [] } = what;
    const target = targetOf(location, what);
    const answer = await request(target, {
      dispatcher,
      method,
      headers: headersFor(location, what),
      body: body === undefined ? null : JSON.stringify(body),
    }).catch((cause: unknown) => Promise.reject(unreachable(url, cause)));
    const bytes = await answer.body
      .bytes()
      .catch((cause: unknown) => Promise.reject(unreachable(url, cause)));
    const status = answer.statusCode;
    if (status < 300 || expect.includes(status)) return { status, bytes };
    throw errorOfAnswer(status, new TextDecoder().decode(bytes), target.origin + target.pathname);
  };
}

export function dispatcherWith(limits: Agent.Options): Agent {
  return new Agent({
    connect: { timeout: CONNECT_LIMIT_MS },
    headersTimeout: ANSWER_LIMIT_MS,
    ...limits,
  });
}

/** The URL of a resource, keeping any path prefix of a reverse proxy. */
export function targetOf({ url }: ApiLocation, { path, query = {} }: ApiRequest): URL {
  const target = new URL(url.pathname.replace(/\/$/, '') + path, url);
  for (const [name, value] of Object.entries(query)) target.searchParams.set(name, `${value}`);
  return target;
}

export function headersFor({ token }: ApiLocation, { body }: ApiRequest): Record<string, string> {
  return {
    accept: 'application/json, application/problem+json',
    // Without one a server takes it for the release that knows the fewest fields.
    'user-agent': 'trustmonitor',
    ...(token === null ? {} : { authorization: `Bearer ${token}` }),
    ...(body === undefined ? {} : { 'content-type': 'application/json' }),
  };
}

export function unreachable(url: URL, cause: unknown): TrustMonitorError {
  return new TrustMonitorError(
    'api.unreachable',
    `the API at ${url.origin} does not answer: ${reasonOf(cause)}`,
    {
      where: url.origin,
      hint: 'is the stack running? `trustmonitor up` starts it; --url names another API',
      cause,
    },
  );
}

function reasonOf(cause: unknown): string {
  const problem = certificateProblem(cause);
  if (problem !== null) return problem;
  if (!(cause instanceof Error)) return String(cause);
  const code = (cause as NodeJS.ErrnoException).code;
  switch (code) {
    case 'ECONNREFUSED':
      return 'the connection was refused';
    case 'ENOTFOUND':
    case 'EAI_AGAIN':
      return 'the name cannot be resolved';
    case 'UND_ERR_CONNECT_TIMEOUT':
      return `no connection within ${CONNECT_LIMIT_MS / 1_000}s`;
    case 'UND_ERR_HEADERS_TIMEOUT':
    case 'UND_ERR_BODY_TIMEOUT':
      return `no complete answer within ${ANSWER_LIMIT_MS / 1_000}s`;
    case 'UND_ERR_RES_EXCEEDED_MAX_SIZE':
      return `the answer is larger than ${ANSWER_LIMIT_BYTES} bytes`;
    default:
      // A name with several addresses fails with an AggregateError that has no message.
      return cause.message || code || 'no connection';
  }
}

/** What an answer of 400 or above means. Every such answer of ours is problem+json. */
export function errorOfAnswer(status: number, body: string, where: string): TrustMonitorError {
  const problem = parseProblem(body);
  if (problem === null) {
    return new TrustMonitorError(
      codeOfStatus(status),
      `${where} answered ${status}, and not as the TrustMonitor API does`,
      { where, hint: "check that the URL points to a TrustMonitor API, not to a proxy's own page" },
    );
  }
  const code = isKnown(problem.code) ? problem.code : codeOfStatus(status);
  return new TrustMonitorError(code, problem.detail || problem.title, {
    where: problem.errors[0]?.pointer,
    hint: problem.hint ?? hintFor(code),
    fields: problem.errors,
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

/** For a code that this build does not know (the API may be newer), or for no code at all. */
function codeOfStatus(status: number): ErrorCode {
  switch (status) {
    case 401:
      return 'auth.refused';
    case 403:
      return 'auth.forbidden';
    case 404:
      return 'not_found';
    case 409:
    case 412:
      return 'conflict';
    case 422:
      return 'input.invalid';
    case 429:
      return 'rate.limited';
    default:
      return status >= 500 ? 'api.unreachable' : 'input.malformed';
  }
}

function hintFor(code: ErrorCode): string | undefined {
  if (code === 'auth.missing' || code === 'auth.refused') {
    return 'check --token-file or TM_TOKEN: the token may be revoked, or belong to another network';
  }
  return code === 'auth.forbidden' ? 'use a token whose scopes cover this' : undefined;
}
