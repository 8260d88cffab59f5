/** Converts Gatus's `alerting` to channels, and its endpoints' `alerts` to alert settings. */
import { formatDuration, slugOf } from '@trustmonitor/protocol';
import type { Note, AddNote } from '../draft.ts';
import { goDuration } from '../duration.ts';
import {
  at,
  fieldsOf,
  given,
  isFalse,
  isTrue,
  listOf,
  numberOf,
  rowsOf,
  textOf,
  type Fields,
} from '../values.ts';

type ChannelOf = (provider: Fields) => Fields;

const webhook =
  (type: string): ChannelOf =>
  (provider) => ({ type, url: provider['webhook-url'] });

/** By the name of the provider (alerting/provider). */
const CHANNELS: Readonly<Record<string, ChannelOf>> = {
  slack: webhook('slack'),
  discord: webhook('discord'),
  teams: webhook('teams'),
  'teams-workflows': webhook('teams'),
  mattermost: webhook('slack'),
  rocketchat: webhook('slack'),
  googlechat: webhook('googlechat'),
  pagerduty: (provider) => ({ type: 'pagerduty', routingKey: provider['integration-key'] }),
  opsgenie: (provider) => ({ type: 'opsgenie', apiKey: provider['api-key'] }),
  telegram: (provider) =>
    given({
      type: 'telegram',
      botToken: provider['token'],
      chatId: textOf(provider['id']),
      threadId: numberOf(provider['topic-id']),
      apiUrl: textOf(provider['api-url']),
    }),
  ntfy: ({ topic, url, token }) => given({ type: 'ntfy', topic, url, token }),
  gotify: (provider) => ({ type: 'gotify', url: provider['server-url'], token: provider['token'] }),
  pushover: (provider) => ({
    type: 'pushover',
    token: provider['application-token'],
    user: provider['user-key'],
  }),
  matrix: (provider) => ({
    type: 'matrix',
    url: provider['server-url'] ?? 'https://matrix-client.matrix.org',
    roomId: provider['internal-room-id'],
    accessToken: provider['access-token'],
  }),
  twilio: ({ sid, token, from, to }) => ({
    type: 'twilio',
    accountSid: sid,
    authToken: token,
    from,
    to: [to],
  }),
  email: ({ host, port, from, to, username, password }) => ({
    type: 'email',
    ...given({ host, port: numberOf(port), from }),
    to: (textOf(to) ?? '').split(',').map((address) => address.trim()),
    ...(textOf(password) === null ? {} : { username: username ?? from, password }),
  }),
};

export interface AlertingOf {
  readonly channels: { where: string; input: Fields }[];
  /** Reads an endpoint's `alerts`: its channels and its failure threshold. */
  readonly settingsOf: (endpoint: Fields, intervalMs: number, note: AddNote) => Fields;
}

export function readAlerting(config: unknown, where: string, notes: Note[]): AlertingOf {
  const providers = Object.entries(fieldsOf(at(config, ['alerting'])));
  const channels = providers.flatMap(([name, value]) => {
    const make = CHANNELS[name];
    if (make !== undefined) return channelsOf(name, fieldsOf(value), make, `${where} ${name}`);
    notes.push({ where, what: `alerting.${name} was left out: write a webhook in its place` });
    return [];
  });
  const known = new Set(channels.map(({ input }) => input.id));
  const settingsOf = (endpoint: Fields, intervalMs: number, note: AddNote): Fields => {
    const group = textOf(endpoint['group']) ?? '';
    const alerts = listOf(endpoint['alerts']).flatMap((alert): Fields[] => {
      const own = fieldsOf(alert);
      const type = textOf(own['type']) ?? '';
      const whole = { ...fieldsOf(at(config, ['alerting', type, 'default-alert'])), ...own };
      if (isFalse(whole['enabled'])) return [];
      const channel = [idFor(type, group), type].find((id) => known.has(id));
      if (channel === undefined) {
        note(`does not notify by ${type}: there is no such channel in this file`);
        return [];
      }
      if (own['provider-override'] !== undefined) {
        note(`provider-override of its alert to ${type} was left out: write a separate channel`);
      }
      return [{ ...whole, channel }];
    });
    return alerts.length === 0 ? { alerts: [] } : alertSettings(alerts, intervalMs);
  };
  return { channels, settingsOf };
}

/** One default channel, plus one for each group with overrides. */
function channelsOf(name: string, provider: Fields, make: ChannelOf, where: string) {
  const overrides = rowsOf(provider['overrides']);
  const ofGroups = overrides.map((override) => ({
    where,
    input: {
      id: idFor(name, textOf(override['group']) ?? ''),
      ...make({ ...provider, ...override }),
    },
  }));
  return [{ where, input: { id: name, ...make(provider) } }, ...ofGroups];
}

const idFor = (provider: string, group: string): string => slugOf(`${provider} ${group}`);

const WEEK_MS = 604_800_000;

/** Confirms at the lowest failure threshold; alerts with a higher one are delayed. */
function alertSettings(alerts: readonly Fields[], intervalMs: number): Fields {
  const failuresOf = (alert: Fields) => numberOf(alert['failure-threshold']) || 3;
  const least = Math.min(...alerts.map(failuresOf));
  const successes = Math.min(...alerts.map((alert) => numberOf(alert['success-threshold']) || 2));
  return {
    confirm: { rounds: Math.min(20, least), after: formatDuration((least - 1) * intervalMs) },
    recover: { rounds: Math.min(20, successes) },
    alerts: alerts.map((alert) => {
      const laterMs = Math.min(WEEK_MS, (failuresOf(alert) - least) * intervalMs);
      const remindMs = goDuration(alert['minimum-reminder-interval']) ?? 0;
      return given({
        notify: alert['channel'],
        after: laterMs === 0 ? null : formatDuration(laterMs),
        remindEvery: remindMs === 0 ? null : formatDuration(Math.min(WEEK_MS, remindMs)),
        onResolve: isTrue(alert['send-on-resolved']),
      });
    }),
  };
}
