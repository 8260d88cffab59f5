/**
 * An earlier `log audit` takes a signed document that it cannot read for a forgery. An error in its place ends the
 * audit without a verdict.
 */
import { PAYLOAD_TYPES, TrustMonitorError, type Envelope } from '@trustmonitor/protocol';
import type { FastifyInstance, FastifyRequest } from 'fastify';

/** Before 0.10.0. */
const OLD_USER_AGENTS = new Set(['trustmonitor-cli', 'trustmonitor-cli/2', 'trustmonitor-cli/3']);

/** Every release knows this code. */
const describeTooOld = () =>
  new TrustMonitorError('input.invalid', 'this trustmonitor is too old for the log: update it', {
    hint: 'This is not a finding about the log. Run the command again with the newest release.',
  });

export function refuseOldAuditors(app: FastifyInstance): void {
  app.addHook('onRequest', ({ headers, routeOptions }, _reply, done) => {
    const isOld = OLD_USER_AGENTS.has(headers['user-agent'] ?? '');
    const isRefused = isOld && routeOptions.url?.startsWith('/log/') === true;
    done(isRefused ? describeTooOld() : undefined);
  });
}

/** 0.10.0 and 0.11.0 read every document but a report with unobserved time. Throws `input.invalid`. */
export function requireAuditable(
  { headers }: FastifyRequest,
  documents: readonly Envelope[],
): void {
  if (headers['user-agent'] === 'trustmonitor-cli/4' && documents.some(listsUnobserved))
    throw describeTooOld();
}

function listsUnobserved({ payloadType, payload }: Envelope): boolean {
  if (payloadType !== PAYLOAD_TYPES.record) return false;
  const { predicate } = JSON.parse(Buffer.from(payload, 'base64').toString()) as {
    predicate?: object;
  };
  return predicate !== undefined && 'unobserved' in predicate;
}
