/** What signed links open without a sign-in: acknowledging, and a person's calendar. No GET changes anything. */
import { Strict, TrustMonitorError } from '@trustmonitor/protocol';
import type { FastifyReply, FastifyRequest } from 'fastify';
import Type from 'typebox';
import { hashToken } from '../../../platform/runtime/token.ts';
import { orRemembered } from '../../../platform/store/or-remembered.ts';
import { PUBLIC_PAGE, secured } from '../../http/browser.ts';
import type { ApiContext, Router } from '../../http/context.ts';
import { actorByToken } from '../../http/caller.ts';
import { found } from '../../../platform/runtime/input-errors.ts';
import { deviceCookie, isDeviceOf, isOverHttps, sessionIdOf } from '../../http/cookie.ts';
import { requireSameOrigin } from '../../http/same-origin.ts';
import {
  acknowledgeMessage,
  inStoreOf,
  openLink,
  type AckLink,
} from '../../../notifying/delivery/ack-link.ts';
import type { Person } from '../../../recipients/on-call/people.ts';
import { calendarAt } from '../../../recipients/on-call/own-calendar.ts';
import { ACK_POLICY, ackPage, type Asking } from './ack-page.ts';
import type { Actor } from '../../../platform/store/audit.ts';
import { openAlertStores } from '../answer-alerts.ts';

const SESSION_LIMIT_MS = 8_000;

const options = {
  ...PUBLIC_PAGE,
  schema: { hide: true, params: Strict({ secret: Type.String() }) },
};
type Posted = {
  Params: { secret: string };
  Querystring: { from?: string };
  Body: string | undefined;
};

export function calendarLinkRoutes(app: Router, { database, secretBox, clock }: ApiContext): void {
  app.get('/calendars/:secret/on-call.ics', options, async ({ params }, reply) => {
    const calendar = await calendarAt(database, secretBox, params.secret, clock());
    const text = found(calendar, 'calendar at this address');
    return reply
      .type('text/calendar; charset=utf-8')
      .header('cache-control', 'no-store')
      .send(text);
  });
}

export function ackLinkRoutes(app: Router, context: ApiContext): void {
  app.get('/ack/:secret', options, async (request, reply) => {
    const link = await open(context, request.params.secret);
    const person = link?.person ?? null;
    const isKnown = person !== null && (await isTheirs(request, person, context));
    return show(reply, link, isKnown ? 'nothing' : 'number', context);
  });

  app.post('/ack/:secret/session', options, async (request, reply) => {
    requireSameOrigin(request);
    const visitor = await findVisitor(request, context);
    const link = found(await open(context, request.params.secret, visitor), 'such link');
    const { person } = link;
    const isKnown = person !== null && (await isTheirs(request, person, context));
    const token = person === null ? visitor : isKnown ? person.token : undefined;
    if (token === undefined) {
      throw new TrustMonitorError('auth.missing', 'this browser is not known as the recipient’s');
    }
    await acknowledgeLink(context, link, actorByToken(request, token));
    return (person === null ? reply : remember(reply, person, context)).status(204).send();
  });

  // The buttons of push notifications send bodies of any type.
  void app.register((scope, _options, done) => {
    scope.removeAllContentTypeParsers();
    scope.addContentTypeParser('*', { parseAs: 'string' }, (_request, body, parsed) =>
      parsed(null, body),
    );
    scope.post<Posted>('/ack/:secret', options, (request, reply) => take(request, reply, context));
    done();
  });
}

/** Takes the page's form, or the POST of a notification's button. */
async function take(request: FastifyRequest<Posted>, reply: FastifyReply, context: ApiContext) {
  const link = await open(context, request.params.secret);
  if (link === null) return show(reply, null, 'nothing', context);
  const { person } = link;
  if (person === null) return show(reply.status(403), link, 'nothing', context);
  const typed = new URLSearchParams(request.body).get('number');
  const isPerson = typed?.trim() === link.number || (await isTheirs(request, person, context));
  const isButton = link.takesPost && request.query.from === undefined;
  if (!isPerson && !isButton) {
    return show(reply.status(422), link, typed === null ? 'number' : 'number again', context);
  }
  await acknowledgeLink(context, link, actorByToken(request, person.token), !isPerson);
  if (isPerson) remember(reply, person, context);
  return show(reply, await open(context, request.params.secret), 'nothing', context);
}

const open = (context: ApiContext, secret: string, visitor?: Person['token']) =>
  openLink({ ...context, ...openAlertStores(context) }, secret, visitor);

/** The button of a notification shows no list of its alerts. */
function acknowledgeLink(
  context: ApiContext,
  link: AckLink,
  actor: Actor,
  isButton = false,
): Promise<void> {
  const by = { actor, atMs: context.clock() };
  return inStoreOf(openAlertStores(context), link, (store) =>
    acknowledgeMessage(store, link.alerts, by, isButton ? link.channel : undefined),
  );
}

type Visit = Pick<FastifyRequest, 'headers' | 'protocol' | 'host'>;

/** The token of the browser's session. */
async function findVisitor(request: Visit, { database, tokens, settings }: ApiContext) {
  const id = sessionIdOf(request, isOverHttps(request, settings.publicUrl));
  if (id === null) return undefined;
  // A personal link works without a session, so one that cannot be looked up must not stop it.
  return (await orRemembered(tokens.useSession(database, hashToken(id)), null, SESSION_LIMIT_MS))
    ?.token;
}

/** Whether the recipient has signed in or acknowledged in this browser. */
async function isTheirs(request: Visit, person: Person, context: ApiContext): Promise<boolean> {
  const isSecure = isOverHttps(request, context.settings.publicUrl);
  if (isDeviceOf(request, context.secretBox, person.id, isSecure)) return true;
  return (await findVisitor(request, context))?.account === person.id;
}

function remember(reply: FastifyReply, person: Person, { secretBox, settings }: ApiContext) {
  const isSecure = isOverHttps(reply.request, settings.publicUrl);
  return reply.header('set-cookie', deviceCookie(secretBox, person.id, isSecure));
}

function show(reply: FastifyReply, link: AckLink | null, asking: Asking, { settings }: ApiContext) {
  return secured(link === null ? reply.status(404) : reply, ACK_POLICY)
    .type('text/html; charset=utf-8')
    .header('cache-control', 'no-store')
    .send(ackPage(link, settings.publicUrl, asking));
}
