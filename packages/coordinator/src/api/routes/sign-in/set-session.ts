/** Hands a new session to the browser. */
import type { FastifyReply } from 'fastify';
import type { ApiContext } from '../../http/context.ts';
import { deviceCookie, isOverHttps, sessionCookie } from '../../http/cookie.ts';
import type { NewSession } from '../../../manage/sign-in/sessions.ts';

export function setSession(
  reply: FastifyReply,
  { id, endsAt, token }: NewSession,
  { settings, clock, secretBox }: ApiContext,
): void {
  const seconds = Math.floor((endsAt.getTime() - clock()) / 1_000);
  const isSecure = isOverHttps(reply.request, settings.publicUrl);
  reply.header('set-cookie', sessionCookie(id, seconds, isSecure));
  if (token.account !== null)
    reply.header('set-cookie', deviceCookie(secretBox, token.account, isSecure));
}
