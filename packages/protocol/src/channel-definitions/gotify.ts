/** An application of a Gotify server. */
import { PublicUrl } from './common.ts';
import { channelKind, secret } from './kind.ts';

export const GOTIFY = channelKind('gotify', {
  label: 'Gotify',
  fields: { url: PublicUrl },
  /** An application token, not a client token. */
  secrets: { token: secret({ pattern: '^[\\x21-\\x7e]{1,200}$' }) },
});
