/** Notification settings of Uptime Kuma (server/notification-providers) -> channels. */
import {
  nameBeside,
  needsDigest,
  listAddressSecrets,
  newIdOf,
  type ChannelInput,
} from '@trustmonitor/protocol';
import { UniqueNames } from '../unique-names.ts';
import { noteRetiredConnector, noteStartTls, notesAt, type AddNote, type Note } from '../notes.ts';
import { readFields } from '../read-fields.ts';
import { fieldsOf, given, isTrue, jsonOf, numberOf, textOf, type Fields } from '../values.ts';
import { notificationGuide } from './fields.ts';
import { discordMentions, slackMentions } from './mentions.ts';
import { epochMs } from './wall-clock.ts';
import { readWebhook, translateWebhookBody } from './webhook.ts';
import { readWording } from './wording.ts';

const secret = (name: string) => ({ secretRef: name });

/** By the configuration's `type`. Secrets are referenced, not copied. */
const CHANNELS: Readonly<Record<string, (config: Fields, note: AddNote) => Fields>> = {
  slack: (config) => ({ type: 'slack', url: secret('url'), ...slackMentions(config) }),
  mattermost: () => ({ type: 'slack', url: secret('url') }),
  'rocket.chat': () => ({ type: 'slack', url: secret('url') }),
  discord: (config, note) => ({
    type: 'discord',
    url: secret('url'),
    ...discordMentions(config, note),
  }),
  teams: (config, note) => {
    noteRetiredConnector(note, config['webhookUrl']);
    return { type: 'teams', url: secret('url') };
  },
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
  PagerDuty: (config) => ({
    type: 'pagerduty',
    ...given({
      apiUrl: ownOr(
        textOf(config['pagerdutyIntegrationUrl'])?.replace(/\/v2\/enqueue$/, ''),
        'https://events.pagerduty.com',
      ),
    }),
    routingKey: secret('routingKey'),
  }),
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
  pushover: (config) => ({
    type: 'pushover',
    ...given({ device: textOf(config['pushoverdevice']) }),
    token: secret('token'),
    user: secret('user'),
  }),
  matrix: (config) => ({
    type: 'matrix',
    url: config['homeserverUrl'],
    roomId: config['internalRoomId'],
    accessToken: secret('accessToken'),
  }),
  ntfy: ({ ntfyserverurl: url, ntfyAuthenticationMethod: method }, note) => {
    if (method === 'usernamePassword') {
      note(
        'ntfyAuthenticationMethod was left out: create an access token, and write it as `token`',
      );
    }
    const token = method === 'accessToken' ? secret('token') : null;
    return given({ type: 'ntfy', url, topic: secret('topic'), token });
  },
  smtp: (config, note) => ({
    type: 'email',
    host: config['smtpHost'],
    ...given({
      port: numberOf(config['smtpPort']),
      security: securityOf(config, note),
    }),
    from: addressIn(textOf(config['smtpFrom']) ?? ''),
    ...recipientsOf(config),
    ...(textOf(config['smtpUsername']) === null
      ? {}
      : { username: config['smtpUsername'], password: secret('password') }),
  }),
};

function securityOf(config: Fields, note: AddNote): string | null {
  if (isTrue(config['smtpSecure'])) return 'tls';
  if (isTrue(config['smtpIgnoreSTARTTLS'])) return 'none';
  noteStartTls(note, 'Kuma', numberOf(config['smtpPort']), textOf(config['smtpUsername']) !== null);
  return null;
}

/** Kuma may send to copies alone, and we need a recipient. */
function recipientsOf(config: Fields): Fields {
  const [to, cc, bcc] = ['smtpTo', 'smtpCC', 'smtpBCC'].map((name) =>
    textOf(config[name])
      ?.replace(/"[^"]*"/g, '')
      .split(/[,;]/)
      .map(addressIn)
      .filter(Boolean),
  );
  return given({ to: to ?? [addressIn(textOf(config['smtpFrom']) ?? '')], cc, bcc });
}

/** Extracts the address from `"Alerts" <alerts@example.com>`. */
const addressIn = (text: string): string => (/<([^<>]+)>/.exec(text)?.[1] ?? text).trim();

/** Null for the default URL. */
function ownOr(value: unknown, usual: string): string | null {
  const address = textOf(value)?.replace(/(?<!\/)\/+$/, '') ?? usual;
  return address === usual ? null : address;
}

/** The templates of the types that are left out. */
const TEMPLATE_KEY = /(?:Template|CustomMessage|CustomBody)$/;

export interface KumaChannels {
  readonly channels: readonly { readonly where: string; readonly input: Fields }[];
  readonly idOf: ReadonlyMap<number, string>;
  /** By a channel's id, its addresses that hold credentials. The channel has references in their place. */
  readonly secretAddresses: ReadonlyMap<string, Fields>;
}

export function readNotifications(
  {
    notifications: rows,
    timezone: named,
  }: { readonly notifications: readonly Fields[]; readonly timezone: string | null },
  notes: Note[],
): KumaChannels {
  const timezone = named !== null && epochMs('2026-01-01 00:00', named) !== null ? named : null;
  const idOf = new Map<number, string>();
  const secretAddresses = new Map<string, Fields>();
  const taken = new UniqueNames();
  const channels = rows.flatMap((row) => {
    const name = textOf(row['name']) ?? 'notification';
    const where = `notification "${name}"`;
    const config = fieldsOf(jsonOf(textOf(row['config'])));
    const type = textOf(config['type']) ?? '';
    const make = type === 'webhook' && translateWebhookBody(config) ? readWebhook : CHANNELS[type];
    const note = notesAt(notes, where);
    if (make === undefined) {
      const instead = 'write a channel of type template or apprise';
      note(`(${type || 'unknown'}) was left out: ${instead}`, 'channel');
      for (const key of Object.keys(config).filter((one) => TEMPLATE_KEY.test(one)))
        if (typeof config[key] === 'string' && config[key] !== '')
          note(`${key} was left out with it`);
      return [];
    }
    const id = taken.claim(newIdOf(name));
    idOf.set(numberOf(row['id']) ?? 0, id);
    const input = readFields(config, notificationGuide(type), note, (one): Fields => ({
      ...(needsDigest(name) && nameBeside(id, name.slice(0, 100))),
      ...make(one, note),
      ...(timezone !== null && timezone !== 'UTC' && { timezone }),
      ...readWording(type, one, timezone, note),
    }));
    const fields = listAddressSecrets(input as ChannelInput).map(({ field }) => field);
    secretAddresses.set(id, Object.fromEntries(fields.map((field) => [field, input[field]])));
    const references = Object.fromEntries(fields.map((field) => [field, secret(field)]));
    return [{ where, input: { id, ...input, ...references } }];
  });
  return { channels, idOf, secretAddresses };
}
