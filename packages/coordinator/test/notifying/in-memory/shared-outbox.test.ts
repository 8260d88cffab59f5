/** What a coordinator sends from memory, beside its peers and after what has left the stored outbox. */
import { randomUUID } from 'node:crypto';
import type { Item } from '@trustmonitor/alerting';
import { pino } from 'pino';
import { expect, test } from 'vitest';
import type { IncidentMessage } from '../../../src/messages/kinds/incident.ts';
import { listedChannels } from '../../../src/notifying/delivery/directory.ts';
import type { Page } from '../../../src/notifying/in-memory/news.ts';
import { SharedOutbox } from '../../../src/notifying/in-memory/shared-outbox.ts';
import { SentPages } from '../../../src/notifying/repair/sent-pages.ts';
import { SecretBox } from '../../../src/platform/runtime/secret-box.ts';
import { INCIDENT, incidentMessage } from '../../support/messages.ts';
import { newId } from '../../support/rows.ts';

const NOW_MS = Date.parse('2030-01-01T00:00:00Z');
const SENT_MS = NOW_MS - 10_000;
const at = new Date(SENT_MS).toISOString();
const channels = ['ops', 'other'].map((id) => ({ definition: { id, type: 'webhook' } }));

/** `copied`: the log of the channel `ops` in the last copy, if that has the alert. */
function begin({
  copied,
  isUnrecorded = false,
}: { copied?: object | undefined; isUnrecorded?: boolean } = {}) {
  const alert = {
    facts: { key: INCIDENT },
    acknowledged: null,
    openedAtMs: SENT_MS,
    receivers: [{ channel: 'ops', state: copied }],
  };
  const [sent, got] = [new SentPages(), [] as string[]];
  const outbox: SharedOutbox = new SharedOutbox({
    sent,
    clock: () => NOW_MS,
    apiUrl: 'https://tm.example',
    log: pino({ enabled: false }),
    secretBox: new SecretBox(Buffer.alloc(32, 7)),
    direct: { add: () => undefined, remove: () => undefined },
    directory: listedChannels(() => channels as never),
    store: { findAlert: () => alert, isUnrecorded: () => isUnrecorded },
    snapshot: () => ({
      state: { alerts: new Map(copied ? [[INCIDENT, alert]] : []) },
      routing: { channels, people: [], teams: [] },
      ...{ memberships: new Map(), queued: [], lastMessage: 0 },
    }),
    onPage: (page: Page) => outbox.note(page),
    send(stored: (typeof channels)[0], { payload }: { payload: IncidentMessage }) {
      got.push(`${stored.definition.id} ${payload.type}`);
      return Promise.resolve({ ok: true });
    },
  } as never);
  return {
    outbox,
    sent,
    route: (message: IncidentMessage, to = ['ops']) => {
      const item = { alert: message.incident, step: message.type.slice(9), news: 1 } as Item;
      const drafts = to.map((channel) => ({ channel, alerts: [{ item, message }] }));
      outbox.add(drafts, { channels: new Map() } as never);
    },
    send: async (waitMs = 0) => {
      await outbox.sendDue({ isFirst: true, waitMs }, 'the database cannot be written');
      return got.splice(0).toSorted();
    },
  };
}

const ofPeer = (changes: Partial<Page>): Page => ({
  ...{ type: 'page', id: randomUUID(), channel: 'ops', keys: [INCIDENT], marks: [], notices: [] },
  ...{ payload: incidentMessage({ type: 'incident.resolved', at }), isOver: true },
  ...{ atMs: SENT_MS, deliveredAtMs: SENT_MS, ...changes },
});

test.each([
  ['opened', 'has arrived', 'delivered', undefined, false],
  ['opened', 'may have arrived', 'uncertain', undefined, true],
  ['resolved', 'has arrived', 'delivered', { status: 'firing', lastAtMs: SENT_MS }, false],
  ['escalated', 'has arrived', 'delivered', { status: 'pending' }, false],
  ['escalated', 'may have arrived', 'uncertain', { status: 'pending' }, true],
  ['escalated', 'is in the copy', 'delivered', { status: 'firing', lastAtMs: SENT_MS }, true],
] as const)(
  'the router decides "%s" again, and an earlier one %s',
  async (step, _, outcome, copied, isSent) => {
    const { outbox, sent, route, send } = begin({ copied });
    const payload = incidentMessage({ type: `incident.${step}`, at });
    sent.note({ id: 'earlier', channel: 'ops', payload, outcome, sentAtMs: SENT_MS });
    route(payload);
    expect(await send()).toEqual(isSent ? [`ops incident.${step}`] : []);
    expect(outbox.pages.get('earlier')?.keys, 'for its link').toEqual(
      isSent ? undefined : [INCIDENT],
    );
  },
);

test('a page that waits for a peer is dropped when the peer has sent its recovery there', async () => {
  const { outbox, route, send } = begin();
  route(incidentMessage({ at: '2000-01-01T00:00:00.000Z' }), ['ops', 'other']);
  outbox.note(ofPeer({}));
  expect(await send()).toEqual(['other incident.opened']);
});

test.for([
  ['waits for a page that a peer has on its way', 'ops', 60_000, []],
  ['sends it when the peer has had its time', 'ops', 0, ['ops incident.opened']],
  ['does not wait for a page to another channel', 'other', 60_000, ['ops incident.opened']],
] as const)('the first coordinator %s', async ([, channel, waitMs, expected]) => {
  const { outbox, route, send } = begin();
  route(incidentMessage());
  outbox.note(ofPeer({ channel, marks: [`${channel} ${INCIDENT} opened 1`], deliveredAtMs: null }));
  expect(await send(waitMs)).toEqual(expected);
  expect(outbox.isSettled).toBe(expected.length > 0);
});

test('the recovery of an unrecorded outage also ends an incident that paged after the last copy', async () => {
  const { sent, route, send } = begin({ isUnrecorded: true, copied: { status: 'pending' } });
  const payload = incidentMessage();
  sent.note({ id: randomUUID(), channel: 'ops', payload, outcome: 'delivered', sentAtMs: SENT_MS });
  route(incidentMessage({ incident: newId(NOW_MS), type: 'incident.resolved' }), ['ops', 'other']);
  expect(await send()).toEqual([
    'ops incident.resolved',
    'ops monitoring.recovered',
    'other monitoring.recovered',
  ]);
});
