/** Heartbeat pings. No token is needed: the URL is the credential. */
import { Strict } from '@trustmonitor/protocol';
import type { FastifyRequest } from 'fastify';
import type { IncomingMessage } from 'node:http';
import Type, { type Static } from 'typebox';
import { cleanMessage, lastLinesOf } from '../../../monitors/heartbeats/message.ts';
import { storePing, type PingKind } from '../../../monitors/heartbeats/heartbeats-table.ts';
import type { ApiContext, Router } from '../context.ts';
import { notFound } from '../../errors.ts';
import { endpoints } from '../endpoints.ts';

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
const Recorded = Strict({ recorded: Type.Enum(['ok', 'fail', 'start']) });

const SIGNALS = [
  { kind: 'ok', suffix: '', summary: 'Report that a job succeeded' },
  { kind: 'fail', suffix: '/fail', summary: 'Report that a job failed; the body is the reason' },
  { kind: 'start', suffix: '/start', summary: 'Report that a job started' },
] as const;

/** A job may send its whole output. The ping still counts, and the start and end are kept. */
const FIRST_BYTES = 2_048;
const LAST_BYTES = 65_536;

interface Output {
  readonly first: string;
  readonly last: string;
}

export function pingRoutes(app: Router, context: ApiContext): void {
  // Check the URL's secret before reading the body.
  app.addHook<{ Params: Static<typeof Path> }>('onRequest', ({ params }, _reply, done) => {
    done(context.pings.isRight(params.monitor, params.secret) ? undefined : unknownAddress());
  });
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
        response: { 200: Recorded },
        handler: ({ params, body }) => take(params, kind, null, body, context),
      });
    }
    api[method]('/ping/:monitor/:secret/:exitCode', {
      scope: 'public',
      operationId: method === 'get' ? 'getPingExit' : 'exitPing',
      summary: 'Report the exit code of a job; the body is its output',
      params: ExitPath,
      response: { 200: Recorded },
      handler: ({ params, body }) =>
        take(params, params.exitCode === 0 ? 'ok' : 'fail', params.exitCode, body, context),
    });
  }
}

/** Stores the ping before responding, so that a job can retry on any other status than 200. */
async function take(
  { monitor }: Static<typeof Path>,
  kind: PingKind,
  exitCode: number | null,
  body: unknown,
  { database, clock, cycle }: ApiContext,
): Promise<Static<typeof Recorded>> {
  const { first, last } = (body ?? { first: '', last: '' }) as Output;
  // With an exit code the body is the job's output, which stays out of the signed result.
  const message = kind === 'fail' && exitCode === null ? cleanMessage(first) : null;
  const output = lastLinesOf(last);
  const report = { monitor, kind, atMs: clock(), message, exitCode, output };
  const stored = await storePing(database, report);
  if (stored === null) throw unknownAddress();
  if (stored.changes) cycle.hasten(monitor);
  return { recorded: kind };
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
