/** Converts every failed request to RFC 9457 problem details with a stable code. */
import {
  keepParts,
  ERROR_CATALOGUE,
  TrustMonitorError,
  type Problem,
  describeExcess,
  isTrustMonitorError,
} from '@trustmonitor/protocol';
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';
import { randomUUID } from 'node:crypto';
import type { Socket } from 'node:net';
import type { Logger } from 'pino';
import { asBusy, mayRetry } from './admission.ts';
import { bodyTooLarge } from './body/parsers.ts';
import type { ApiLimits } from './rate-and-size-limits.ts';
import { isLost, isVisit, sendErrorPage, sendNotFoundPage } from './visitor-errors.ts';
import { notFound } from '../../platform/runtime/input-errors.ts';
import { errorText } from '../../platform/runtime/errors.ts';

const MEDIA_TYPE = 'application/problem+json';
const METHODS = ['GET', 'HEAD', 'POST', 'PUT', 'PATCH', 'DELETE'];
const BUSY_SECONDS = 2;
const DOCS = 'https://trustmonitor.dev/errors';

const isTooLarge = (error: unknown): boolean =>
  (error as { code?: unknown }).code === 'FST_ERR_CTP_BODY_TOO_LARGE';

/** Fastify would close the connection, and a client that is still sending would get a reset instead of the reason. */
function discardBody(reply: FastifyReply): void {
  if (reply.request.raw.complete) return;
  reply.removeHeader('connection');
  reply.request.raw.resume();
}

/** The router also matches an empty parameter, as in `/v1/monitors/`, which names no resource. */
function hasRoute(app: FastifyInstance, method: string, url: string): boolean {
  // Fastify's type omits the null for no match.
  const route = app.findRoute({ method, url }) as { params: Record<string, string> } | null;
  return (
    route !== null &&
    Object.entries(route.params).every(([name, value]) => name === '*' || value !== '')
  );
}

declare module 'fastify' {
  interface FastifyContextConfig {
    /** The status with which the route says that there is nothing to show. */
    readonly absentStatus?: 401 | 404;
  }
}

/**
 * Browsers log every 4xx as an error. So the console asks for what may be absent as optional, and gets 204 if it is.
 * A wrong token stays a 401, which counts towards a ban.
 */
function isExpectedAbsence({ headers, routeOptions }: FastifyRequest, status: number): boolean {
  if (headers['x-trustmonitor-optional'] === undefined) return false;
  const isWrongToken = status === 401 && headers.authorization !== undefined;
  return status === routeOptions.config.absentStatus && !isWrongToken;
}

export function installProblems(app: FastifyInstance, log: Logger, limits: ApiLimits): void {
  app.setErrorHandler((error, request, reply) => {
    const problem = isTooLarge(error)
      ? bodyTooLarge(request, limits)
      : asKnown(asBusy(error, request));
    discardBody(reply);
    if (isExpectedAbsence(request, ERROR_CATALOGUE[problem.code].http))
      return reply.status(204).send();
    if (mayRetry(problem)) reply.header('retry-after', BUSY_SECONDS);
    else if (ERROR_CATALOGUE[problem.code].http >= 500 && problem.code !== 'source.over_limit') {
      log.error({ err: error, requestId: request.id, url: loggedUrl(request) }, 'request failed');
    }
    return sendProblem(problem, reply);
  });
  app.setNotFoundHandler(({ method, url }, reply) => {
    // RFC 9110 section 15.5.6.
    const allowed = METHODS.filter((one) => hasRoute(app, one, url));
    if (allowed.length > 0) reply.header('allow', allowed.join(', '));
    const problem =
      allowed.length === 0
        ? notFound(`${method} ${url}`, 'See /openapi.json for all routes.')
        : new TrustMonitorError('method.not_allowed', `${url} does not take ${method}`, {
            hint: `Use ${allowed.join(', ')}.`,
          });
    return sendProblem(problem, reply);
  });
}

/** A path with a secret in it is logged as its pattern. */
function loggedUrl({ params, routeOptions, url }: FastifyRequest): string {
  const isSecret = typeof params === 'object' && params !== null && 'secret' in params;
  return isSecret ? (routeOptions.url ?? '') : url;
}

/** For errors before routing, such as a malformed URL. */
export function handleFrameworkError(error: Error, _request: unknown, reply: FastifyReply): void {
  sendProblem(asKnown(error), reply);
}

/** Responds to invalid HTTP in the same format, and closes the connection. */
export function handleClientError(error: NodeJS.ErrnoException, socket: Socket): void {
  if (!socket.writable || error.code === 'ECONNRESET') {
    socket.destroy();
    return;
  }
  const known =
    error.code === 'HPE_HEADER_OVERFLOW'
      ? new TrustMonitorError(
          'input.malformed',
          `the request has ${describeExcess('request-head-bytes')}`,
          { hint: "Send a long text, such as a job's output, as the body of a POST." },
        )
      : new TrustMonitorError('input.malformed', 'the request is not well-formed HTTP');
  const body = JSON.stringify(problemOf(known, randomUUID()));
  socket.end(
    [
      'HTTP/1.1 400 Bad Request',
      `content-type: ${MEDIA_TYPE}`,
      `content-length: ${Buffer.byteLength(body)}`,
      'connection: close',
      '',
      body,
    ].join('\r\n'),
  );
}

function sendProblem(error: TrustMonitorError, reply: FastifyReply): FastifyReply {
  const problem = problemOf(error, reply.request.id);
  if (isVisit(reply.request)) return sendErrorPage(reply, problem);
  if (isLost(reply.request, problem)) return sendNotFoundPage(reply);
  return reply.status(problem.status).type(MEDIA_TYPE).send(problem);
}

/** For a response that has already started, and must carry the problem in its body. */
export function problemOfError(error: unknown, log: Logger): Problem {
  const known = asKnown(error);
  const requestId = randomUUID();
  if (ERROR_CATALOGUE[known.code].http >= 500)
    log.error({ err: error, requestId }, 'request failed');
  return problemOf(known, requestId);
}

function problemOf(error: TrustMonitorError, requestId: string): Problem {
  const [{ http, title }, { review }] = [ERROR_CATALOGUE[error.code], error];
  return {
    type: `${DOCS}#${error.code}`,
    title,
    status: http,
    // Internal details go to the log; the client gets only the request id.
    ...(error.code === 'internal'
      ? { detail: 'see the server log for this requestId' }
      : { detail: error.message, ...keepParts(error.parts) }),
    code: error.code,
    ...(error.hint === undefined ? {} : { hint: error.hint }),
    errors: fieldsOf(error),
    ...(review && { review: { ...review, consequences: [...review.consequences] } }),
    requestId,
  };
}

function fieldsOf(error: TrustMonitorError): Problem['errors'] {
  if (error.fields.length > 0) {
    return error.fields.map(({ pointer, detail, parts }) => ({
      pointer,
      detail,
      ...keepParts(parts),
    }));
  }
  return error.where?.startsWith('/') === true
    ? [{ pointer: error.where, detail: error.message, ...keepParts(error.parts) }]
    : [];
}

function asKnown(error: unknown): TrustMonitorError {
  if (isTrustMonitorError(error)) return error;
  const { statusCode } = error as { statusCode?: unknown };
  const isClientError = typeof statusCode === 'number' && statusCode < 500;
  if (!isClientError) return new TrustMonitorError('internal', 'internal error', { cause: error });
  return new TrustMonitorError('input.malformed', errorText(error));
}
