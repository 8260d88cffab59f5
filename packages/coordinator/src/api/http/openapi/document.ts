/** The OpenAPI 3.1 document, generated from the validation schemas. */
import type { FastifyDynamicSwaggerOptions } from '@fastify/swagger';
import { Problem } from '@trustmonitor/protocol';
import type { FastifyInstance, FastifySchema } from 'fastify';
import { COORDINATOR_VERSION } from '../../../platform/runtime/version.ts';
import { scopeOf } from '../access/auth.ts';
import { findAudience } from './audience.ts';
import { exampleOf } from './example-of.ts';
import { HEADERS, headersOf } from './headers.ts';
import { operationIdOf } from './operation-id.ts';
import type { Operation, Response } from './operation.ts';
import { SharedSchemas } from './shared-schemas.ts';
import { mapInSlices, startSlices } from '../../../platform/runtime/yield.ts';
import { describeError, listErrors } from './errors.ts';
import { findRequestExample } from './request-examples.ts';
import { listWebhooks } from './webhooks.ts';

interface Document {
  readonly components: Record<string, unknown>;
  readonly paths: Record<string, Record<string, Operation>>;
}

const DESCRIPTION = `Monitors, rounds, incidents and their evidence.

Errors are problem details (RFC 9457) with a stable \`code\`. Lists take \`limit\` and \`cursor\`, and
return \`data\` and \`nextCursor\`. POST accepts an \`Idempotency-Key\`; \`ETag\` and \`If-Match\` prevent
lost updates. \`RateLimit-Limit\`, \`-Remaining\` and \`-Reset\` report the rate limit.
\`x-required-scope\` is the scope that a token needs.

\`x-audience\` is \`core\` for what most integrations need, \`extended\` for special features, and
\`internal\` for what the console, the demo and agents call. Do not build on the internal ones.`;

const ROUTES_AT_ONCE = 2;

/** What the current call of `app.swagger()` describes. It is synchronous, and too slow for all routes at once. */
const call: { from: number; seen: number; document?: unknown } = { from: 0, seen: 0 };

/**
 * Where a route's schema keeps its responses. They are documentation only, so Fastify does not get them: in V8, an object
 * with the key 200 takes 2.6 kB, and Fastify would keep a second one for each route.
 */
const RESPONSES = Symbol('responses');
type Described = FastifySchema & { [RESPONSES]?: [status: string, response: unknown][] };

const PROBLEM_RESPONSE = {
  description: 'An error with a stable code (RFC 9457)',
  content: { 'application/problem+json': { schema: Problem } },
};

function withResponses(schema: Described | undefined): FastifySchema {
  if (schema === undefined) return {};
  const response = { ...Object.fromEntries(schema[RESPONSES] ?? []), default: PROBLEM_RESPONSE };
  return { ...schema, response };
}

export const SWAGGER: FastifyDynamicSwaggerOptions = {
  openapi: {
    openapi: '3.1.0',
    info: {
      title: 'TrustMonitor',
      version: COORDINATOR_VERSION,
      description: DESCRIPTION,
      license: { name: 'Apache-2.0', identifier: 'Apache-2.0' },
    },
    servers: [{ url: '/' }],
    components: { securitySchemes: { token: { type: 'http', scheme: 'bearer' } } },
    security: [{ token: [] }],
  },
  transform({ schema, url }) {
    const position = (call.seen += 1) - call.from;
    return {
      schema: position > 0 && position <= ROUTES_AT_ONCE ? withResponses(schema) : { hide: true },
      url,
    };
  },
  transformObject(made) {
    call.document = 'openapiObject' in made && made.openapiObject;
    // The plug-in would keep a result, and answer the next call with it.
    return undefined as never;
  },
};

async function collectRoutes(app: FastifyInstance): Promise<Document> {
  const paths: Document['paths'] = {};
  const pause = startSlices();
  for (let from = 0; ; from += ROUTES_AT_ONCE) {
    await pause();
    Object.assign(call, { from, seen: 0 });
    app.swagger();
    const part = structuredClone(call.document) as Document;
    for (const [path, methods] of Object.entries(part.paths))
      paths[path] = { ...paths[path], ...methods };
    if (call.seen <= from + ROUTES_AT_ONCE) return { ...part, paths };
  }
}

/** Call before routes are added, so that their responses and scopes are documented. */
export function describeRoutes(app: FastifyInstance): void {
  app.addHook('onRoute', (route) => {
    const { schema, config, method } = route;
    if (schema === undefined) return;
    if (schema.response) (schema as Described)[RESPONSES] = Object.entries(schema.response);
    schema.response = undefined;
    if (config?.scope === 'public') schema.security = [];
    const scope = scopeOf(String(method), config?.scope);
    if (scope === 'public' || scope === 'token') return;
    const described = schema as { 'x-required-scope'?: string; headers?: unknown };
    described['x-required-scope'] = scope;
    if (method === 'POST' && schema.headers === undefined) schema.headers = IDEMPOTENT;
  });
}

/** Documents the header; `idempotency.ts` checks it. */
const IDEMPOTENT = {
  type: 'object',
  properties: {
    'idempotency-key': {
      type: 'string',
      description: 'A request repeated with the same key runs once and gets the same response.',
    },
  },
};

/** The error response of every operation. */
const PROBLEM = { $ref: '#/components/responses/Problem' };

/** Builds the document, with operation ids, headers and an example for every body. */
export async function documentOf(app: FastifyInstance): Promise<object> {
  const { components, paths, ...head } = await collectRoutes(app);
  const shared = await SharedSchemas.ofProtocol();
  const statuses = new Set<number>();
  let problem: unknown;
  const described = await mapInSlices(Object.entries(paths), ([path, methods]) => {
    const isList = isListed(methods['get']?.responses['200'] as Response | undefined);
    for (const [method, operation] of Object.entries(methods)) {
      addExamples(operation, findRequestExample(method, path));
      // OpenAPI needs a name for the router's wildcard.
      for (const parameter of operation.parameters ?? []) {
        if (parameter.name === '*') parameter.name = 'path';
      }
      const { default: failure, ...successes } = operation.responses;
      problem ??= failure;
      for (const [status, response] of Object.entries(successes as Record<string, Response>)) {
        response.headers = headersOf({ path, method, status, paths });
        if (response.description === 'Default Response') response.description = 'Success';
      }
      const errors = listErrors(method, operation).filter((status) => !(status in successes));
      for (const status of errors) {
        statuses.add(status);
        successes[status] = { $ref: PROBLEM.$ref + String(status) };
      }
      operation.responses = { ...successes, default: PROBLEM };
      operation['x-audience'] = findAudience(path);
      operation.operationId ??= operationIdOf({ method, path, isList });
    }
    return [path.replace('{*}', '{path}'), shared.refer(methods)] as const;
  });
  const anyError = shared.refer({ ...(problem as object), headers: headersOf(null) }) as object;
  const responses: Record<string, object> = { Problem: anyError };
  for (const status of statuses)
    responses[`Problem${status}`] = { ...anyError, description: describeError(status) };
  return {
    ...head,
    paths: Object.fromEntries(described),
    webhooks: shared.refer(listWebhooks()),
    components: { ...components, schemas: shared.all, responses, headers: HEADERS },
  };
}

function isListed(response: Response | undefined): boolean {
  const schema = Object.values(response?.content ?? {})[0]?.schema as
    | { type?: string; properties?: object }
    | undefined;
  return schema?.type === 'array' || 'nextCursor' in (schema?.properties ?? {});
}

function addExamples({ requestBody, responses }: Operation, request?: object): void {
  for (const media of Object.values(requestBody?.content ?? {}))
    media.example = request ?? media.example;
  const bodies = [requestBody, ...(Object.values(responses) as Response[])];
  for (const media of bodies.flatMap((body) => Object.values(body?.content ?? {}))) {
    if (media.schema === undefined || media.example !== undefined) continue;
    const example = exampleOf(media.schema);
    // A test ensures that every body gets one.
    if (example !== undefined) media.example = example;
  }
}
