/** The caller's own channels and calendar. */
import {
  DeliveryResource,
  OnCallPreferences,
  OwnOnCall,
  PersonalChannelInput,
  PersonalOrderInput,
  Slug,
  Strict,
  TrustMonitorError,
  Uuid7,
} from '@trustmonitor/protocol';
import type { FastifyRequest } from 'fastify';
import { selectFailingChannels } from '../../../recipients/channels/deliveries-table.ts';
import { showDelivery } from '../alerts/deliveries.ts';
import Type from 'typebox';
import { linkChatUser, unlinkChatUser } from '../../../recipients/on-call/chat-users.ts';
import { listWays } from '../../../recipients/on-call/personal-input.ts';
import { selectChannels } from '../../../platform/store/channels.ts';
import type { ApiContext, Router } from '../../http/context.ts';
import { endpoints } from '../../http/endpoints.ts';
import { found } from '../../../platform/runtime/input-errors.ts';
import { calendarUrl } from '../../../recipients/on-call/own-calendar.ts';
import {
  NO_SENDER,
  addOwnChannel,
  orderOwnChannels,
  removeOwnChannel,
  renewOwnCalendar,
  requirePerson,
  setOwnPaging,
  setShiftNotice,
  testOwnChannel,
  type Self,
} from '../../../recipients/on-call/own-channels.ts';
import type { Person } from '../../../recipients/on-call/people.ts';
import { CHANGES_SETTINGS } from '../../http/gap-review.ts';
import { findOwnPaging } from '../../../notifying/coverage/own-paging.ts';
import { describeAct } from '../../../platform/runtime/describe-act.ts';

const Path = Strict({ id: Slug });
const AddQuery = Strict({
  test: Type.Optional(
    Type.Boolean({ description: 'Send a test first, and add nothing if it fails.' }),
  ),
  keepMail: Type.Optional(
    Type.Boolean({ description: 'Keep the default mail beside your first channel.' }),
  ),
});
const ANYBODY = { scope: 'token', teams: 'shared' } as const;
/** A viewer does not spend the team's SMS. */
const RESPONDER = { scope: 'incidents:write', teams: 'shared' } as const;

function selfIn(
  context: ApiContext,
  { token, actor }: Pick<FastifyRequest, 'token' | 'actor'>,
): Self {
  const account = token?.account ?? null;
  if (account !== null) return { ...context, account, actor };
  throw new TrustMonitorError('auth.forbidden', 'a token has no personal channels or calendar', {
    hint: 'Sign in to the console with your account, and open On call.',
  });
}

const FAILING = 'Its last message did not arrive. Send a test to see why.';

async function show(
  { database, secretBox, settings, clock }: ApiContext,
  person: Person,
): Promise<OwnOnCall> {
  const failing = await selectFailingChannels(database);
  return {
    channels: person.channels
      .filter(({ isDefault, stored }) => !isDefault || stored !== null)
      .map(({ id, label, afterMs, isDefault, stored }) => ({
        id,
        label,
        afterMs,
        default: isDefault,
        problem: stored === null ? NO_SENDER : failing.includes(id) ? FAILING : null,
      })),
    notifyAtShiftStart: person.announced !== null,
    pagedFor: await findOwnPaging(database, person, clock()),
    ways: listWays(await selectChannels(database)),
    chatUsers: person.chatUsers.map(({ link, service, name }) => ({ id: link, service, name })),
    calendarUrl: calendarUrl(secretBox, settings.publicUrl, person),
  };
}

export function ownOnCallRoutes(app: Router, context: ApiContext): void {
  const api = endpoints(app, 'on-call');
  const response = { 200: OwnOnCall };

  api.get('/v1/on-call/me', {
    ...ANYBODY,
    summary: 'Show your personal channels, and the address of your calendar',
    response,
    handler: async (request) =>
      show(context, await requirePerson(context.database, selfIn(context, request).account)),
  });

  api.post('/v1/on-call/me/calendar', {
    ...ANYBODY,
    summary: 'Replace the address of your calendar',
    response,
    review: () =>
      describeAct('Replace', 'address', 'of your calendar', [
        'Calendars that subscribe to the old one get no more updates.',
      ]),
    handler: async (request) => show(context, await renewOwnCalendar(selfIn(context, request))),
  });

  api.put('/v1/on-call/me/preferences', {
    ...ANYBODY,
    summary: 'Choose whether you are notified when your shift starts',
    body: OnCallPreferences,
    response,
    handler: async (request) =>
      show(
        context,
        await setShiftNotice(selfIn(context, request), request.body.notifyAtShiftStart),
      ),
  });

  api.put('/v1/on-call/me/paging', {
    ...RESPONDER,
    summary: 'Choose whether every outage pages you, or only those that are routed to you',
    body: Strict({ pagedFor: Type.Enum(['all', 'routed']) }),
    response,
    handler: async (request) =>
      show(context, await setOwnPaging(selfIn(context, request), request.body.pagedFor)),
  });

  ownChannelRoutes(app, context);
  chatUserRoutes(app, context);
}

function chatUserRoutes(app: Router, context: ApiContext): void {
  const api = endpoints(app, 'on-call');

  api.post('/v1/on-call/me/chat-users', {
    ...RESPONDER,
    summary: 'Let a user of Slack or Telegram answer in your name',
    body: Strict({
      code: Type.String({ maxLength: 4_096, description: 'From the link that the chat sent you.' }),
    }),
    response: { 200: OwnOnCall },
    handler: async (request) =>
      show(context, await linkChatUser(selfIn(context, request), request.body.code)),
  });

  api.delete('/v1/on-call/me/chat-users/:id', {
    ...ANYBODY,
    summary: 'Unlink a chat user from your account',
    params: Strict({ id: Uuid7 }),
    review: () =>
      describeAct('Unlink', 'chat user', null, ['Its answers to alerts no longer count as yours.']),
    handler: async (request) => {
      await unlinkChatUser(selfIn(context, request), request.params.id);
    },
  });
}

function ownChannelRoutes(app: Router, context: ApiContext): void {
  const api = endpoints(app, 'on-call');
  const response = { 200: OwnOnCall };

  api.post('/v1/on-call/me/channels', {
    ...RESPONDER,
    summary: 'Add a personal channel',
    querystring: AddQuery,
    body: PersonalChannelInput,
    response,
    handler: async (request) =>
      show(context, await addOwnChannel(selfIn(context, request), request.body, request.query)),
  });

  api.put('/v1/on-call/me/order', {
    ...RESPONDER,
    summary: 'Set when each of your personal channels is notified',
    body: PersonalOrderInput,
    response,
    handler: async (request) =>
      show(context, await orderOwnChannels(selfIn(context, request), request.body)),
  });

  api.delete('/v1/on-call/me/channels/:id', {
    config: CHANGES_SETTINGS,
    ...ANYBODY,
    summary: 'Remove a personal channel, and end the links that it carried',
    params: Path,
    review: () =>
      describeAct('Remove', 'channel', null, [
        'You are not notified there any more, and the links in its messages stop working.',
      ]),
    handler: (request) => removeOwnChannel(selfIn(context, request), request.params.id),
  });

  api.post('/v1/on-call/me/channels/:id/test', {
    ...RESPONDER,
    summary: 'Send a test notification to a personal channel, and return the outcome',
    params: Path,
    response: { 200: DeliveryResource },
    handler: async (request) => {
      const { id } = request.params;
      const { channels } = await requirePerson(context.database, selfIn(context, request).account);
      const channel = found(
        channels.find((one) => one.id === id),
        `channel ${id} of yours`,
      );
      return showDelivery(await testOwnChannel(selfIn(context, request), channel));
    },
  });
}
