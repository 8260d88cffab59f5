/** Validates form output against the server's schemas. */
import {
  CHANNEL_KINDS,
  channelParser,
  completeMaintenance,
  completeSlo,
  maintenanceInputParser,
  publishChannel,
  sloInputParser,
  type Channel,
  type ChannelType,
  type SloResource,
  type TrustMonitorError,
} from '@trustmonitor/protocol';
import { describe, expect, test } from 'vitest';
import { requireUnchanged } from '../../../coordinator/src/api/http/preconditions.ts';
import { attempt } from '../../src/model/errors.ts';
import {
  channelOf,
  fieldsOf,
  textOfChannel,
  type ChannelText,
} from '../../src/channels/channels.ts';
import { writtenSloOf } from '../../src/model/written.ts';
import { noWindow, recurrenceOf, windowOf } from '../../src/maintenance/quiet-time.ts';
import { namesOf } from '../../src/model/selector.ts';
import { templateFields, templateOf } from '../../src/channels/template-body.ts';
import { listOtherFaults, refusalWords } from '../../src/model/field-words.ts';

describe('a channel', () => {
  const key = 'a'.repeat(32);
  const typed: Readonly<Record<ChannelType, ChannelText>> = {
    webhook: { url: 'https://x.example/in', secrets: `whsec_${key} whsec_${'b'.repeat(32)}` },
    slack: { url: 'https://hooks.slack.example/x' },
    slackapp: { channelId: 'C0123ABCD', botToken: `xoxb-${key}`, appToken: `xapp-${key}` },
    discord: { url: 'https://discord.example/x' },
    teams: { url: 'https://teams.example/x' },
    email: {
      host: 'mx.example',
      port: '2525',
      security: 'starttls',
      from: 'tm@x.example',
      to: ['a@x.example', 'b@x.example'],
      username: 'ursula',
      password: 'hunter2',
    },
    pagerduty: { routingKey: key },
    telegram: { botToken: `1:${key}`, chatId: '-100', threadId: '7', buttons: true },
    opsgenie: { apiKey: key, tags: ['a', 'b'] },
    ntfy: { topic: 'alerts', token: 'tk_1' },
    alertmanager: { url: 'http://am.example', labels: { team: 'pay', tier: '1' }, token: 'abc' },
    apprise: { url: 'http://apprise.example', urls: 'json://one json://two' },
    googlechat: { url: 'https://chat.example/x?key=1&token=2' },
    matrix: { url: 'https://matrix.example', roomId: '!room:example.com', accessToken: 'syt_1' },
    gotify: { url: 'https://gotify.example', token: 'A1' },
    pushover: { token: 'a'.repeat(30), user: 'u'.repeat(30), critical: 'emergency' },
    twilio: {
      accountSid: `AC${'0'.repeat(32)}`,
      authToken: key,
      from: '+4930123456',
      by: 'call',
      to: ['+4930987654', '+4930987655'],
    },
    jsm: { apiKey: key, tags: ['a', 'b'] },
    webpush: {
      url: 'https://push.example/1',
      site: 'https://tm.example',
      device: 'Chrome on Linux',
      p256dh: 'B'.repeat(87),
      auth: 'C'.repeat(22),
    },
    template: {
      url: 'https://any.example',
      token: 'abc',
      body: '{}',
      headers: { 'x-key': '{{ token }}' },
    },
  };

  test.each(CHANNEL_KINDS)(
    '$type: can be created, and edited without revealing secrets',
    ({ type }) => {
      const input = channelParser.parse(channelOf(type, 'ops', typed[type]), 'it');
      const { channel, secrets } = publishChannel(input, () => '');
      const text = textOfChannel(channel);
      for (const value of Object.values(secrets)) expect(JSON.stringify(text)).not.toContain(value);
      const again = channelOf(type, 'ops', text, { channel, forgotten: new Set() });
      expect(again).toEqual(channel);
      channelParser.parse(again, 'it');
    },
  );

  test('replaces or clears secrets, and derives field labels', () => {
    const channel = {
      id: 'ops',
      type: 'ntfy',
      url: 'https://ntfy.example',
      topic: { secretRef: 'topic' },
      token: { secretRef: 'token' },
    } as Channel;
    const text = { ...textOfChannel(channel), topic: 'other' };
    expect(channelOf('ntfy', 'ops', text, { channel, forgotten: new Set(['token']) })).toEqual({
      id: 'ops',
      type: 'ntfy',
      url: 'https://ntfy.example',
      topic: 'other',
    });
    const labels = Object.fromEntries(
      fieldsOf('email', {}).map(({ name, label }) => [name, label]),
    );
    expect(labels).toMatchObject({ ca: 'CA (PEM)', from: 'From' });
  });

  test('leaves out what was typed into a field that no longer applies', () => {
    const text = { ...typed.email, tenantId: 'example.com' };
    expect(channelOf('email', 'ops', text)).not.toHaveProperty('tenantId');
    expect(channelOf('email', 'ops', { ...text, oauth: 'microsoft' })).not.toHaveProperty(
      'password',
    );
  });
});

test('a template becomes fields, and the same template again', () => {
  const fields = templateFields(
    '{"a": [{{title|json}}, 1.5, null], "b": {"c": "say \\"{{ status }}\\""}}',
  );
  expect(fields).toEqual({ a: ['{{ title | json }}', 1.5, null], b: { c: 'say "{{ status }}"' } });
  expect(templateFields(templateOf(fields!))).toEqual(fields);
});

test.each([
  'text={{ title }}',
  '{"id": 12345678901234567890}',
  '{"a": {% if x %}1{% endif %}}',
  '{"a": "{{ title | json }}"}',
  '7',
])('the template %s stays text, since fields would change it', (template) => {
  expect(templateFields(template)).toBeNull();
});

test('a refusal names its fields in words, and each fault once', () => {
  const faults = [
    { pointer: '/slo/target', detail: 'is too high' },
    { pointer: '/url', detail: 'is required' },
    { pointer: '/channel/topic', detail: 'is empty' },
  ];
  const { message } = refusalWords({
    detail: 'body is not valid: /slo/target is too high',
    errors: faults,
  });
  expect(message).toBe('SLO › target is too high');
  expect(listOtherFaults(message, faults)).toEqual(['URL is required', 'Topic is empty']);
});

test.each([
  ['/expiresAt is not a time in the future', 'Expires at is not a time in the future'],
  ['the time has passed', 'the time has passed'],
])('the refusal "%s" of one field is said once', (detail, shown) => {
  const { message, faults } = refusalWords({ detail, errors: [{ pointer: '/expiresAt', detail }] });
  expect([message, ...listOtherFaults(message, faults)]).toEqual([shown]);
  expect(faults[0]?.detail).not.toContain('/');
});

test('a setting that is not listed as a field is named too, and the user’s own path stays', () => {
  const sent = { url: 'https://shop.example/url', timeout: '9s', http: {} };
  const hint = 'Lower /timeout, or set /http/maxRedirects. Nothing answers at /url or /health.';
  expect(refusalWords({ hint }, sent).hint).toBe(
    'Lower Timeout, or set HTTP › max redirects. Nothing answers at /url or /health.',
  );
});

test('a selector in words', () => {
  const selector = { monitors: ['shop', 'api-*'], groups: ['Web'], labels: { team: 'pay' } };
  expect(namesOf(selector)).toBe('shop, api-*, group Web, team=pay');
  expect(namesOf({})).toBe('all monitors');
});

describe('a maintenance window', () => {
  const text = { ...noWindow('Europe/Berlin'), reason: 'upgrade' };
  const validated = (input: unknown) => completeMaintenance(maintenanceInputParser.parse(input));

  test('is one-off or recurring, and sets how it counts for uptime', () => {
    const once = {
      ...text,
      starts: 'later' as const,
      minutes: 'until',
      from: '2026-11-21T10:00',
      until: '2026-11-21T12:00',
      selector: { groups: ['Web'] },
    };
    expect(validated(windowOf({ ...once, cron: 'left over' }))).toMatchObject({
      selector: { groups: ['Web'] },
      uptime: 'excluded',
      schedule: { from: new Date(2026, 10, 21, 10).toISOString() },
    });
    const cron = { ...text, schedule: 'cron', cron: '0 3 * * 0', duration: '2h' } as const;
    const window = validated(windowOf({ ...cron, from: once.from, uptime: 'counted' }));
    expect(window).toMatchObject({ schedule: { timezone: 'Europe/Berlin' }, uptime: 'counted' });
    expect(recurrenceOf(window)).toBe('Every Sunday at 03:00 (Europe/Berlin), for 2 h');
  });
});

test('an SLO round-trips to its input', () => {
  const given = {
    id: 'checkout',
    name: 'Checkout',
    selector: { groups: ['Web'] },
    target: 99.9,
    window: '7d',
    alerts: [{ notify: 'ops' }],
  };
  const slo = completeSlo(sloInputParser.parse(given)) as unknown as SloResource;
  expect(writtenSloOf(slo)).toEqual(given);
});

test.each(['"2"', null])(
  'an edit that meets the version %s says so in the console’s words',
  (etag) => {
    const refuse = () => requireUnchanged({ 'if-match': '"1"' }, etag, 'shop');
    const { code, fields } = attempt(refuse) as TrustMonitorError;
    expect(refusalWords({ code, detail: 'any words', errors: [...fields] })).toMatchObject({
      message: 'Someone has changed or deleted this since you opened it.',
      hint: 'Nothing was saved. Reload the page.',
    });
    expect(refusalWords({ code, detail: 'shop already exists' }).message).toBe(
      'shop already exists',
    );
  },
);
