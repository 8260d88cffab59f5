/** Sign-in to an account, and changes to one's own passkeys, password and second factor. */
import {
  AccountResource,
  JoinInput,
  LinkInput,
  LinkResource,
  PasskeyInput,
  PasskeyOptions,
  PasskeySignIn,
  PasswordInput,
  PasswordSignIn,
  ResetInput,
  SessionResource,
  Strict,
  TotpInput,
  TotpOffer,
  Uuid7,
} from '@trustmonitor/protocol';
import type { FastifyRequest } from 'fastify';
import { KEYS_BODY } from '../../http/body/rules.ts';
import type { ApiContext, Router } from '../../http/context.ts';
import { endpoints, type Endpoints } from '../../http/endpoints.ts';
import { describeLink, join } from '../../../manage/sign-in/accounts/join.ts';
import { requestReset } from '../../../manage/sign-in/accounts/links.ts';
import {
  addPasskey,
  beginPasskey,
  beginTotp,
  describeAccount,
  disableTotp,
  enableTotp,
  removePasskey,
  removePassword,
  setPassword,
  type Caller,
} from '../../../manage/sign-in/accounts/own-account.ts';
import { requestOptions } from '../../../manage/sign-in/accounts/passkeys.ts';
import { signInByPasskey, signInByPassword } from '../../../manage/sign-in/accounts/sign-in.ts';
import { sendSession } from './show-session.ts';
import { visitorOf } from './visitor.ts';
import { describeAct } from '../../../platform/runtime/describe-act.ts';
import { found } from '../../../platform/runtime/input-errors.ts';

const SIGN_IN = { scope: 'public', config: { isSignIn: true } } as const;
const WITH_PASSKEY = { ...SIGN_IN, config: { ...SIGN_IN.config, body: KEYS_BODY } } as const;
const OWN = { scope: 'token', teams: 'shared' } as const;

export function accountRoutes(app: Router, context: ApiContext): void {
  signInRoutes(endpoints(app, 'session'), context);
  linkRoutes(endpoints(app, 'session'), context);
  passwordRoutes(endpoints(app, 'account'), context);
  passkeyRoutes(endpoints(app, 'account'), context);
}

function signInRoutes(api: Endpoints, context: ApiContext): void {
  api.post('/v1/session/password', {
    ...SIGN_IN,
    operationId: 'signInByPassword',
    summary: 'Sign in with an email address and a password',
    body: PasswordSignIn,
    response: { 201: SessionResource },
    handler: async (request, reply) => {
      const begun = await signInByPassword(context, request.body, visitorOf(request, context));
      return sendSession(reply, begun, context);
    },
  });

  api.post('/v1/session/passkey-options', {
    scope: 'public',
    operationId: 'beginSignInByPasskey',
    summary: 'Get a challenge to sign in with a passkey',
    response: { 200: PasskeyOptions },
    handler: (request) => requestOptions(context, visitorOf(request, context)),
  });

  api.post('/v1/session/passkey', {
    ...WITH_PASSKEY,
    operationId: 'signInByPasskey',
    summary: 'Sign in with a passkey',
    body: PasskeySignIn,
    response: { 201: SessionResource },
    handler: async (request, reply) => {
      const begun = await signInByPasskey(context, request.body, visitorOf(request, context));
      return sendSession(reply, begun, context);
    },
  });
}

function linkRoutes(api: Endpoints, context: ApiContext): void {
  api.post('/v1/session/link', {
    ...SIGN_IN,
    operationId: 'describeLink',
    summary: 'Show whom an invitation or a reset link is for, without using it',
    body: LinkInput,
    response: { 200: LinkResource },
    handler: (request) => describeLink(context, request.body.link, visitorOf(request, context)),
  });

  api.post('/v1/session/join', {
    ...WITH_PASSKEY,
    operationId: 'signInByLink',
    summary: 'Use an invitation or a reset link: set a passkey or a password, and sign in',
    body: JoinInput,
    response: { 201: SessionResource },
    handler: async (request, reply) =>
      sendSession(reply, await join(context, request.body, visitorOf(request, context)), context),
  });

  api.post('/v1/session/reset', {
    scope: 'public',
    operationId: 'requestReset',
    summary: 'Mail a reset link; the response is the same whether the account exists or not',
    body: ResetInput,
    response: { 202: Strict({}) },
    handler: async (request, reply) => {
      await requestReset(context, request.body.email, visitorOf(request, context));
      return reply.status(202).send({});
    },
  });
}

type Request = Pick<FastifyRequest, 'token' | 'permission' | 'actor'>;

const callerOf = ({ token, permission, actor }: Request): Caller => ({
  account: token?.account ?? null,
  session: permission?.grant.session ?? null,
  actor,
});

function passwordRoutes(api: Endpoints, context: ApiContext): void {
  const shown = (request: Request) => describeAccount(context.database, callerOf(request));

  api.get('/v1/account', {
    ...OWN,
    summary: 'Show how the caller can sign in',
    response: { 200: AccountResource },
    handler: shown,
  });

  api.put('/v1/account/password', {
    ...OWN,
    summary: "Set the caller's password, and end their other sessions",
    body: PasswordInput,
    response: { 200: AccountResource },
    handler: async (request) => {
      await setPassword(context, callerOf(request), request.body.password);
      return shown(request);
    },
  });

  api.delete('/v1/account/password', {
    ...OWN,
    summary: "Remove the caller's password and its second factor",
    review: () =>
      describeAct('Remove', 'password', null, [
        'You then sign in only with passkeys. Your authenticator app is removed too.',
      ]),
    handler: (request) => removePassword(context, callerOf(request)),
  });

  api.post('/v1/account/totp', {
    ...OWN,
    operationId: 'beginAccountTotp',
    summary: 'Get a secret for an authenticator app; nothing is stored yet',
    response: { 200: TotpOffer },
    handler: (request) => beginTotp(context, callerOf(request)),
  });

  api.put('/v1/account/totp', {
    ...OWN,
    summary: 'Require a code from an authenticator app with the password',
    body: TotpInput,
    response: { 200: AccountResource },
    handler: async (request) => {
      await enableTotp(context, callerOf(request), request.body);
      return shown(request);
    },
  });

  api.delete('/v1/account/totp', {
    ...OWN,
    summary: 'Stop requiring a code with the password',
    review: () =>
      describeAct('Remove', 'authenticator app', null, ['Your password alone then signs you in.']),
    handler: (request) => disableTotp(context, callerOf(request)),
  });
}

function passkeyRoutes(api: Endpoints, context: ApiContext): void {
  api.post('/v1/account/passkey-options', {
    ...OWN,
    operationId: 'beginAccountPasskey',
    summary: 'Get a challenge to create a passkey',
    response: { 200: PasskeyOptions },
    handler: (request) => beginPasskey(context, callerOf(request), visitorOf(request, context)),
  });

  api.post('/v1/account/passkeys', {
    ...OWN,
    summary: 'Add a passkey',
    body: PasskeyInput,
    response: { 201: AccountResource },
    handler: async (request, reply) => {
      const caller = callerOf(request);
      await addPasskey(context, caller, request.body.passkey, visitorOf(request, context));
      return reply.status(201).send(await describeAccount(context.database, caller));
    },
  });

  api.delete('/v1/account/passkeys/:id', {
    ...OWN,
    summary: 'Remove a passkey',
    params: Strict({ id: Uuid7 }),
    review: async (request) => {
      const { id } = request.params;
      const { passkeys } = await describeAccount(context.database, callerOf(request));
      const { name } = found(
        passkeys.find((one) => one.id === id),
        `passkey ${id}`,
      );
      return describeAct('Remove', 'passkey', name, ['You cannot sign in with it any more.']);
    },
    handler: (request) => removePasskey(context, callerOf(request), request.params.id),
  });
}
