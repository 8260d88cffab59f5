/**
 * Bans an address that guesses tokens or passwords. Everybody behind a proxy may share that address, so a ban refuses
 * only further guesses:
 *
 *     a token that is not valid -----> refused after a second, without a query of its own
 *     a sign-in ---------------------> a few are checked in each window, and the others refused
 *     anything else -----------------> served as usual, such as a valid token, a session, a ping or a status page
 */
import { doubling, type CallerPolicy } from '@trustmonitor/alerting';
import { TrustMonitorError } from '@trustmonitor/protocol';
import type { FastifyInstance, FastifyRequest } from 'fastify';
import type { TokenCache } from '../../../manage/sign-in/token-cache.ts';
import { presentedToken, scopeOf } from '../access/auth.ts';
import { runWhileOpen } from '../run-while-open.ts';
import { mayBeBanned } from '../caller.ts';
import type { Guard } from './guard.ts';
import { WINDOW_MS } from './rate-limits.ts';

export const POLICY: CallerPolicy = {
  windowMs: WINDOW_MS,
  guessesToBan: 50,
  banLengthsMs: doubling(30_000, 24 * 3_600_000),
  forgiveMs: 24 * 3_600_000,
};

/** In a window. A tenth of what an address that is not banned may try. */
const SIGN_INS_WHILE_BANNED = 5;

/** Call after `limitAddresses`, and before authentication. */
export function banGuessers(app: FastifyInstance, guard: Guard, tokens: TokenCache): void {
  const countSignIn = app.createRateLimit({
    max: SIGN_INS_WHILE_BANNED,
    keyGenerator: ({ addressSubject }) => `sign-in:${addressSubject}`,
  });
  const isRefused = async (request: FastifyRequest): Promise<boolean> => {
    const { config } = request.routeOptions;
    if (config.isSignIn === true) {
      const allowance = await countSignIn(request);
      return !allowance.isAllowed && allowance.isExceeded;
    }
    const token = presentedToken(request);
    if (token === null || scopeOf(request.method, config.scope) === 'public') return false;
    return !(await tokens.isValid(token));
  };
  app.addHook('onRequest', async (request, reply) => {
    const seconds = guard.bannedFor(request.addressSubject);
    if (seconds === null || !(await isRefused(request))) return;
    const isSignIn = request.routeOptions.config.isSignIn === true;
    reply.header('retry-after', isSignIn ? Math.min(seconds, WINDOW_MS / 1_000) : seconds);
    const banned = `${request.addressSubject} is banned for ${seconds} s more`;
    throw new TrustMonitorError(
      'rate.banned',
      `${isSignIn ? 'too many sign-ins' : 'the token is not valid'}, and ${banned}`,
      { hint: isSignIn ? 'Try again in ten seconds.' : 'Send a valid token.' },
    );
  });
  app.addHook('onResponse', (request, { statusCode }, done) => {
    if (statusCode === 401 && sentSecret(request) && mayBeBanned(request.address)) {
      guard.blame(request.addressSubject);
    }
    done();
  });
  runWhileOpen(app, guard);
}

const sentSecret = ({ headers, routeOptions }: FastifyRequest): boolean =>
  headers.authorization !== undefined || routeOptions.config.isSignIn === true;
