/** Heartbeat pings. No token is needed: the URL is the credential. */
import {
  INPUT_LIMITS,
  PingResource,
  Strict,
  TrustMonitorError,
  isTrustMonitorError,
} from '@trustmonitor/protocol';
import type { FastifyRequest } from 'fastify';
import type { IncomingMessage } from 'node:http';
import Type, { type Static } from 'typebox';
import { cleanMessage, lastLinesOf } from '../../../../fleet/heartbeats/message.ts';
import {
  PingQuery,
  isPreview,
  readQuery,
  readSignal,
  type PingKind,
} from '../../../../fleet/heartbeats/signal.ts';
import type { Ping } from '../../../../fleet/heartbeats/pings-table.ts';
import type { ApiContext, Router } from '../../../http/context.ts';
import { notFound } from '../../../../platform/runtime/input-errors.ts';
import { endpoints } from '../../../http/endpoints.ts';
import { resolveMissingPing } from '../../../../alerting/warnings/missing-ping.ts';

declare module 'fastify' {
  interface FastifyContextConfig {
    /** What a ping to this route says, unless its exit code or its query says otherwise. */
    pingKind?: PingKind;
  }
}

/** Any text, so that an invalid id gets the same response as a wrong secret. */
const Path = Strict({ monitor: Type.String(), secret: Type.String() });
const ExitPath = Strict({
  ...Path.properties,
  exitCode: Type.Integer({
    minimum: 0,
    maximum: 255,
    description: "The job's exit code: 0 is success, anything else is a failure.",
  }),
});
const Recorded = Strict({
  recorded: PingResource.properties.kind,
  warning: Type.Optional(Type.String()),
});

const SIGNALS = [
  { kind: 'ok', suffix: '', summary: 'Report that a job succeeded' },
  { kind: 'fail', suffix: '/fail', summary: 'Report that a job failed; the body is the reason' },
  { kind: 'start', suffix: '/start', summary: 'Report that a job started' },
  { kind: 'log', suffix: '/log', summary: 'Keep the body as output, without changing the state' },
] as const;

/** A job may send its whole output. The ping still counts, and the start and end are kept. */
const FIRST_BYTES = 2_048;
const LAST_BYTES = INPUT_LIMITS['heartbeat-kept-bytes'].value;

interface Output {
  readonly first: string;
  readonly last: string;
}

export function pingRoutes(app: Router, context: ApiContext): void {
  // Check the URL's secret before reading the body.
  app.addHook<{ Params: Static<typeof Path> }>('onRequest', ({ params }, _reply, done) => {
    done(context.pings.isRight(params.monitor, params.secret) ? undefined : unknownAddress());
  });
  app.addHook('preValidation', (request, _reply, done) => {
    request.query = readQuery(request.query as Record<string, string | string[]>);
    done();
  });
  holdRefusedPings(app, context);
  app.removeAllContentTypeParsers();
  app.addContentTypeParser('*', (_request: FastifyRequest, payload: IncomingMessage) =>
    endsOf(payload),
  );
  const api = endpoints(app, 'pings');
  // Fastify adds HEAD to GET.
  for (const method of ['get', 'post'] as const) {
    for (const { kind, suffix, summary } of SIGNALS) {
      api[method](`/ping/:monitor/:secret${suffix}`, {
        scope: 'public',
        summary,
        params: Path,
        querystring: PingQuery,
        response: { 200: Recorded },
        config: { pingKind: kind },
        handler: (request) => take(request, context),
      });
    }
    api[method]('/ping/:monitor/:secret/:exitCode', {
      scope: 'public',
      operationId: method === 'get' ? 'getPingExit' : 'exitPing',
      summary: 'Report the exit code of a job; the body is its output',
      params: ExitPath,
      querystring: PingQuery,
      response: { 200: Recorded },
      config: { pingKind: 'ok' },
      handler: (request) => take(request, context),
    });
  }
}

interface PingRequest extends Pick<FastifyRequest, 'method' | 'headers' | 'body'> {
  readonly routeOptions: { readonly config: { readonly pingKind?: PingKind } };
  /** The exit code is text until the request has been validated. */
  readonly params: Static<typeof Path> & { readonly exitCode?: number | string };
  readonly query: PingQuery;
}

/** Stores the ping before responding, so that a job can retry on any other status than 200. */
async function take(
  request: PingRequest,
  { database, clock, pingIntake, settings }: ApiContext,
): Promise<Static<typeof Recorded>> {
  if (isPreview(request.method, request.headers)) {
    throw new TrustMonitorError('auth.forbidden', 'a link preview is not recorded as a ping', {
      hint: 'If this is your job, send the ping by POST.',
    });
  }
  const { ping, unknown } = readPing(request, clock());
  if (!(await pingIntake.take(ping, request.method))) throw unknownAddress();
  if (ping.kind === 'ok') await resolveMissingPing(database, ping, settings.publicUrl);
  const warning = `${unknown} is not a known success, and was counted as a failure`;
  return { recorded: ping.kind, ...(unknown !== null && { warning }) };
}

/** A ping that a limit refuses before its handler runs still counts, without its body: many jobs do not retry. */
function holdRefusedPings(app: Router, { pings, pingIntake, clock }: ApiContext): void {
  const admitted = new WeakSet<object>();
  app.addHook('preHandler', (request, _reply, done) => {
    admitted.add(request);
    done();
  });
  app.addHook<{ Params: PingRequest['params']; Querystring: Record<string, string | string[]> }>(
    'onError',
    (request, _reply, error, done) => {
      const { method, headers, params, routeOptions } = request;
      const isRefused =
        isTrustMonitorError(error, 'rate.limited') || isTrustMonitorError(error, 'server.busy');
      if (
        isRefused &&
        !admitted.has(request) &&
        !isPreview(method, headers) &&
        pings.isRight(params.monitor, params.secret)
      ) {
        const query = readQuery(request.query);
        const unread = { method, headers, params, routeOptions, query, body: undefined };
        pingIntake.hold(readPing(unread, clock()).ping, method);
      }
      done();
    },
  );
}

function readPing({ params, query, body, routeOptions }: PingRequest, atMs: number) {
  const { pingKind = 'ok' } = routeOptions.config;
  const code = params.exitCode === undefined ? null : Number(params.exitCode);
  const { kind, unknown } = readSignal(code === null || code === 0 ? pingKind : 'fail', query);
  const exitCode = code !== null && Number.isInteger(code) && code >= 0 && code < 256 ? code : null;
  const output = (body ?? { first: '', last: '' }) as Output;
  // A script that traces its commands prints its ping URL.
  const hide = (text: string): string => text.replaceAll(params.secret, '[secret]');
  const [first, last] = [hide(output.first), hide(output.last)];
  const said = hide([query.msg, query.error].join(' ').trim());
  // Except at `/fail`, the body is the job's output, which stays out of the signed result.
  const reasons = [said, pingKind === 'fail' ? first : '', unknown ?? ''];
  const message = reasons.map((one) => cleanMessage(one)).find((one) => one !== null);
  const ping: Ping = {
    monitor: params.monitor,
    kind,
    atMs,
    rid: cleanMessage(query.rid ?? ''),
    message: kind === 'fail' ? (message ?? null) : null,
    exitCode,
    output: lastLinesOf(last) ?? lastLinesOf(said),
  };
  return { ping, unknown };
}

/** The same error for a wrong secret, a missing monitor and a monitor of another type. */
const unknownAddress = () => notFound('such ping address');

/** The start and end of a body as text; the middle is discarded. */
async function endsOf(payload: IncomingMessage): Promise<Output> {
  let first = Buffer.alloc(0);
  let last = Buffer.alloc(0);
  for await (const chunk of payload as AsyncIterable<Buffer>) {
    if (first.length < FIRST_BYTES) first = Buffer.concat([first, chunk]).subarray(0, FIRST_BYTES);
    last = Buffer.concat([last, chunk]).subarray(-LAST_BYTES);
  }
  return { first: first.toString('utf8'), last: last.toString('utf8') };
}
