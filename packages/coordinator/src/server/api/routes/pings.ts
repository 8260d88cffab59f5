/** Heartbeat pings. No token is needed: the URL is the credential. */
import { Strict } from '@trustmonitor/protocol';
import type { FastifyRequest } from 'fastify';
import type { IncomingMessage } from 'node:http';
import Type, { type Static } from 'typebox';
import { cleanMessage, lastLinesOf } from '../../../monitors/heartbeats/message.ts';
import { storePing, type PingKind } from '../../../monitors/heartbeats/heartbeats-table.ts';
import type { ApiContext, Router } from '../context.ts';
import { notFound } from '../../errors.ts';

/** Any text: what is no monitor at all is answered like a wrong secret. */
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
  // Fastify adds HEAD to GET.
  for (const method of ['GET', 'POST'] as const) {
    for (const { kind, suffix, summary } of SIGNALS) {
      app.route({
        method,
        url: `/ping/:monitor/:secret${suffix}`,
        config: { scope: 'public' },
        schema: { summary, tags: ['pings'], params: Path, response: { 200: Recorded } },
        handler: ({ params, body }) => take(params, kind, null, body, context),
      });
    }
    app.route({
      method,
      url: '/ping/:monitor/:secret/:exitCode',
      config: { scope: 'public' },
      schema: {
        operationId: method === 'GET' ? 'getPingExit' : 'exitPing',
        summary: 'A job reports how it ended, by its exit code; the body is what it printed',
        tags: ['pings'],
        params: ExitPath,
        response: { 200: Recorded },
      },
      handler: ({ params, body }) =>
        take(params, params.exitCode === 0 ? 'ok' : 'fail', params.exitCode, body, context),
    });
  }
}

/** Stored before it is answered: a job that gets no 200 sends it again. */
async function take(
  { monitor }: Static<typeof Path>,
  kind: PingKind,
  exitCode: number | null,
  body: unknown,
  { database, clock, cycle }: ApiContext,
): Promise<Static<typeof Recorded>> {
  const { first, last } = (body ?? { first: '', last: '' }) as Output;
  // With an exit code the body is what the job printed, which is not for the signed result.
  const message = kind === 'fail' && exitCode === null ? cleanMessage(first) : null;
  const output = lastLinesOf(last);
  const report = { monitor, kind, atMs: clock(), message, exitCode, output };
  const stored = await storePing(database, report);
  if (stored === null) throw unknownAddress();
  if (stored.changes) cycle.hasten(monitor);
  return { recorded: kind };
}

/** The same for a wrong secret, for no such monitor and for one of another kind. */
const unknownAddress = () => notFound('such ping address');

/** The two ends of a body, as text; what is between them is read and let go. */
async function endsOf(payload: IncomingMessage): Promise<Output> {
  let first = Buffer.alloc(0);
  let last = Buffer.alloc(0);
  for await (const chunk of payload as AsyncIterable<Buffer>) {
    if (first.length < FIRST_BYTES) first = Buffer.concat([first, chunk]).subarray(0, FIRST_BYTES);
    last = Buffer.concat([last, chunk]).subarray(-LAST_BYTES);
  }
  return { first: first.toString('utf8'), last: last.toString('utf8') };
}
