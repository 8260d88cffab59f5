/** The HTTP API: shared hooks, error handling, and one plug-in per resource. */
import swagger from '@fastify/swagger';
import type { TypeBoxTypeProvider } from '@fastify/type-provider-typebox';
import { makeUuid7 } from '@trustmonitor/protocol';
import Fastify, { type FastifyInstance } from 'fastify';
import type { TSchema } from 'typebox';
import { randomBytes } from 'node:crypto';
import { TokenCache } from '../manage/sign-in/token-cache.ts';
import { startSlices } from '../platform/runtime/yield.ts';
import { PageDirectory } from '../publishing/status-pages/definitions/directory.ts';
import { pageAtDomain } from './routes/status-pages/domains.ts';
import { requireTokens } from './http/access/auth.ts';
import { admitRequests } from './http/admission.ts';
import type { ApiContext } from './http/context.ts';
import { readBodies } from './http/body/parsers.ts';
import { allowOrigins } from './http/cors.ts';
import { Guard } from './http/defence/guard.ts';
import { POLICY, banGuessers } from './http/defence/bans.ts';
import { countRequests, limitAddresses, limitTokens } from './http/defence/rate-limits.ts';
import { GapReview } from './http/gap-review.ts';
import { startHousekeeping } from './http/housekeeping.ts';
import { installIdempotency } from './http/idempotency.ts';
import { SWAGGER, describeRoutes } from './http/openapi/document.ts';
import { handleClientError, handleFrameworkError, installProblems } from './http/problems.ts';
import { PublicAddress } from './http/public-address.ts';
import { refuseOldAuditors } from './http/old-auditors.ts';
import { ROUTES, URGENT_ROUTES } from './routes/index.ts';
import { routeUpgrades } from './http/upgrades.ts';
import { validatorOf } from './http/validate.ts';
import { installDryRuns } from './http/dry-run.ts';
import { reportIgnored } from './http/ignored.ts';
import { stirAfterWrites } from './http/stir-after-writes.ts';
import { makeHoldable } from '../platform/store/held-commit.ts';
import { installServerTime } from './http/server-time.ts';
import { ActReviews } from './http/act-review.ts';

export type Api = FastifyInstance;

/** Without these, Fastify loads its own compilers, although ours replace them. */
const NO_COMPILERS = { buildValidator: refuseToCompile, buildSerializer: refuseToCompile };

function refuseToCompile(): never {
  throw new Error('a route was added before the compilers were set');
}

export async function createApi(parts: Omit<ApiContext, 'directory' | 'tokens'>): Promise<Api> {
  const tokens = new TokenCache({ ...parts, database: parts.backgroundDatabase });
  const context = { ...parts, tokens, directory: new PageDirectory(parts.database) };
  const { apiLimits, trustedProxies, corsOrigins } = context.settings;
  const address = new PublicAddress(context.settings.publicUrl);
  const app = Fastify({
    rewriteUrl: address.routedUrl,
    // Even an empty list would make Fastify parse the forwarding headers.
    trustProxy: trustedProxies.length > 0 && [...trustedProxies],
    genReqId: () => makeUuid7(context.clock(), randomBytes(10)),
    schemaController: { compilersFactory: NO_COMPILERS },
    // Its ten seconds would end the start of a starved coordinator.
    pluginTimeout: 0,
    forceCloseConnections: true,
    frameworkErrors: handleFrameworkError,
    clientErrorHandler: handleClientError,
  }).withTypeProvider<TypeBoxTypeProvider>();
  app.setValidatorCompiler(({ schema, httpPart }) => validatorOf(schema as TSchema, httpPart));
  readBodies(app, apiLimits);
  installProblems(app, context.log, apiLimits);
  const guard = new Guard({ ...context, database: context.backgroundDatabase, policy: POLICY });
  await countRequests(app, context);
  limitAddresses(app, apiLimits);
  await allowOrigins(app, corsOrigins);
  banGuessers(app, guard, tokens);
  admitRequests(app, context);
  requireTokens(app, context);
  limitTokens(app, apiLimits);
  reportIgnored(app);
  address.install(app, (request) => pageAtDomain(request, context) !== undefined);
  routeUpgrades(app);
  describeRoutes(app);
  refuseOldAuditors(app);
  stirAfterWrites(app, context.calm);
  installServerTime(app, context.clock);
  startHousekeeping(app, context);
  await guard.run();
  const acts = new ActReviews(installDryRuns(app, makeHoldable(context.database)));
  const review = new GapReview({ ...context, database: acts.database });
  review.install(app);
  acts.install(app);
  installIdempotency(app, context);
  const urgentDatabase = makeHoldable(context.urgentDatabase);
  await addRoutes(app, { ...context, database: review.database, urgentDatabase }, guard);
  return app;
}

export async function addRoutes(app: Api, context: ApiContext, guard: Guard): Promise<void> {
  await app.register(swagger, SWAGGER);
  // Checks are running already.
  const pause = startSlices();
  for (const routes of [...URGENT_ROUTES, ...ROUTES]) {
    await pause();
    const plugin = (scoped: Api, _options: unknown, done: () => void): void => {
      routes(scoped, URGENT_ROUTES.includes(routes) ? makeUrgent(scoped, context) : context, guard);
      done();
    };
    // Fastify searches all loaded modules for a plugin that has no name.
    await app.register(
      Object.assign(plugin, { [Symbol.for('fastify.display-name')]: routes.name }),
    );
  }
}

/** Marks the plug-in's routes for the shared hooks, and returns the context for their handlers. */
function makeUrgent(scoped: Api, context: ApiContext): ApiContext {
  scoped.addHook('onRoute', (route) => {
    route.config = { ...route.config, isUrgent: true };
  });
  return { ...context, database: context.urgentDatabase };
}
