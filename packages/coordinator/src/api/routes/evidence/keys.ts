/** Public keys: the root that verifiers pin, and the key rings that it signs. */
import { Readable } from 'node:stream';
import type { FastifyReply } from 'fastify';
import { RootFile, SharingResource, SignedRings, type SignedRing } from '@trustmonitor/protocol';
import Type from 'typebox';
import { rootFingerprint, shrinkRings } from '@trustmonitor/evidence';
import { sigstoreOf } from '../../../history/evidence/sigstore/export.ts';
import type { ApiContext, Router } from '../../http/context.ts';
import { endpoints } from '../../http/endpoints.ts';
import { writeRingList } from '../../../core/keys/ring-list.ts';
import { SMALL_QUERY } from './send-evidence.ts';

const sendRings = (reply: FastifyReply, rings: Iterable<SignedRing>) =>
  reply
    .type('application/json; charset=utf-8')
    .send(Readable.from(writeRingList(rings), { objectMode: false }));

export function keyRoutes(app: Router, context: ApiContext): void {
  const api = endpoints(app, 'keys');
  const { keyRings } = context;
  api.get('/v1/keys/root', {
    scope: 'public',
    summary: 'Get the public root file that verifiers pin',
    description: 'Confirm it with the operator through a separate channel before you trust it.',
    response: { 200: RootFile },
    handler: () => keyRings.rereadRoot(),
  });
  api.get('/v1/sharing', {
    scope: 'token',
    teams: 'shared',
    operationId: 'getSharing',
    summary: 'Get the fingerprint that customers verify with, and the address in their links',
    response: { 200: SharingResource },
    handler: async () => ({
      fingerprint: rootFingerprint(await keyRings.rereadRoot()),
      publicUrl: context.settings.publicUrl,
    }),
  });
  api.get('/v1/keys/sigstore', {
    scope: 'public',
    summary: "Get the trusted root for Sigstore's verifiers",
    description: 'Get it from the operator through a separate channel before you trust it.',
    response: { 200: Type.Record(Type.String(), Type.Unknown()) },
    handler: async () => ({ ...(await sigstoreOf(context)).trustedRoot }),
  });
  api.get('/.well-known/trustmonitor/keyring.json', {
    scope: 'public',
    summary: 'List all versions of the key ring, oldest first',
    description: 'Each version after the first is its difference from the one before.',
    querystring: Type.Object({
      ...SMALL_QUERY,
      newest: Type.Optional(Type.Boolean({ description: 'Only the newest version, whole.' })),
    }),
    response: { 200: SignedRings },
    handler: async (request, reply) => {
      const { ring } = keyRings;
      if (request.query.newest === true) return [ring.toEnvelope()];
      return sendRings(reply, shrinkRings(ring.signedVersions));
    },
  });
}
