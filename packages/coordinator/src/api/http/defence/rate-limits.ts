/** Rate limits: first by address, then by token once it is known. */
import rateLimit from '@fastify/rate-limit';
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';
import type { ApiContext } from '../context.ts';
import { limitExceeded, type ApiLimits } from '../rate-and-size-limits.ts';
import { addressOf, subjectOf } from '../caller.ts';
import { SharedCounts, type Counted } from './shared-counts.ts';
import { runWhileOpen } from '../run-while-open.ts';

export const WINDOW_MS = 10_000;

/** Call before `limitAddresses` and `limitTokens`. */
export async function countRequests(app: FastifyInstance, context: ApiContext): Promise<void> {
  const counts = new SharedCounts(context, WINDOW_MS);
  runWhileOpen(app, counts);
  await app.register(rateLimit, {
    global: false,
    max: context.settings.apiLimits.requests,
    timeWindow: WINDOW_MS,
    store: class {
      incr(key: string, done: (error: Error | null, counted?: Counted) => void): void {
        done(null, counts.count(key));
      }

      child(): this {
        return this;
      }
    },
  });
}

/** Runs before authentication. */
export function limitAddresses(app: FastifyInstance, limits: ApiLimits): void {
  const limit = limiter(app, limits, ({ addressSubject }) => addressSubject);
  app.decorateRequest('address', '');
  app.decorateRequest('addressSubject', '');
  app.addHook('onRequest', (request, reply) => {
    request.address = addressOf(request);
    request.addressSubject = subjectOf(request.address);
    return limit(request, reply);
  });
}

/** Runs after authentication. The rate limit headers report this limit. */
export function limitTokens(app: FastifyInstance, limits: ApiLimits): void {
  const limit = limiter(app, limits, ({ token }) => `token:${token?.id}`);
  app.addHook('onRequest', async (request, reply) => {
    if (request.token !== null) await limit(request, reply);
  });
}

/** Returns a hook that throws `rate.limited`. */
function limiter(
  app: FastifyInstance,
  limits: ApiLimits,
  keyGenerator: (request: FastifyRequest) => string,
) {
  const count = app.createRateLimit({ keyGenerator });
  return async (request: FastifyRequest, reply: FastifyReply): Promise<void> => {
    const allowance = await count(request);
    if (allowance.isAllowed) return;
    const { max, remaining, ttlInSeconds, isExceeded } = allowance;
    reply.headers({
      'ratelimit-limit': max,
      'ratelimit-remaining': remaining,
      'ratelimit-reset': ttlInSeconds,
    });
    if (!isExceeded) return;
    reply.header('retry-after', Math.max(1, ttlInSeconds));
    throw limitExceeded('requests', limits, 'rate.limited');
  };
}
