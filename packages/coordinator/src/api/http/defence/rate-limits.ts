/** Rate limits and bans: first by address, then by token once it is known. */
import { doubling, type CallerPolicy } from '@trustmonitor/alerting';
import rateLimit from '@fastify/rate-limit';
import { TrustMonitorError } from '@trustmonitor/protocol';
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';
import type { ApiContext } from '../context.ts';
import { limitExceeded, type ApiLimits } from '../rate-and-size-limits.ts';
import { addressOf, mayBeBanned, subjectOf } from './caller.ts';
import type { Guard } from './guard.ts';
import { SharedCounts, type Counted } from './shared-counts.ts';
import { runWhileOpen } from '../run-while-open.ts';

const WINDOW_MS = 10_000;

export const POLICY: CallerPolicy = {
  windowMs: WINDOW_MS,
  refusalsToBan: 1_000,
  guessesToBan: 50,
  banLengthsMs: doubling(30_000, 24 * 3_600_000),
  forgiveMs: 24 * 3_600_000,
};

/** Call before `guardAddresses` and `guardTokens`. */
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
export function guardAddresses(app: FastifyInstance, guard: Guard, limits: ApiLimits): void {
  const limit = limiter(app, guard, limits, ({ addressSubject }) => addressSubject);
  app.decorateRequest('address', '');
  app.decorateRequest('addressSubject', '');
  app.addHook('onRequest', (request, reply) => {
    request.address = addressOf(request);
    request.addressSubject = subjectOf(request.address);
    return limit(request, reply);
  });
  app.addHook('onResponse', (request, { statusCode }, done) => {
    if (statusCode === 401 && sentSecret(request) && mayBeBanned(request.address)) {
      guard.blame(request.addressSubject, 'guess');
    }
    done();
  });
  runWhileOpen(app, guard);
}

const sentSecret = ({ headers, routeOptions }: FastifyRequest): boolean =>
  headers.authorization !== undefined || routeOptions.config.isSignIn === true;

/** Runs after authentication. The rate limit headers report this limit. */
export function guardTokens(app: FastifyInstance, guard: Guard, limits: ApiLimits): void {
  const limit = limiter(app, guard, limits, ({ token }) => `token:${token?.id}`);
  app.addHook('onRequest', async (request, reply) => {
    if (request.token !== null) await limit(request, reply);
  });
}

function requireNotBanned(guard: Guard, subject: string, reply: FastifyReply): void {
  const seconds = guard.bannedFor(subject);
  if (seconds === null) return;
  reply.header('retry-after', seconds);
  throw new TrustMonitorError('rate.banned', `${subject} is banned for ${seconds} s more`, {
    hint: 'Wait, or have an operator lift it: DELETE /v1/bans/ID.',
  });
}

/** Returns a hook that throws `rate.banned` or `rate.limited`. */
function limiter(
  app: FastifyInstance,
  guard: Guard,
  limits: ApiLimits,
  keyGenerator: (request: FastifyRequest) => string,
) {
  const count = app.createRateLimit({ keyGenerator });
  return async (request: FastifyRequest, reply: FastifyReply): Promise<void> => {
    requireNotBanned(guard, keyGenerator(request), reply);
    const allowance = await count(request);
    if (allowance.isAllowed) return;
    const { key, max, remaining, ttlInSeconds, isExceeded } = allowance;
    reply.headers({
      'ratelimit-limit': max,
      'ratelimit-remaining': remaining,
      'ratelimit-reset': ttlInSeconds,
    });
    if (!isExceeded) return;
    if (mayBeBanned(request.address)) guard.blame(key, 'refusal');
    reply.header('retry-after', Math.max(1, ttlInSeconds));
    throw limitExceeded('requests', limits, 'rate.limited');
  };
}
