/**
 * What a request asks for and its route does not know. Ignoring a dry run or a precondition could lose data, so they
 * are refused. Released routes have accepted other parameters, so the response only names those.
 */
import { TrustMonitorError } from '@trustmonitor/protocol';
import type { FastifyInstance, FastifyRequest } from 'fastify';
import { invalidInput } from '../../platform/runtime/input-errors.ts';

declare module 'fastify' {
  interface FastifyContextConfig {
    /** How to preview a write that has no `dryRun` in its query. */
    readonly dryRunHint?: string;
  }
}

export const IGNORED_HEADER = 'X-TrustMonitor-Ignored';
const MAX_HEADER_CHARS = 500;

const declares = (schema: unknown, name: string): boolean =>
  Object.hasOwn((schema as { properties?: object } | undefined)?.properties ?? {}, name);

export function reportIgnored(app: FastifyInstance): void {
  app.addHook('preValidation', (request, reply, done) => {
    const names = listIgnored(request).map((name) =>
      encodeURIComponent(Buffer.from(name).toString()),
    );
    if (names.length > 0) reply.header(IGNORED_HEADER, names.join(', ').slice(0, MAX_HEADER_CHARS));
    done();
  });
}

/** Pings and webhooks are left alone: other tools add parameters of their own. */
function listIgnored(request: FastifyRequest): string[] {
  const { url, schema } = request.routeOptions;
  if (url?.startsWith('/v1/') !== true || schema === undefined) return [];
  const names = Object.keys(request.query as object).filter(
    (name) => !declares(schema.querystring, name),
  );
  if (['GET', 'HEAD'].includes(request.method)) return names;
  requireNoDryRun(request, names);
  return declares(schema.headers, 'if-match') ? names : [...names, ...listPreconditions(request)];
}

function requireNoDryRun(
  { query, routeOptions }: FastifyRequest,
  unknown: readonly string[],
): void {
  const name = unknown.find(
    (one) => /^dry[-_]?run$/i.test(one) && (query as Record<string, unknown>)[one] !== 'false',
  );
  if (name === undefined) return;
  const hint = declares(routeOptions.schema?.querystring, 'dryRun')
    ? 'Write dryRun=true.'
    : (routeOptions.config.dryRunHint ?? 'To make the change, send it without that parameter.');
  throw invalidInput(
    `/${name}`,
    `this operation has no parameter ${name}, and nothing was changed`,
    hint,
  );
}

/** An action, which is a POST, overwrites nothing. Throws `conflict` for other methods. */
function listPreconditions({ method, headers }: FastifyRequest): string[] {
  const names = [
    ...((headers['if-match'] ?? '*') === '*' ? [] : ['If-Match']),
    ...(headers['if-none-match'] === undefined ? [] : ['If-None-Match']),
  ];
  if (method === 'POST' || names.length === 0) return names;
  throw new TrustMonitorError(
    'conflict',
    `this has no ETag, so ${names.join(' and ')} cannot be checked`,
    {
      hint: 'Nothing was changed. Send the request without that header.',
    },
  );
}
