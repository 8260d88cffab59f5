/** Public keys: the root that verifiers pin, and the key rings that it signs. */
import { Envelope, RootFile } from '@trustmonitor/protocol';
import Type from 'typebox';
import { sigstoreOf } from '../../../evidence/sigstore/export.ts';
import type { ApiContext, Router } from '../context.ts';

const PUBLIC = { scope: 'public' as const };

export function keyRoutes(app: Router, context: ApiContext): void {
  const { keyRings } = context;
  app.get(
    '/v1/keys/root',
    {
      config: PUBLIC,
      schema: {
        summary: 'Get the public root file that verifiers pin',
        description: 'Confirm it with the operator through a separate channel before you trust it.',
        tags: ['keys'],
        response: { 200: RootFile },
      },
    },
    () => keyRings.root,
  );
  app.get(
    '/v1/keys/sigstore',
    {
      config: PUBLIC,
      schema: {
        summary: "Get the trusted root for Sigstore's verifiers",
        description: 'Get it from the operator through a separate channel before you trust it.',
        tags: ['keys'],
        response: { 200: Type.Record(Type.String(), Type.Unknown()) },
      },
    },
    async () => ({ ...(await sigstoreOf(context)).trustedRoot }),
  );
  app.get(
    '/.well-known/trustmonitor/keyring.json',
    {
      config: PUBLIC,
      schema: {
        summary: 'List all versions of the key ring, oldest first',
        tags: ['keys'],
        response: { 200: Type.Array(Envelope) },
      },
    },
    () => [...keyRings.envelopes],
  );
}
