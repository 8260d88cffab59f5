/** Uptime Kuma's notifications: their mentions, and credentials in their addresses. */
import { expect, test } from 'vitest';
import { importKuma, kumaSecrets, type KumaSource } from '../../src/index.ts';

function read(config: object, timezone: string | null = null) {
  const source: KumaSource = {
    monitors: [],
    notifications: [{ id: 1, name: 'ops', config: JSON.stringify(config) }],
    maintenance: [],
    pages: [],
    groups: [],
    members: [],
    timezone,
  };
  const imported = importKuma(source, Date.parse('2027-01-01T00:00:00Z'));
  return { ...imported, secretOf: kumaSecrets(source, imported) };
}

test.each([
  [{ type: 'slack', slackchannelnotify: true }, ['channel'], 0],
  [{ type: 'slack', slackchannelnotify: false }, undefined, 0],
  [
    { type: 'discord', discordPrefixMessage: '@here <@&7>, <@!8> <@8>' },
    ['here', 'role:7', 'user:8'],
    0,
  ],
  [{ type: 'discord', discordPrefixMessage: 'Wake up, @everyone' }, ['everyone'], 1],
])('%j mentions %j, with %i notes', (config, mention, noteCount) => {
  const { channels, notes } = read(config);
  expect(channels).toEqual([{ id: 'ops', type: config.type, url: { secretRef: 'url' }, mention }]);
  expect(notes).toHaveLength(noteCount);
});

test('an address with a password is not copied, and the console can look it up', () => {
  const url = 'https://ada:planted@ntfy.example';
  const { channels, notes, secretOf } = read({ type: 'ntfy', ntfyserverurl: url, ntfytopic: 'a' });
  expect(channels).toMatchObject([{ type: 'ntfy', url: { secretRef: 'url' } }]);
  expect(JSON.stringify([channels, notes])).not.toContain('planted');
  expect([secretOf('channel', 'ops', 'url'), secretOf('channel', 'ops', 'topic')]).toEqual([
    url,
    'a',
  ]);
  const plain = read({ type: 'ntfy', ntfyserverurl: 'https://ntfy.example' });
  expect(plain.channels).toMatchObject([{ url: 'https://ntfy.example' }]);
});

const SMTP = { type: 'smtp', smtpHost: 'mx.example', smtpSecure: true, smtpFrom: 'a@x.example' };

const slack = (slackTemplate: string) => ({ type: 'slack', slackUseTemplate: true, slackTemplate });
const telegram = (telegramTemplateParseMode: string, telegramTemplate: string) => ({
  type: 'telegram',
  telegramChatID: '1',
  telegramUseTemplate: true,
  telegramTemplateParseMode,
  telegramTemplate,
});

test.each([
  [{ ...SMTP, customSubject: 'Alarm: {{NAME}}' }, { title: 'Alarm: {{monitor.name}}' }],
  [
    slack("{{ monitorJSON['url'] | append: 'name' }}"),
    { text: "{{ monitor.target | append: 'name' }}" },
  ],
  [
    { ...SMTP, customSubject: '{% if monitorJSON.hostname %}host{% endif %}' },
    {
      title:
        '{% assign scheme = monitor.target | slice: 0, 2 %}{% if scheme == "ht" or scheme == "ws" %}{% assign hostname = nil %}{% else %}{% assign hostname = monitor.target %}{% endif %}{% if hostname %}host{% endif %}',
    },
  ],
  [telegram('MarkdownV2', 'Look at {{ name }}\\!'), { text: 'Look at {{ monitor.name }}!' }],
])('the template of %j, which is the same for a recovery, words only outages', (config, down) => {
  const { channels, notes } = read(config);
  expect(channels.map(({ wording }) => wording)).toEqual([{ down }]);
  expect(notes).toMatchObject([{ what: expect.stringContaining('words only outages') as string }]);
});

test.each([
  {
    type: 'discord',
    discordMessageFormat: 'custom',
    discordMessageTemplate: '{% if heartbeatJSON %}{{ msg }}{% endif %}',
  },
  slack('{% if msg contains "🔴" %}ALARM{% else %}All good{% endif %}'),
  slack('{{ msg | split: "] " | last }} {{ msg | replace: "Down", "kaputt" }}'),
  slack(
    '{% comment %} ours {{ secret }} {% endcomment %}{% assign who = name | upcase %}{{ who }} {{ status }}',
  ),
  slack('{{ status }} {{ heartbeatJSON.timezone }} {{ heartbeatJSON.timezoneOffset }}'),
  slack('{{ status }} {{ heartbeatJSON.time | date: "%H:%M" }} {{ "now" | date: "%d %H:%M" }}'),
  telegram('HTML', '{{ name }} is {{ status }}'),
])('%j is kept for both messages, with the time zone', (config) => {
  const text = { text: expect.any(String) as string };
  expect(read(config, 'Europe/Berlin')).toMatchObject({
    channels: [{ timezone: 'Europe/Berlin', wording: { down: text, up: text } }],
    notes: [],
  });
});

test('a template that would say something else is left out, with both renderings', () => {
  const config = slack('{% assign t = heartbeatJSON.localDateTime %}{{ t | date: "%H:%M" }}');
  const { channels, notes } = read(config, 'Europe/Berlin');
  expect(channels[0]).not.toHaveProperty('wording');
  expect(notes[0]?.what).toMatch(/it would say "\d\d:\d\d" where Kuma says "\d\d:\d\d"/);
});

test.each([
  [{ ...SMTP, customBody: '{{ heartbeatJSON.ping }}' }, /customBody .* uses heartbeatJSON.ping/],
  [{ ...SMTP, customBody: '<b>{{ name }}</b>', htmlBody: true }, /customBody .* uses HTML/],
  [{ ...SMTP, customSubject: '{% include "x" %}' }, /customSubject .* the tag include/],
  [{ ...SMTP, customSubject: '{% if name %}' }, /an unclosed tag/],
  [{ ...SMTP, customSubject: '{{ name | shout }}' }, /the filter shout/],
  [{ type: 'slack', slackUseTemplate: false, slackTemplate: 'x' }, /slackTemplate was left out/],
  [slack('{{ heartbeatJSON.localDateTime }}'), /time zone, which this file does not have/],
  [telegram('MarkdownV2', '*{{ name }}*'), /HTML or Markdown/],
  [
    {
      type: 'webhook',
      webhookContentType: 'custom',
      webhookCustomBody: '{% if heartbeatJSON.status == 0 %}down{% else %}up{% endif %}',
    },
    /webhookCustomBody was left out/,
  ],
  [{ type: 'webhook', webhookCustomBody: '{{ msg }}' }, /webhookCustomBody was left out/],
])('the template of %j is named and left out', (config, words) => {
  const { channels, notes } = read(config);
  expect(JSON.stringify(channels)).not.toContain('wording');
  expect(notes.at(-1)).toMatchObject({
    what: expect.stringMatching(words) as string,
    lost: 'setting',
  });
});
