/** The alert routing tree. */
import {
  Routing,
  RoutingInput,
  RoutingResource,
  TrustMonitorError,
  channelsOf,
  completeRouting,
  writtenRouting,
} from '@trustmonitor/protocol';
import type { FastifyReply } from 'fastify';
import { digestOfState } from '../../../runtime/state-digest.ts';
import { lock } from '../../../store/advisory-locks.ts';
import { selectRouting, upsertRouting } from '../../../alerts/alerts-table.ts';
import { insertAudit, type Actor } from '../../../store/audit.ts';
import { selectChannels } from '../../../store/channels.ts';
import type { Queryable } from '../../../store/database.ts';
import type { ApiContext, Router } from '../context.ts';
import { endpoints } from '../endpoints.ts';
import { PreconditionHeaders, requireUnchanged, etagOfDigest } from '../preconditions.ts';
import { acceptEitherForm } from '../written.ts';

export function routingRoutes(app: Router, { database }: ApiContext): void {
  const api = endpoints(app, 'routing');
  api.get('/v1/routing', {
    scope: 'channels:read',
    summary: 'Show alert routing; empty: every channel gets every alert',
    response: { 200: RoutingResource },
    handler: async (_request, reply) => sendRouting(reply, (await selectRouting(database)) ?? {}),
  });

  api.put('/v1/routing', {
    scope: 'channels:write',
    summary: 'Replace alert routing',
    headers: PreconditionHeaders,
    body: RoutingInput,
    response: { 200: RoutingResource },
    preValidation: acceptEitherForm(Routing, writtenRouting, () => selectRouting(database)),
    handler: async ({ body, actor, headers }, reply) => {
      const routing = completeRouting(body);
      await database.transaction(async (tx) => {
        await lock(tx, 'telling');
        requireUnchanged(headers, etagOf((await selectRouting(tx)) ?? {}), 'the routing');
        requireNamedChannels(body, await selectChannels(tx), '');
        await writeRouting(tx, routing, actor);
      });
      return sendRouting(reply, routing);
    },
  });
}

/** Writes the tree, unless it is unchanged. */
export async function writeRouting(tx: Queryable, routing: Routing, actor: Actor): Promise<void> {
  const stored = await selectRouting(tx);
  const [before, after] = [digestOfState(stored ?? {}), digestOfState(routing)];
  if (stored !== null && before === after) return;
  await upsertRouting(tx, routing);
  const entry = { actor, action: 'routing.updated', subject: 'routing' };
  await insertAudit(tx, { ...entry, before: stored === null ? null : before, after });
}

/** A route to a missing channel would lose alerts silently. `at` is the tree's pointer. */
export function requireNamedChannels(
  input: RoutingInput,
  channels: readonly { readonly id: string }[],
  at: string,
): void {
  const fields = channelsOf(input, at)
    .filter(({ channel }) => !channels.some(({ id }) => id === channel))
    .map(({ channel, pointer }) => ({ pointer, detail: `there is no channel ${channel}` }));
  const [first] = fields;
  if (first === undefined) return;
  throw new TrustMonitorError('input.invalid', first.detail, {
    fields,
    where: first.pointer,
    hint: 'Create it first: PUT /v1/channels/ID, or `notifications` of the same file.',
  });
}

function sendRouting(reply: FastifyReply, routing: Routing): RoutingResource {
  reply.header('etag', etagOf(routing));
  return { ...routing, spec: writtenRouting(routing) };
}

const etagOf = (routing: Routing): string => etagOfDigest(digestOfState(routing));
