/** Notification channels. */
import {
  ChannelApproval,
  Slug,
  Strict,
  WebPushKey,
  WordingPreview,
  WordingPreviewInput,
  CHANNEL_KIND,
} from '@trustmonitor/protocol';
import { selectChannelPage } from '../../../platform/store/channels.ts';
import type { ApiContext, Router } from '../../http/context.ts';
import { endpoints } from '../../http/endpoints.ts';
import { reachIn } from '../../http/access/teams.ts';
import { previewWording } from '../../../notifying/preview/preview-wording.ts';
import { keeping } from '../../http/pagination.ts';
import { etagOfState } from '../../http/preconditions.ts';
import { vapidKeysOf } from '../../../recipients/channels/vapid.ts';
import { isApproved, requireDeletable } from '../../../recipients/channels/change-channel.ts';
import { ResourceRoutes } from '../../http/resources/routes.ts';
import { showAddresses } from '../../../recipients/channels/address-secrets.ts';
import { CHANNELS } from '../../../recipients/channels/resource.ts';
import { describeChannelDeletion } from '../../../manage/references/channel-losses.ts';
import { reachOf } from '../../../platform/teams/index.ts';

const Path = Strict({ id: Slug });

export function channelRoutes(app: Router, context: ApiContext): void {
  const { database } = context;
  const api = endpoints(app, 'channels');

  new ResourceRoutes(api, context, {
    kind: { ...CHANNEL_KIND, written: showAddresses },
    storage: {
      ...CHANNELS,
      requireUnused: (db, { pruned: [id = ''] }) => requireDeletable(db, id),
    },
    show: ({ definition }) => showAddresses(definition),
    etagOf: ({ definition, sealedSecrets }) => etagOfState({ definition, sealedSecrets }),
    existsCode: 'channel.exists',
    reviewDeletion: ({ definition }, { token }) =>
      describeChannelDeletion(database, definition, token && reachOf(token, 'pages:read')),
  })
    .addList({
      teams: 'filtered',
      select: async (after, limit, reach) => {
        const select = keeping(
          (last) => selectChannelPage(database, last ?? '', limit),
          ({ id }) => id,
          (rows) => rows.filter(({ id }) => reach.hasChannel(id)),
        );
        return (await select(after, limit)).map((definition) => ({ definition }));
      },
      show: ({ definition }) => showAddresses(definition),
    })
    .addGet()
    .addWrites();

  api.get('/v1/channels/:id/approval', {
    scope: 'channels:read',
    summary: 'Show whether a channel may carry sign-in links; an admin approves it by writing it',
    params: Path,
    response: { 200: ChannelApproval },
    handler: async ({ params }) => ({ approved: await isApproved(database, params.id) }),
  });

  api.post('/v1/wording/preview', {
    scope: 'incidents:read',
    teams: 'filtered',
    summary: 'Show a wording of alerts on the latest outage, its recovery and a warning',
    body: WordingPreviewInput,
    response: { 200: WordingPreview },
    handler: (request) => previewWording(database, request.body, reachIn(request), context.clock()),
  });

  // Each Web Push subscription is a channel.
  api.get('/v1/web-push/key', {
    scope: 'channels:read',
    teams: 'shared',
    summary: 'Get the public key for Web Push subscriptions',
    response: { 200: WebPushKey },
    handler: () => ({ publicKey: vapidKeysOf(context.secretBox).publicKey }),
  });
}
