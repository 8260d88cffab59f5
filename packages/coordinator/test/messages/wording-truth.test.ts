/** Holds each kind of message, in each wording, against one rule: it has the right state, and loses no fact. */
import { readFileSync } from 'node:fs';
import { linesOf, type Story } from '@trustmonitor/channels';
import { cleanText, type Wording } from '@trustmonitor/protocol';
import { describe, expect, test } from 'vitest';
import {
  writePages,
  type Line,
  type PageContext,
} from '../../src/notifying/in-memory/write-pages.ts';
import { teamMessage } from '../../src/notifying/delivery/team-message.ts';
import type { IncidentMessage } from '../../src/messages/kinds/incident.ts';
import { LocalTime } from '../../src/messages/local-time.ts';
import { buildStory, type Message } from '../../src/messages/story.ts';
import { checkWording } from '../../src/messages/wording/check.ts';
import { writeExampleWarning } from '../../src/messages/wording/example.ts';
import { tellInWording } from '../../src/messages/wording/reword.ts';
import { GROUP, incidentMessage, PAYLOADS } from '../support/messages.ts';

const manual = readFileSync(
  new URL('../../../../docs/reference/channels.md', import.meta.url),
  'utf8',
);
const [down, text, up, warning, prefix] = [
  ...manual.slice(manual.indexOf('## Wording')).matchAll(/\b(?:title|text): '(.*?)'/g),
].map(([, source]) => source) as [string, string, string, string, string];

const WORDINGS: readonly Wording[] = [
  { down: { title: down, text }, up: { title: up }, warning: { title: warning } },
  { title: prefix },
  { title: down, text },
  { title: down },
  { title: '[{{ severity | upcase }}] {{ monitor.name }} FAILS' },
  { title: '[Prod] {{ title }}', text: '{{ monitor.name }} cannot be reached. Call the hotline.' },
  { text: '{% if status == "resolved" %}Behoben{% else %}Restart the shop{% endif %}' },
  { title: '{% if status == "firing" %}Störung{% else %}Behoben{% endif %}' },
  { title: '{{ kind | upcase }} {{ status }}: {{ monitor.name }}' },
  { warning: { text: 'See the wiki' } },
];
const SAYS_DOWN = /Störung|Seit |FAILS|cannot be reached\. Call|Restart the shop|OUTAGE firing/;
const SAYS_UP = /Behoben|OUTAGE resolved/;

const OUTAGE = incidentMessage({ reason: 'HTTP 503', cause: null });
const RECOVERY: IncidentMessage = {
  ...OUTAGE,
  type: 'incident.resolved',
  verdict: 'up',
  outageMs: 300_000,
};
const dependency = { id: 'db', name: 'Database' };
const others = { down: 2, recovered: 0, monitors: [{ id: 'a', name: 'API' }] };
const acknowledged = { by: 'ada@example.com', name: 'Ada', note: null };
const CHANGE = writeExampleWarning(OUTAGE);

/** As it is sent while the database is unavailable. */
function asUnrecorded(...messages: IncidentMessage[]): Message {
  const lines = messages.map((message) => ({
    mark: message.monitor.id,
    item: { alert: message.incident, step: 'opened' },
    message,
    isUnrecorded: true,
    alert: {
      openedAtMs: 0,
      facts: { monitor: null },
      receivers: [{ channel: 'c', onResolve: true }],
    },
  }));
  const channels = new Map([['c', {}]]);
  const context = {
    ...{ channel: 'c', why: 'the database is away', atMs: 300_000, apiUrl: 'https://tm.example' },
    snapshot: { routing: { channels: [], people: [], teams: [] }, memberships: new Map() },
    config: { channels, subjects: new Map() },
  };
  return writePages(lines as unknown as Line[], context as unknown as PageContext)[0]!.payload;
}

type State = 'down' | 'up' | 'neither';
type Case = readonly [
  name: string,
  state: State,
  message: Message,
  facts: readonly (string | RegExp)[],
];

const CASES: readonly Case[] = [
  ['an outage', 'down', OUTAGE, ['Checkout', 'HTTP 503']],
  [
    'a dependent',
    'down',
    { ...OUTAGE, dependency, others },
    ['Database', 'HTTP 503', /\+2 more|2 monitors/],
  ],
  ['a partial outage', 'down', { ...OUTAGE, verdict: 'partial' }, ['partly down']],
  ['an escalation', 'down', { ...OUTAGE, type: 'incident.escalated' }, ['not acknowledged']],
  ['a reminder', 'down', { ...OUTAGE, type: 'incident.reminder' }, ['still down after']],
  [
    'an acknowledgement',
    'down',
    { ...OUTAGE, type: 'incident.acknowledged', acknowledged },
    ['by Ada', 'HTTP 503'],
  ],
  ['a degraded monitor', 'neither', { ...OUTAGE, verdict: 'degraded' }, ['degraded']],
  ['a recovery', 'up', RECOVERY, ['Checkout', '5 min']],
  ['a late recovery', 'down', { ...RECOVERY, verdictNow: 'down' }, ['is down again']],
  [
    'a pause',
    'neither',
    { ...RECOVERY, verdict: 'down', trace: null, summary: 'Checkout was paused' },
    ['was paused'],
  ],
  ['a change', 'neither', CHANGE, ['version of Checkout changed', '"1.9" → "1.10"']],
  [
    'an unrecorded outage',
    'down',
    asUnrecorded({ ...OUTAGE, others }),
    ['Checkout', 'HTTP 503', /\+2 more|2 monitors/],
  ],
  [
    'two of them',
    'down',
    asUnrecorded(OUTAGE, { ...OUTAGE, monitor: { ...dependency, target: '' }, reason: 'refused' }),
    ['Checkout', 'HTTP 503', 'Database', 'refused'],
  ],
  // Its standard title has the monitor's id.
  ['an unrecorded recovery', 'up', asUnrecorded(RECOVERY), ['checkout']],
  [
    'an unrecorded pause',
    'neither',
    asUnrecorded({ ...RECOVERY, verdict: 'down', trace: null }),
    ['Checkout'],
  ],
  ...PAYLOADS.filter(({ type }) => !/^(?:incident|alerts)\./.test(type)).map((one): Case => [
    one.type,
    'neither',
    one,
    [cleanText(buildStory(one).title).slice(-20, -1)],
  ]),
];

const tell = (message: Message, wording: Wording, isPhone = false): Story =>
  tellInWording(message, new LocalTime(Date.parse(message.at)), wording, { isPhone }).story;
const readAll = (story: Story): string => cleanText([story.title, ...linesOf(story)].join(' '));

describe.each(WORDINGS)('%j', (wording) => {
  test('says nothing false, and keeps what the standard title says, also in an SMS', () => {
    checkWording(wording);
    for (const [name, state, message, facts] of CASES) {
      const [whole, sms] = [
        readAll(tell(message, wording)),
        cleanText(tell(message, wording, true).title),
      ];
      for (const said of [whole, sms]) {
        if (state !== 'down') expect.soft(said, name).not.toMatch(SAYS_DOWN);
        if (state !== 'up') expect.soft(said, name).not.toMatch(SAYS_UP);
      }
      const standard = cleanText(buildStory(message).title);
      for (const fact of facts) {
        expect.soft(whole, name).toMatch(fact);
        if (typeof fact !== 'string' || standard.includes(fact))
          expect.soft(sms, name).toMatch(fact);
      }
    }
  });

  test('keeps every line of the standard text, unless it has its own text', () => {
    for (const [name, , message] of CASES) {
      const story = tell(message, wording);
      if (story.ownText === undefined)
        expect
          .soft(linesOf(story), name)
          .toEqual(expect.arrayContaining(linesOf(buildStory(message))));
    }
  });

  test('keeps the facts of each alert of a group', () => {
    const said = readAll(tell({ ...GROUP, alerts: [{ ...OUTAGE, dependency }, CHANGE] }, wording));
    for (const fact of ['HTTP 503', 'Database', '"1.9" → "1.10"']) expect(said).toContain(fact);
  });
});

test('the manual’s example words each of its three messages, with or without the database', () => {
  const messages = [OUTAGE, asUnrecorded(OUTAGE), RECOVERY, asUnrecorded(RECOVERY), CHANGE];
  expect(messages.map((one) => tell(one, WORDINGS[0]!).title)).toEqual([
    'Störung: Checkout',
    'Störung: Checkout',
    'Behoben nach 5 min: Checkout',
    'Behoben nach 5 min: Checkout',
    'Hinweis: Checkout',
  ]);
});

test('the text of a message keeps each standard fact once, and one at the top still hides the target', () => {
  const own = { text: 'Call Ada' };
  for (const [name, , message] of CASES) {
    const said = readAll(tell(message, { down: own, up: own, warning: own }));
    for (const { value } of buildStory(message).facts)
      expect.soft(said, name).toContain(cleanText(value));
  }
  const countTargets = (wording: Wording): number =>
    readAll(tell(OUTAGE, wording)).split(OUTAGE.monitor.target).length - 1;
  const wordings = [
    { down: own },
    { down: { text: 'See {{ monitor.target }}' } },
    { down: { text: '! {{ text }}' } },
    own,
  ];
  expect(wordings.map(countTargets)).toEqual([1, 1, 1, 0]);
});

test('an unrecorded outage names only the members that its reader may see', async () => {
  const monitors = ['ours', 'theirs'].map((id) => ({ id, name: id }));
  const page = asUnrecorded({ ...OUTAGE, others: { down: 2, recovered: 0, monitors } });
  const views = { listMonitors: () => Promise.resolve([OUTAGE.monitor.id, 'ours']) };
  const seen = await teamMessage(views as never, page, { isLimited: true } as never, '');
  expect(buildStory(seen).facts).toContainEqual({ label: 'Also down', value: 'ours and 1 more' });
  expect(JSON.stringify(seen)).not.toContain('theirs');
});
