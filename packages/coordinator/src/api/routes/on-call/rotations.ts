/** What monitors files hold of on-call: rotations, and the personal channels that they give out. */
import {
  ListedPersonalChannel,
  ListedRotation,
  PageOf,
  PageQuery,
  Rotation,
  RotationConversion,
  Slug,
  Strict,
  covers,
} from '@trustmonitor/protocol';
import { digestOfState } from '../../../platform/runtime/state-digest.ts';
import type { ApiContext, Router } from '../../http/context.ts';
import { endpoints } from '../../http/endpoints.ts';
import { PreconditionHeaders, etagOfDigest, requireUnchanged } from '../../http/preconditions.ts';
import { requireSameId } from '../../../platform/runtime/input-errors.ts';
import type { StoredToken } from '../../../platform/accounts/tokens-table.ts';
import { readCalendar } from '../../../alerting/on-call/calendar-reader.ts';
import { planConversion } from '../../../alerting/on-call/conversion.ts';
import { loadPeople } from '../../../alerting/on-call/people.ts';
import { selectRotations } from '../../../alerting/on-call/rotations-table.ts';
import {
  HIDDEN_PATH,
  removeRotation,
  requireRotation,
  saveRotation,
} from '../../../alerting/on-call/rotations.ts';
import { BY_SLUG, paginate } from '../../http/pagination.ts';
import { removeFiled, selectFiled } from '../../../alerting/on-call/filed-channels.ts';

const Path = Strict({ id: Slug });

export function rotationRoutes(app: Router, context: ApiContext): void {
  const { database } = context;
  const api = endpoints(app, 'on-call');

  api.get('/v1/rotations', {
    scope: 'channels:read',
    summary: 'List rotations, by id',
    querystring: PageQuery,
    response: { 200: PageOf(ListedRotation) },
    handler: ({ query, token }) =>
      paginate(query, BY_SLUG, async (after, limit) => {
        const all = (await selectRotations(database)).map((one) => ({
          ...shown(one.definition, token),
          owner: one.owner,
        }));
        return all.slice(all.findIndex(({ id }) => id === after) + 1).slice(0, limit);
      }),
  });

  api.get('/v1/rotations/:id', {
    scope: 'channels:read',
    summary: 'Show a rotation',
    params: Path,
    response: { 200: Rotation },
    handler: async ({ params, token }, reply) => {
      const { definition } = await requireRotation(database, params.id);
      reply.header('etag', etagOf(definition));
      return shown(definition, token);
    },
  });

  api.get('/v1/rotations/:id/conversion', {
    scope: 'channels:read',
    summary: 'Show a rotation with the turns that its calendar follows, in place of that calendar',
    params: Path,
    response: { 200: RotationConversion },
    handler: async ({ params: { id } }) =>
      planConversion(
        await requireRotation(database, id),
        await loadPeople(database),
        context.clock(),
      ),
  });

  api.put('/v1/rotations/:id', {
    scope: 'channels:write',
    summary: 'Create or replace a rotation, and read its calendar if it has one',
    params: Path,
    headers: PreconditionHeaders,
    body: Rotation,
    response: { 200: Rotation },
    handler: async ({ params: { id }, body, actor, headers }, reply) => {
      requireSameId(body.id, id);
      await saveRotation(context, body, actor, (stored) =>
        requireUnchanged(headers, stored && etagOf(stored), id),
      );
      await readCalendar(context, await requireRotation(database, id));
      reply.header('etag', etagOf(body));
      return body;
    },
  });

  api.delete('/v1/rotations/:id', {
    scope: 'channels:write',
    summary: 'Delete a rotation that no routing rule names',
    params: Path,
    handler: ({ params, actor }) => removeRotation(context, params.id, actor),
  });
}

export function filedChannelRoutes(app: Router, { database }: ApiContext): void {
  const api = endpoints(app, 'on-call');
  api.get('/v1/personal-channels', {
    scope: 'channels:read',
    summary: 'List the personal channels that come from monitors files, by id',
    querystring: PageQuery,
    response: { 200: PageOf(ListedPersonalChannel) },
    handler: ({ query, token }) =>
      paginate(query, BY_SLUG, async (after, limit) => {
        const isAdmin = covers(token?.scopes ?? [], 'admin');
        const all = (await selectFiled(database)).map((one) => {
          const definition = { ...one.definition, owner: one.owner };
          const { channel } = definition;
          if (isAdmin || channel?.type !== 'webhook') return definition;
          return {
            ...definition,
            channel: { ...channel, url: new URL(channel.url).origin + HIDDEN_PATH },
          };
        });
        return all.filter(({ id }) => id > (after ?? '')).slice(0, limit);
      }),
  });

  api.delete('/v1/personal-channels/:id', {
    scope: 'admin',
    summary: 'Delete a personal channel that comes from a monitors file',
    params: Path,
    handler: ({ params, actor }) => removeFiled(database, params.id, actor),
  });
}

const etagOf = (rotation: Rotation): string => etagOfDigest(digestOfState(rotation));

function shown(rotation: Rotation, token: StoredToken | null): Rotation {
  if (rotation.ical === undefined || covers(token?.scopes ?? [], 'channels:write')) return rotation;
  const { protocol, host } = new URL(rotation.ical);
  return { ...rotation, ical: `${protocol}//${host}${HIDDEN_PATH}` };
}
