/** Describes the browser behind a request. */
import type { FastifyRequest } from 'fastify';
import type { ApiContext } from '../../http/context.ts';
import { actorOf } from '../../http/caller.ts';
import { deviceOf, type Visitor } from '../../../manage/sign-in/visitor.ts';
import { requireSameOrigin } from '../../http/same-origin.ts';

/** Throws `auth.forbidden` for a write from another site, so `origin` is the console's own. */
export function visitorOf(request: FastifyRequest, { settings }: ApiContext): Visitor {
  requireSameOrigin(request);
  return {
    actorNamed: (name) => actorOf(request, name),
    client: request.addressSubject,
    origin: request.headers.origin ?? new URL(settings.publicUrl).origin,
    device: deviceOf(request.headers['user-agent']),
  };
}
