/** Notification channels. */
import {
  Channel,
  ChannelInput,
  PageOf,
  PageQuery,
  Slug,
  Strict,
  TrustMonitorError,
  channelsOf,
  covers,
} from '@trustmonitor/protocol';
import type { FastifyReply } from 'fastify';
import { digestOfChannel, writeChannel } from '../../../alerts/channels/channels.ts';
import { lock, lockById } from '../../../store/advisory-locks.ts';
import { selectRouting } from '../../../alerts/alerts-table.ts';
import { insertAudit } from '../../../store/audit.ts';
import {
  deleteChannel,
  selectChannel,
  selectChannelPage,
  selectMonitorsNotifying,
  type StoredChannel,
} from '../../../store/channels.ts';
import type { Queryable } from '../../../store/database.ts';
import type { StoredToken } from '../access/tokens-table.ts';
import type { ApiContext, Router } from '../context.ts';
import { NO_CONTENT, paginate, BY_SLUG } from '../page.ts';
import { PreconditionHeaders, requireUnchanged, etagOfDigest } from '../preconditions.ts';
import { found, requireSameId } from '../../errors.ts';

const tags = ['channels'];
const READ = { scope: 'channels:read' as const };
const WRITE = { scope: 'channels:write' as const };
const Path = Strict({ id: Slug });

export function channelRoutes(app: Router, context: ApiContext): void {
  readRoutes(app, context);
  writeRoutes(app, context);
  deleteRoute(app, context);
}

function readRoutes(app: Router, { database }: ApiContext): void {
  app.get(
    '/v1/channels',
    {
      config: READ,
      schema: {
        summary: 'List notification channels, by id',
        tags,
        querystring: PageQuery,
        response: { 200: PageOf(Channel) },
      },
    },
    ({ query, token }) =>
      paginate(query, BY_SLUG, async (after, limit) =>
        (await selectChannelPage(database, after ?? '', limit)).map((one) => shown(one, token)),
      ),
  );

  app.get(
    '/v1/channels/:id',
    {
      config: READ,
      schema: { summary: 'Show a channel', tags, params: Path, response: { 200: Channel } },
    },
    async ({ params, token }, reply) => {
      const channel = await requireChannel(database, params.id);
      return shown(sendChannel(reply, channel), token);
    },
  );
}

function writeRoutes(app: Router, { database, secretBox }: ApiContext): void {
  app.post(
    '/v1/channels',
    {
      config: WRITE,
      schema: { summary: 'Create a channel', tags, body: ChannelInput, response: { 201: Channel } },
    },
    async ({ body, actor }, reply) => {
      const written = await database.transaction(async (tx) => {
        await lockById(tx, 'channel', body.id);
        if ((await selectChannel(tx, body.id)) !== null) {
          throw new TrustMonitorError('channel.exists', `there is a channel ${body.id} already`, {
            where: '/id',
          });
        }
        return writeChannel(tx, body, null, secretBox, actor);
      });
      reply.status(201).header('location', `/v1/channels/${body.id}`);
      return sendChannel(reply, written);
    },
  );

  app.put(
    '/v1/channels/:id',
    {
      config: WRITE,
      schema: {
        summary: 'Create or replace a channel',
        tags,
        params: Path,
        headers: PreconditionHeaders,
        body: ChannelInput,
        response: { 200: Channel },
      },
    },
    async ({ params: { id }, body, actor, headers }, reply) => {
      requireSameId(body.id, id);
      const written = await database.transaction(async (tx) => {
        await lockById(tx, 'channel', id);
        const stored = await selectChannel(tx, id);
        requireUnchanged(headers, stored && etagOf(stored), id);
        return writeChannel(tx, body, stored, secretBox, actor);
      });
      return sendChannel(reply, written);
    },
  );
}

function deleteRoute(app: Router, { database }: ApiContext): void {
  app.delete(
    '/v1/channels/:id',
    {
      config: WRITE,
      schema: {
        summary: 'Delete a channel',
        tags,
        params: Path,
        headers: PreconditionHeaders,
        response: { 204: NO_CONTENT },
      },
    },
    async ({ params: { id }, actor, headers }, reply) => {
      await database.transaction(async (tx) => {
        // Prevents new references to it until it is deleted.
        await lock(tx, 'telling');
        await lockById(tx, 'channel', id);
        const stored = await requireChannel(tx, id);
        requireUnchanged(headers, etagOf(stored), id);
        await requireUnused(tx, id);
        await deleteChannel(tx, id);
        const before = digestOfChannel(stored);
        await insertAudit(tx, { actor, action: 'channel.deleted', subject: id, before });
      });
      return reply.status(204).send(null);
    },
  );
}

export async function requireChannel(db: Queryable, id: string): Promise<StoredChannel> {
  return found(await selectChannel(db, id), `channel ${id}`);
}

const etagOf = (channel: StoredChannel): string => etagOfDigest(digestOfChannel(channel));

function sendChannel(reply: FastifyReply, channel: StoredChannel): Channel {
  reply.header('etag', etagOf(channel));
  return channel.definition;
}

/**
 * A webhook's path is a credential, so only tokens that may edit channels see it. Other types show
 * references to their secrets.
 */
function shown(channel: Channel, token: StoredToken | null): Channel {
  if (channel.type !== 'webhook') return channel;
  if (token !== null && covers(token.scopes, 'channels:write')) return channel;
  return { ...channel, url: `${new URL(channel.url).origin}/...` };
}

/** A monitor that refers to a deleted channel would silently lose its notifications. */
async function requireUnused(tx: Queryable, id: string): Promise<void> {
  const routing = channelsOf((await selectRouting(tx)) ?? {});
  if (routing.some(({ channel }) => channel === id)) {
    throw new TrustMonitorError('channel.busy', `the routing names ${id}`, {
      hint: 'Remove the channel from the routing first: PUT /v1/routing.',
    });
  }
  const monitors = await selectMonitorsNotifying(tx, id, 5);
  if (monitors.length === 0) return;
  throw new TrustMonitorError('channel.busy', `${monitors.join(', ')} would lose notifications`, {
    hint: 'Remove the channel from their alerts first.',
  });
}
