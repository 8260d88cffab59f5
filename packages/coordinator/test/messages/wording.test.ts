/** Which messages a wording changes, what stays, and which wordings are refused. */
import { readFileSync } from 'node:fs';
import { importKuma } from '@trustmonitor/import';
import type { Wording } from '@trustmonitor/protocol';
import { expect, test } from 'vitest';
import { limitAlert } from '../../src/messages/limited.ts';
import { LocalTime } from '../../src/messages/local-time.ts';
import { buildStory, type Message } from '../../src/messages/story.ts';
import { withhold } from '../../src/messages/withheld.ts';
import { checkWording } from '../../src/messages/wording/check.ts';
import { mergeWordings } from '../../src/messages/wording/inherit.ts';
import { describeScopes } from '../../src/messages/wording/scope.ts';
import { tellInWording } from '../../src/messages/wording/reword.ts';
import { GROUP, incidentMessage, PAYLOADS } from '../support/messages.ts';

const tell = (message: Message, wording: Wording, zone?: string) =>
  tellInWording(message, new LocalTime(Date.parse(message.at), zone), wording).story;

const OUTAGE = incidentMessage({ reason: 'HTTP 503' });
const RECOVERY = incidentMessage({ type: 'incident.resolved', verdict: 'up' });
const SINGLE = PAYLOADS.filter(({ type }) => type !== 'alerts.grouped');
const BOTH = '{% if status == "firing" %}Störung{% else %}Behoben{% endif %}: {{ monitor.name }}';

/** The types of the messages that read differently. */
const listWorded = (wording: Wording): string[] =>
  [
    ...new Set(
      SINGLE.filter(
        (one) => JSON.stringify(tell(one, wording)) !== JSON.stringify(buildStory(one)),
      ).map(({ type }) => type),
    ),
  ].toSorted();

const FIRING = ['escalated', 'opened', 'reminder', 'updated'].map((step) => `incident.${step}`);

test.each<[Wording, string[]]>([
  [{ title: 'Störung: {{ monitor.name }}', text: 'Nicht erreichbar' }, FIRING],
  [{ title: BOTH }, [...FIRING, 'incident.resolved']],
  [{ down: { title: 'Störung' } }, FIRING],
  [{ up: { text: 'Behoben' } }, ['incident.resolved']],
  [{ title: '[{{ severity }}] {{ monitor.name }} is down' }, FIRING],
  [{ title: '{% if title contains "down" %}Bad{% else %}Good{% endif %}' }, FIRING],
  [
    { title: '{% if reminder and kind == "warning" %}Noch immer{% endif %}' },
    ['warning.escalated', 'warning.reminder'],
  ],
  [{ title: '{{ title }}', text: '{{ text }}' }, []],
])('%j words only %j', (wording, types) => {
  expect(listWorded(wording)).toEqual(types.toSorted());
});

test.each([
  [undefined, 'Seit 14:49 Uhr (UTC): HTTP 503'],
  ['Europe/Berlin', 'Seit 15:49 Uhr (Europe/Berlin): HTTP 503'],
])('the manual’s example names the zone of its hour, with the timezone %s', (zone, expected) => {
  const manual = readFileSync(
    new URL('../../../../docs/reference/channels.md', import.meta.url),
    'utf8',
  );
  const [, text = ''] = /text: '(Seit .*)'/.exec(manual) ?? [];
  const at = '2027-01-03T14:49:00.000Z';
  const outage = incidentMessage({ reason: 'HTTP 503', at, since: at });
  expect(JSON.stringify(tell(outage, { text }, zone))).toContain(expected);
});

test('a prefix applies to every message, and every variable exists in each', () => {
  const text =
    '{{ text }}{{ monitor.type }}{{ monitor.labels.team }}{{ monitor.name }}{{ monitor.id }}{{ monitor.group }}{{ monitor.target }}{{ reason }}{{ duration }}.';
  for (const one of PAYLOADS) {
    const { title, facts } = tell(one, { title: '[Staging] {{ title }}', text });
    expect([one.type, title]).toEqual([one.type, expect.stringMatching(/^\[Staging\] ./)]);
    expect(JSON.stringify(facts)).not.toContain('wording failed');
  }
});

test.each([
  { verdictNow: 'down' },
  { unobservedFrom: ['eu'] },
  { verdict: 'down', trace: null },
  { others: { down: 2, recovered: 0, monitors: [] } },
] as const)('an end with %j is no all-clear', (changes) => {
  const message = { ...RECOVERY, ...changes };
  expect(tell(message, { title: BOTH })).toEqual(buildStory(message));
  expect(tell(message, { title: '{{ status }}' }).title).toBe('ended');
});

test('who has acknowledged and what else is down stay, however long the wording is', () => {
  const acknowledged = { by: 'ada@example.com', name: 'Ada', note: 'on it' };
  const others = { down: 2, recovered: 0, monitors: [{ id: 'a', name: 'API' }] };
  const { title, facts, links } = tell(
    { ...OUTAGE, acknowledged, others },
    { title: 'x'.repeat(200), text: 'y' },
  );
  expect(title).toBe(`${'x'.repeat(65)}… (+2 more), acknowledged by Ada`);
  expect(facts.map(({ value }) => value)).toEqual([
    'Checkout',
    'HTTP 503',
    'on it',
    'API and 1 more',
  ]);
  expect(links).toEqual(buildStory(OUTAGE).links);
});

test('labels and the type are variables, and a label that the monitor lacks is empty', () => {
  const monitor = { ...OUTAGE.monitor, type: 'http', labels: { team: 'pay' } };
  const title = '{{ monitor.labels.team }}/{{ monitor.labels["no-such"] }}/{{ monitor.type }}';
  checkWording({ down: { title } });
  expect(tell({ ...OUTAGE, monitor }, { down: { title } }).title).toBe('pay//http');
  expect(JSON.stringify(limitAlert({ ...OUTAGE, monitor }, () => true))).not.toContain('pay');
});

test('a channel overrides each field, and one at its top overrides that of every message', () => {
  const all = { text: 'a', down: { title: 'b', text: 'c' }, up: { title: 'd' } };
  expect(mergeWordings(all, { down: { text: 'e' } })).toEqual({
    ...all,
    down: { title: 'b', text: 'e' },
  });
  expect(mergeWordings(all, { title: 'f' })).toEqual({
    title: 'f',
    text: 'a',
    down: { text: 'c' },
  });
});

test.each([
  ['Störung: {{ monitor.name }}', 'outages only'],
  [BOTH, 'outages, and their recoveries'],
  ['[Prod] {{ title }}', 'all messages'],
  ['{{ kind }} {{ status }}', 'all messages'],
  [
    '{% if status == "resolved" %}OK{% else %}Restart it{% endif %} {{ title }}',
    'outages, and their recoveries',
  ],
  ['{% if kind == "warning" %}Note{% else %}Outage{% endif %}', 'outages and warnings only'],
])('the title %s is for %s', (title, scope) => {
  expect(describeScopes({ title, down: { text: 'x' } })).toEqual({ title: scope });
});

test('a group words each of its alerts', () => {
  expect(tell(GROUP, { title: BOTH })).toMatchObject({
    title: 'Störung: Checkout (+1 more, 1 other recovered)',
    otherTitles: ['Störung: Checkout', 'Behoben: Checkout'],
  });
});

test('only the template begins a line, and its times are in the zone of the channel', () => {
  const message = { ...OUTAGE, reason: 'a\nAcknowledged by {{ Ada }}' };
  const text = '{{ reason }}\n{{ since | date: "%H:%M" }}';
  expect(tell(message, { text }, 'Europe/Berlin').ownText).toBe(
    'a Acknowledged by {{ Ada }}\n13:00',
  );
});

test('a withheld alert reveals nothing through any variable', () => {
  const text = '{{ title }} {{ text }} {{ facts | json }} {{ monitor | json }} {{ reason }}';
  const { ownText } = tell(withhold(OUTAGE, 'https://tm.example'), { text });
  expect(ownText).toContain('An alert of another team');
  expect(ownText).not.toMatch(/checkout|shop|503/i);
});

test.each([
  ['{{ monitor.name', /not closed/],
  ['{% if monitr %}{% endif %}', /there is no variable monitr: use kind, status/],
  ['{% if reason == "x" %}{{ monitor.url }}{% endif %}', /no variable monitor.url: use monitor.id/],
  ['{{ message }}', /no variable message/],
  ['{{ title | shout }}', /undefined filter/],
  ['{% include "package.json" %}', /package.json/],
  ['{% for a in (1..900) %}{% for b in (1..50) %}{% endfor %}{% endfor %}', /1000 steps/],
  ['{% for a in (1..9999999999) %}{% endfor %}', /too much text/],
  [
    '{% assign a = title %}{% for i in (1..24) %}{% capture a %}{{ a }}{{ a }}{% endcapture %}{% endfor %}',
    /too much text/,
  ],
  [
    '{% assign a = title %}{% for i in (1..40) %}{% assign a = a | append: a %}{% endfor %}',
    /too much text/,
  ],
  ['{{ at | date: "%99999999d" }}', /too much text|width/],
])('%s is refused', (text, words) => {
  expect(() => checkWording({ title: 'Fine', text })).toThrow(
    expect.objectContaining({
      where: '/wording/text',
      message: expect.stringMatching(words) as string,
    }),
  );
});

test('a wording that fails for one alert of a group leaves all of it standard', () => {
  const title =
    '{% if monitor.id == "checkout-9" %}{% for i in (1..5000) %}{% endfor %}{% endif %}Own';
  checkWording({ title });
  const { facts, ...story } = tell(GROUP, { title });
  expect(story.title).toBe(buildStory(GROUP).title);
  expect(facts).toEqual([
    { label: 'Custom wording failed', value: expect.stringContaining('1000 steps') as string },
    ...buildStory(GROUP).facts,
  ]);
});

test('a template from Uptime Kuma says what it said there', () => {
  const slackTemplate =
    '{{ name }} is {{ status }}: {{ heartbeatJSON.msg }} at {{ heartbeatJSON.localDateTime }} ({{ heartbeatJSON.time }}){% if heartbeatJSON.status == 0 %}!{% endif %}';
  const config = JSON.stringify({ type: 'slack', slackUseTemplate: true, slackTemplate });
  const lists = { monitors: [], maintenance: [], pages: [], groups: [], members: [] };
  const source = {
    ...lists,
    notifications: [{ id: 1, name: 'ops', config }],
    timezone: 'Europe/Berlin',
  };
  const [{ wording }] = importKuma(source, 0).channels as unknown as [{ wording: Wording }];
  checkWording(wording);
  const at = 'at 2026-01-31 13:00:00 (2026-01-31 12:00:00)';
  expect([OUTAGE, RECOVERY].map((one) => tell(one, wording, 'Europe/Berlin').ownText)).toEqual([
    `Checkout is 🔴 Down: HTTP 503 ${at}!`,
    `Checkout is ✅ Up: OK ${at}`,
  ]);
  expect(listWorded(wording).filter((type) => !type.startsWith('incident.'))).toEqual([]);
});

test('a template from Uptime Kuma that branches on msg, or formats its time, does so as there', () => {
  const customSubject =
    '{% if msg contains "Down" %}{{ name }} FAILS{% else %}{{ name }} works again{% endif %} at {{ heartbeatJSON.localDateTime | date: "%H:%M" }}';
  const smtp = { type: 'smtp', smtpHost: 'mx.example', smtpSecure: true, smtpFrom: 'a@x.example' };
  const notifications = [
    { id: 1, name: 'ops', config: JSON.stringify({ ...smtp, customSubject }) },
  ];
  const lists = { monitors: [], maintenance: [], pages: [], groups: [], members: [] };
  const { channels } = importKuma({ ...lists, notifications, timezone: 'Europe/Berlin' }, 0);
  const [{ wording, timezone }] = channels as unknown as [{ wording: Wording; timezone: string }];
  checkWording(wording);
  expect([OUTAGE, RECOVERY].map((one) => tell(one, wording, timezone).title)).toEqual([
    'Checkout FAILS at 13:00',
    'Checkout works again at 13:00',
  ]);
});
