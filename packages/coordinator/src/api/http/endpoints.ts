/** Declares the API's documented routes. Pages and files are plain Fastify routes: see `browser.ts`. */
import type { TypeBoxTypeProvider } from '@fastify/type-provider-typebox';
import type { ActReview } from '@trustmonitor/protocol';
import type {
  ContextConfigDefault,
  FastifyContextConfig,
  FastifySchema,
  RouteGenericInterface,
  RouteOptions,
} from 'fastify';
import type { IncomingMessage, Server, ServerResponse } from 'node:http';
import Type from 'typebox';
import type { RouteScope } from './access/auth.ts';
import type { TeamRule } from './access/teams.ts';
import type { Router } from './context.ts';

type TypedRoute<Schema extends FastifySchema> = RouteOptions<
  Server,
  IncomingMessage,
  ServerResponse,
  RouteGenericInterface,
  ContextConfigDefault,
  Schema,
  TypeBoxTypeProvider
>;

/** A route's scope, documentation, schemas and handler. The schemas type the handler. */
interface Endpoint<P, Q, H, B, R> extends Pick<
  TypedRoute<{ params: P; querystring: Q; headers: H; body: B; response: R }>,
  'handler' | 'preValidation' | 'preHandler' | 'validatorCompiler'
> {
  readonly scope: RouteScope;
  /** How it is limited to a team. Without this, it is refused to people who are limited to one. */
  readonly teams?: TeamRule;
  readonly config?: FastifyContextConfig;
  /** What it takes away, for a caller who asks first: see `act-review.ts`. Null if this request takes nothing. */
  readonly review?: (
    request: Parameters<
      TypedRoute<{ params: P; querystring: Q; headers: H; body: B; response: R }>['handler']
    >[0],
  ) => Promise<ActReview | null> | ActReview | null;
  /** Default: derived from the method and the path. */
  readonly operationId?: string;
  readonly summary: string;
  readonly description?: string;
  /** It still works. The description names the route to use instead. */
  readonly deprecated?: true;
  readonly params?: P;
  readonly querystring?: Q;
  readonly headers?: H;
  readonly body?: B;
  readonly response?: R;
}

type Declare = <P, Q, H, B, R>(url: string, endpoint: Endpoint<P, Q, H, B, R>) => void;

export type Endpoints = Readonly<Record<'get' | 'post' | 'put' | 'patch' | 'delete', Declare>>;

/** `tag` groups the routes in the OpenAPI document. A DELETE responds with 204 after its handler. */
export function endpoints(app: Router, tag: string): Endpoints {
  const declare =
    (method: string): Declare =>
    (
      url,
      {
        scope,
        teams,
        config,
        review,
        preValidation,
        preHandler,
        validatorCompiler,
        handler,
        ...schema
      },
    ) => {
      const route = {
        method,
        url,
        config: { ...config, scope, teams, review },
        schema: { ...schema, tags: [tag] },
        preValidation,
        preHandler,
        validatorCompiler,
        handler,
      } as RouteOptions;
      app.route(method === 'DELETE' ? withoutContent(route) : route);
    };
  return {
    get: declare('GET'),
    post: declare('POST'),
    put: declare('PUT'),
    patch: declare('PATCH'),
    delete: declare('DELETE'),
  };
}

function withoutContent(route: RouteOptions): RouteOptions {
  return {
    ...route,
    schema: { ...route.schema, response: { 204: Type.Null({ description: 'Done' }) } },
    async handler(request, reply) {
      await route.handler.call(this, request, reply);
      return reply.status(204).send(null);
    },
  };
}
