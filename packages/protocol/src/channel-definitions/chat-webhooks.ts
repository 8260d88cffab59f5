/** Chat services that need only the URL of an incoming webhook. */
import { channelKind, secret } from './kind.ts';
import { HTTP_URL } from '../schema.ts';

/** Anyone who knows the URL can write to the chat. */
const chatWebhook = <const T extends string>(type: T, label: string) =>
  channelKind(type, { label, fields: {}, secrets: { url: secret(HTTP_URL) } });

/** Also for compatible services: Mattermost, Rocket.Chat. */
export const SLACK = chatWebhook('slack', 'Slack');
/** A workflow with a webhook trigger. */
export const TEAMS = chatWebhook('teams', 'Microsoft Teams');
export const DISCORD = chatWebhook('discord', 'Discord');
export const GOOGLE_CHAT = chatWebhook('googlechat', 'Google Chat');
