/**
 * `log audit` before 0.10.0 takes a signed document that it cannot read for a forgery. An error in its place ends the
 * audit without a verdict.
 */
import { TrustMonitorError } from '@trustmonitor/protocol';
import type { FastifyInstance } from 'fastify';

const OLD_USER_AGENTS = new Set(['trustmonitor-cli', 'trustmonitor-cli/2', 'trustmonitor-cli/3']);

/** Every release knows this code. */
const describeTooOld = () =>
  new TrustMonitorError('input.invalid', 'this trustmonitor is too old for the log: update it', {
    hint: 'This is no finding about the log. Run the command again with the newest release.',
  });

export function refuseOldAuditors(app: FastifyInstance): void {
  app.addHook('onRequest', ({ headers, routeOptions }, _reply, done) => {
    const isOld = OLD_USER_AGENTS.has(headers['user-agent'] ?? '');
    const isRefused = isOld && routeOptions.url?.startsWith('/log/') === true;
    done(isRefused ? describeTooOld() : undefined);
  });
}
