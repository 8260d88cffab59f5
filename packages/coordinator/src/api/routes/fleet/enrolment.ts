/** Enrols and revokes agents, renews their broker credentials, and publishes key rings. */
import { verifyWithNkey } from '@trustmonitor/bus';
import { decodeBase64, encodeUtf8, withoutPin } from '@trustmonitor/evidence';
import {
  CredentialRequest,
  CredentialResource,
  JoinRequest,
  JoinedResource,
  KeyRingInput,
  KeyRingResource,
  RootKeyState,
  Slug,
  Strict,
  TrustMonitorError,
  credentialRequestText,
  parseTimestamp,
  VOUCH_ADVICE,
  WARNING_HEADER,
  describeUnvouched,
} from '@trustmonitor/protocol';
import Type from 'typebox';
import { isBadRequest, type Enrolled } from '../../../fleet/enrolment/enrolment.ts';
import { requirePermanent } from '../../../fleet/enrolment/slots.ts';
import { selectEnrolledNkey } from '../../../core/agents/enrolment-table.ts';
import { hasJoined } from '../../../core/agents/revocations.ts';
import { rootKeyState } from '../../../fleet/regions/root-key.ts';
import type { Actor } from '../../../platform/store/audit.ts';
import { KEYS_BODY, ORDINARY_BODY } from '../../http/body/rules.ts';
import type { ApiContext, Router } from '../../http/context.ts';
import { endpoints } from '../../http/endpoints.ts';
import { actorOf } from '../../http/caller.ts';
import { NOT_REHEARSED } from '../../http/act-review.ts';
import { reviewAgentRevocation } from '../../../fleet/regions/review-revocation.ts';

const Path = Strict({ agent: Slug });
/** The clock skew allowed in a renewal request. */
const MAX_SKEW_MS = 120_000;

export function enrolmentRoutes(app: Router, context: ApiContext): void {
  const { enrolment } = context;
  const api = endpoints(app, 'agents');

  api.post('/v1/agents/join', {
    scope: 'public',
    config: { body: KEYS_BODY },
    operationId: 'joinAsAgent',
    summary: 'Join as an agent, with a join token',
    body: JoinRequest,
    response: { 201: JoinedResource },
    handler: async (request, reply) => {
      const actor = actorOf(request, 'join token');
      const enrolled = await enrolment.join(request.body, actor).catch(blameCaller);
      // A header, because released agents refuse fields that they do not know.
      if (!enrolled.isVouched) reply.header(WARNING_HEADER, describeStepLeft(enrolled, context));
      return reply.status(201).send(await describe(enrolled, context));
    },
  });

  const revoke = (agent: string, actor: Actor): Promise<number> => {
    requirePermanent(agent);
    return enrolment.revoke(agent, actor);
  };

  api.delete('/v1/agents/:agent', {
    scope: 'agents:write',
    summary: 'Delete an agent; its results are rejected from now on',
    params: Path,
    config: NOT_REHEARSED,
    review: ({ params }) => reviewAgentRevocation(params.agent, context),
    handler: ({ params, actor }) => revoke(params.agent, actor),
  });

  api.post('/v1/agents/:agent/revoke', {
    scope: 'agents:write',
    summary: 'Delete an agent, and show the version of the key ring that revokes it',
    params: Path,
    response: { 200: KeyRingResource },
    config: NOT_REHEARSED,
    review: ({ params }) => reviewAgentRevocation(params.agent, context),
    handler: async ({ params, actor }) => ({ version: await revoke(params.agent, actor) }),
  });

  endpoints(app, 'keys').post('/v1/keyrings', {
    scope: 'keys:write',
    // A whole key ring is one text.
    config: { body: { ...ORDINARY_BODY, text: null } },
    summary: 'Publish signed versions of the key ring',
    body: KeyRingInput,
    response: { 200: KeyRingResource },
    handler: async ({ body, actor }) => ({
      version: await enrolment.publish(body.envelopes, actor).catch(blameCaller),
    }),
  });

  joinRegionRoutes(app, context);
}

export function credentialRoutes(app: Router, context: ApiContext): void {
  endpoints(app, 'agents').post('/v1/agents/:agent/credential', {
    scope: 'public',
    operationId: 'renewAgentCredential',
    summary: 'Renew the credential of an agent that was offline for too long',
    description: 'Signed by the NKey that the agent joined with.',
    params: Path,
    body: CredentialRequest,
    response: { 200: CredentialResource },
    handler: async ({ params, body }) => ({ credential: await renew(params.agent, body, context) }),
  });
}

function joinRegionRoutes(app: Router, context: ApiContext): void {
  const { enrolment } = context;
  const api = endpoints(app, 'agents');

  api.get('/v1/join-regions', {
    scope: 'agents:read',
    summary: 'List the regions that agents can join, including empty ones',
    response: { 200: Strict({ regions: Type.Array(Slug), rootKey: RootKeyState }) },
    handler: () => ({ regions: [...enrolment.regions], rootKey: rootKeyState(context) }),
  });
}

function describeStepLeft({ agent }: Enrolled, { keyRings }: ApiContext): string {
  return keyRings.ring.isWitnessed
    ? `One step is left. ${describeUnvouched([agent])} ${VOUCH_ADVICE}`
    : 'The root key has yet to vouch for the first agents. `server install` sees to that; in any other network, run `trustmonitor keys vouch` once they are online.';
}

async function describe(
  { agent, region, group, nkey, logVkey, lastBatch }: Enrolled,
  { credentials, keyRings, settings }: ApiContext,
): Promise<JoinedResource> {
  return {
    network: settings.network,
    agent,
    region,
    group,
    natsUrl: settings.natsAdvertise,
    apiUrl: settings.publicUrl,
    logVkey,
    credential: (await credentials?.issue(agent, region, nkey)) ?? null,
    // Released agents refuse fields that they do not know.
    root: withoutPin(keyRings.root),
    ...(lastBatch && { lastBatch }),
  };
}

/** Throws the same `auth.refused` for every failure, so that it reveals nothing. */
async function renew(
  agent: string,
  { nkey, at, signature }: CredentialRequest,
  context: ApiContext,
): Promise<string> {
  const { credentials, keyRings, settings, clock } = context;
  const message = encodeUtf8(credentialRequestText(settings.network, agent, at));
  // After a suspension, the network's time can lag behind the broker's until agents are back to correct it.
  const isFresh = [0, credentials?.brokerOffsetMs ?? 0].some(
    (offsetMs) => Math.abs(clock() + offsetMs - parseTimestamp(at)) <= MAX_SKEW_MS,
  );
  const isSigned = verifyWithNkey(nkey, message, decodeBase64(signature));
  const region = keyRings.ring.regionOf(agent);
  const isKnown = isFresh && isSigned && (await findNkey(agent, context)) === nkey;
  if (!isKnown || region === null || credentials === null) {
    throw new TrustMonitorError('auth.refused', `no credential for ${agent}`, {
      hint: 'The agent must be enrolled and not revoked, with a clock accurate to two minutes.',
    });
  }
  return credentials.issue(agent, region, nkey);
}

/** The server's own agents never joined, and need no database. One that joined under such a name has replaced it. */
async function findNkey(
  agent: string,
  { database, keyRings, settings }: ApiContext,
): Promise<string | null> {
  const own = settings.ownAgents?.get(agent);
  const isOwn = own !== undefined && !hasJoined(keyRings.ring, agent);
  return isOwn ? own : selectEnrolledNkey(database, agent);
}

/** A bad signature is a client error here, since it came with the request. */
function blameCaller(error: unknown): never {
  if (!isBadRequest(error)) throw error;
  const { message } = error as Error;
  throw new TrustMonitorError('input.invalid', message, { where: '/envelope', cause: error });
}
