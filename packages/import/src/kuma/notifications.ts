/** Notification settings of Uptime Kuma (server/notification-providers) -> channels. */
import { slugOf } from '@trustmonitor/protocol';
import { claimId, type Note } from '../draft.ts';
import { fieldsOf, given, isTrue, jsonOf, numberOf, textOf, type Fields } from '../values.ts';

const secret = (name: string) => ({ secretRef: name });

/** By the configuration's `type`. Secrets are referenced, not copied. */
const CHANNELS: Readonly<Record<string, (config: Fields) => Fields>> = {
  slack: () => ({ type: 'slack', url: secret('url') }),
  mattermost: () => ({ type: 'slack', url: secret('url') }),
  'rocket.chat': () => ({ type: 'slack', url: secret('url') }),
  discord: () => ({ type: 'discord', url: secret('url') }),
  teams: () => ({ type: 'teams', url: secret('url') }),
  GoogleChat: () => ({ type: 'googlechat', url: secret('url') }),
  telegram: (config) => ({
    type: 'telegram',
    chatId: textOf(config['telegramChatID']),
    ...given({
      threadId: numberOf(config['telegramMessageThreadID']),
      apiUrl: ownOr(config['telegramServerUrl'], 'https://api.telegram.org'),
    }),
    botToken: secret('botToken'),
  }),
  PagerDuty: () => ({ type: 'pagerduty', routingKey: secret('routingKey') }),
  Opsgenie: (config) => ({
    type: 'opsgenie',
    ...(config['opsgenieRegion'] === 'eu' ? { apiUrl: 'https://api.eu.opsgenie.com' } : {}),
    apiKey: secret('apiKey'),
  }),
  twilio: (config) => ({
    type: 'twilio',
    accountSid: config['twilioAccountSID'],
    ...given({ apiKeySid: textOf(config['twilioApiKey']) }),
    from: textOf(config['twilioMessagingServiceSID']) ?? config['twilioFromNumber'],
    to: [config['twilioToNumber']],
    authToken: secret('authToken'),
  }),
  gotify: (config) => ({ type: 'gotify', url: config['gotifyserverurl'], token: secret('token') }),
  pushover: () => ({ type: 'pushover', token: secret('token'), user: secret('user') }),
  matrix: (config) => ({
    type: 'matrix',
    url: config['homeserverUrl'],
    roomId: config['internalRoomId'],
    accessToken: secret('accessToken'),
  }),
  ntfy: (config) => ({
    type: 'ntfy',
    url: config['ntfyserverurl'],
    topic: secret('topic'),
    ...(config['ntfyAuthenticationMethod'] === 'accessToken' ? { token: secret('token') } : {}),
  }),
  smtp: (config) => ({
    type: 'email',
    host: config['smtpHost'],
    ...given({
      port: numberOf(config['smtpPort']),
      security: securityOf(config),
    }),
    from: addressIn(textOf(config['smtpFrom']) ?? ''),
    to: (textOf(config['smtpTo']) ?? '').split(',').map(addressIn),
    ...(textOf(config['smtpUsername']) === null
      ? {}
      : { username: config['smtpUsername'], password: secret('password') }),
  }),
};

/** Uses TLS even where Kuma treats it as optional. */
function securityOf(config: Fields): string | null {
  if (isTrue(config['smtpSecure'])) return 'tls';
  return isTrue(config['smtpIgnoreSTARTTLS']) ? 'none' : null;
}

/** Extracts the address from `"Alerts" <alerts@example.com>`. */
const addressIn = (text: string): string => (/<([^>]+)>/.exec(text)?.[1] ?? text).trim();

/** Null for the default URL. */
function ownOr(value: unknown, usual: string): string | null {
  const address = textOf(value)?.replace(/\/+$/, '') ?? usual;
  return address === usual ? null : address;
}

export interface KumaChannels {
  readonly channels: readonly { readonly where: string; readonly input: Fields }[];
  readonly idOf: ReadonlyMap<number, string>;
}

export function readNotifications(rows: readonly Fields[], notes: Note[]): KumaChannels {
  const idOf = new Map<number, string>();
  const taken = new Set<string>();
  const channels = rows.flatMap((row) => {
    const name = textOf(row['name']) ?? 'notification';
    const where = `notification "${name}"`;
    const config = fieldsOf(jsonOf(textOf(row['config'])));
    const type = textOf(config['type']) ?? '';
    const make = CHANNELS[type];
    if (make === undefined) {
      notes.push({
        where,
        what: `(${type || 'unknown'}) was left out: write a webhook in its place`,
      });
      return [];
    }
    const id = claimId(slugOf(name), taken);
    idOf.set(numberOf(row['id']) ?? 0, id);
    return [{ where, input: { id, ...make(config) } }];
  });
  return { channels, idOf };
}
