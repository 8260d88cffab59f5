/** A Microsoft Teams workflow with a webhook trigger. */
import { HTTP_URL } from './common.ts';
import { channelKind, secret } from './kind.ts';

export const TEAMS = channelKind('teams', {
  label: 'Microsoft Teams',
  fields: {},
  /** Anyone who knows the URL can write to the channel. */
  secrets: { url: secret(HTTP_URL) },
});
