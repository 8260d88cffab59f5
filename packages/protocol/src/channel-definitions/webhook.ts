/** Any HTTP receiver, with the headers of Standard Webhooks. */
import { PublicUrl } from './common.ts';
import { channelKind, optionalSecrets } from './kind.ts';

/** `whsec_` of 24 to 64 bytes, or `whsk_` of an Ed25519 seed (32 bytes) or key pair (64 bytes). */
const SIGNING_SECRET = {
  pattern: '^(?:whsec_[A-Za-z0-9+/]{32,86}={0,2}|whsk_(?:[A-Za-z0-9+/]{43}=|[A-Za-z0-9+/]{86}==))$',
  patternErrorMessage: 'must be a secret of Standard Webhooks: whsec_ and 24 to 64 bytes in base64',
};

export const WEBHOOK = channelKind('webhook', {
  label: 'Webhook',
  traits: {
    perGroup: 'each',
    isPaging: false,
    isPhone: false,
    isProgram: true,
    needsRequestPerAlert: false,
    mergesByKey: false,
    postsToAckLink: true,
    canBePersonal: true,
    isHosted: false,
  },
  destination: ['url'],
  fields: { url: PublicUrl },
  /** Many receivers take a token in the path, so all but the host is a secret (`addresses.ts`). */
  sensitive: ['url'],
  /** Several only during rotation; each one signs. */
  secrets: { secrets: optionalSecrets(5, SIGNING_SECRET) },
  form: { secrets: { label: 'Signing secrets' } },
});
