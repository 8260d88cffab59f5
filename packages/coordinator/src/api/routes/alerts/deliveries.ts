/** Test notifications, and the delivery history of a channel. */
import {
  ChannelInput,
  ChannelSample,
  ChannelSampleInput,
  ChannelTest,
  DeliveryResource,
  PageOf,
  PageQuery,
  Slug,
  Strict,
  covers,
} from '@trustmonitor/protocol';
import {
  selectDeliveryPage,
  type StoredDelivery,
} from '../../../recipients/channels/deliveries-table.ts';
import { requireChannel } from '../../../recipients/channels/change-channel.ts';
import { sampleMessages } from '../../../notifying/preview/sample-messages.ts';
import { buildStory, type Message } from '../../../messages/story.ts';
import type { ApiContext, Router } from '../../http/context.ts';
import { endpoints } from '../../http/endpoints.ts';
import { paginate } from '../../http/pagination.ts';
import { sendTest, testSettings } from '../../../recipients/channels/test-channel.ts';

const Path = Strict({ id: Slug });
const BY_NUMBER = { key: 'number', pattern: /^[1-9]\d{0,15}$/ } as const;

export function deliveryRoutes(app: Router, context: ApiContext): void {
  const api = endpoints(app, 'channels');
  const { database } = context;

  api.post('/v1/channels/:id/test', {
    scope: 'channels:write',
    summary: 'Send a test notification and return the outcome',
    params: Path,
    response: { 200: DeliveryResource },
    handler: async ({ params, actor }) =>
      showDelivery(await sendTest(context, await requireChannel(database, params.id), actor)),
  });

  api.post('/v1/channel-tests', {
    scope: 'channels:write',
    summary: 'Send a test notification with settings that are not saved',
    body: ChannelInput,
    response: { 200: ChannelTest },
    handler: ({ body, actor }) => testSettings(context, body, actor),
  });

  api.post('/v1/channel-samples', {
    scope: 'monitors:read',
    summary: 'Show an imagined outage and its recovery as a limited channel would get them',
    body: ChannelSampleInput,
    response: { 200: ChannelSample },
    handler: ({ body }) =>
      sampleMessages(database, body, {
        apiUrl: context.settings.publicUrl,
        nowMs: context.clock(),
      }),
  });

  api.get('/v1/channels/:id/deliveries', {
    scope: 'channels:read',
    summary: 'List the deliveries of a channel, newest first',
    params: Path,
    querystring: PageQuery,
    response: { 200: PageOf(DeliveryResource) },
    handler: async ({ params, query, token }) => {
      await requireChannel(database, params.id);
      const page = await paginate(query, BY_NUMBER, (before, limit) =>
        selectDeliveryPage(database, params.id, before, limit),
      );
      // A subject says what an incident is about.
      const hasSubjects = covers(token?.scopes ?? [], 'incidents:read');
      const data = page.data.map(({ payload, ...row }) =>
        Object.assign(showDelivery(row), hasSubjects ? readSubject(payload) : {}),
      );
      return { ...page, data };
    },
  });
}

function readSubject(payload: unknown): Pick<DeliveryResource, 'subject'> {
  try {
    return { subject: buildStory(payload as Message).title };
  } catch {
    // A message that cannot be written must still be listed, with its error.
    return {};
  }
}

export function showDelivery({
  number: _number,
  endedAt,
  ...row
}: StoredDelivery): DeliveryResource {
  return {
    ...row,
    createdAt: row.createdAt.toISOString(),
    endedAt: endedAt?.toISOString() ?? null,
    nextAttemptAt: endedAt === null ? row.nextAttemptAt.toISOString() : null,
  };
}
