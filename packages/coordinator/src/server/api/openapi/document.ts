/** The API's own description: OpenAPI 3.1 from the schemas that validate. */
import type { FastifyDynamicSwaggerOptions } from '@fastify/swagger';
import type { FastifyInstance } from 'fastify';
import { scopeOf } from '../access/auth.ts';
import { exampleOf } from './example-of.ts';
import { HEADERS, headersOf } from './headers.ts';
import { operationIdOf } from './operation-id.ts';
import type { Operation, Response } from './operation.ts';
import { SharedSchemas } from './shared-schemas.ts';

interface Document {
  readonly components: Record<string, unknown>;
  readonly paths: Record<string, Record<string, Operation>>;
}

const DESCRIPTION = `Monitors, rounds, incidents and their evidence.

Errors are problem details (RFC 9457) with a stable \`code\`. Lists are pages: \`limit\` and \`cursor\`
in, \`data\` and \`nextCursor\` out. POST takes an \`Idempotency-Key\`; what is changed is guarded by
\`ETag\` and \`If-Match\`. \`RateLimit-Limit\`, \`-Remaining\` and \`-Reset\` say how much may be asked.
\`x-required-scope\` is what a token must have.`;

export const SWAGGER: FastifyDynamicSwaggerOptions = {
  openapi: {
    openapi: '3.1.0',
    info: { title: 'TrustMonitor', version: '0.1.0', description: DESCRIPTION },
    components: { securitySchemes: { token: { type: 'http', scheme: 'bearer' } } },
    security: [{ token: [] }],
  },
};

/** Call before routes are added, so that their scopes are documented. */
export function describeRoutes(app: FastifyInstance): void {
  app.addHook('onRoute', (route) => {
    const { schema, config, method } = route;
    if (schema === undefined) return;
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

/** Every operation fails in the same form. */
const PROBLEM = { $ref: '#/components/responses/Problem' };

/** The document with names, headers and an example for every body, made once. */
export function documentOf(app: FastifyInstance): unknown {
  const { components, paths, ...head } = structuredClone(app.swagger()) as unknown as Document;
  const shared = new SharedSchemas();
  let problem: unknown;
  const described = Object.entries(paths).map(([path, methods]) => {
    const isList = isListed(methods['get']?.responses['200'] as Response | undefined);
    for (const [method, operation] of Object.entries(methods)) {
      addExamples(operation);
      // The rest of a path has no name in a router, and needs one here.
      for (const parameter of operation.parameters ?? []) {
        if (parameter.name === '*') parameter.name = 'path';
      }
      const { default: failure, ...answers } = operation.responses;
      problem ??= failure;
      for (const [status, answer] of Object.entries(answers as Record<string, Response>)) {
        answer.headers = headersOf({ path, method, status, paths });
        if (answer.description === 'Default Response') answer.description = 'Success';
      }
      operation.responses = { ...answers, default: PROBLEM };
      operation.operationId ??= operationIdOf({ method, path, isList });
    }
    return [path.replace('{*}', '{path}'), shared.refer(methods)] as const;
  });
  const responses = { Problem: shared.refer({ ...(problem as object), headers: headersOf(null) }) };
  return {
    ...head,
    paths: Object.fromEntries(described),
    components: { ...components, schemas: shared.all, responses, headers: HEADERS },
  };
}

function isListed(answer: Response | undefined): boolean {
  const schema = Object.values(answer?.content ?? {})[0]?.schema as
    | { type?: string; properties?: object }
    | undefined;
  return schema?.type === 'array' || 'nextCursor' in (schema?.properties ?? {});
}

function addExamples({ requestBody, responses }: Operation): void {
  const bodies = [requestBody, ...(Object.values(responses) as Response[])];
  for (const media of bodies.flatMap((body) => Object.values(body?.content ?? {}))) {
    if (media.schema === undefined || media.example !== undefined) continue;
    const example = exampleOf(media.schema);
    // A test sees to it that there is one.
    if (example !== undefined) media.example = example;
  }
}
