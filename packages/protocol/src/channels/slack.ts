/** An incoming webhook of Slack or a compatible service (Mattermost, Rocket.Chat). */
import { HTTP_URL } from './common.ts';
import { channelKind, secret } from './kind.ts';

export const SLACK = channelKind('slack', {
  label: 'Slack',
  fields: {},
  /** Anyone who knows the URL can write to the channel. */
  secrets: { url: secret(HTTP_URL) },
});
