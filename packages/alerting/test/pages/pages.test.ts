import { expect, test } from 'vitest';
import { hasOnlyChats, readSends } from '../../src/pages/inboxes.ts';
import { findPages } from '../../src/pages/pages.ts';
import type { ChannelFacts } from '../../src/routing/model/config.ts';
import type { Item } from '../../src/routing/model/message.ts';

const own = (owner: string) => ({ isPersonal: true, perGroup: 'page', owner }) as const;
const FACTS = {
  text: own('ada'),
  call: own('ada'),
  ben: own('ben'),
  ntfy: { perGroup: 'page' },
  pager: { isPaging: true },
  chat: { perGroup: 'summary' },
  hook: { isProgram: true },
  client: { perGroup: 'page', only: { group: 'shops' } },
} as const;
type Name = keyof typeof FACTS;

const listChannels = (names: readonly Name[]) =>
  new Map(names.map((id): [string, ChannelFacts] => [id, { maxItems: 9, ...FACTS[id] }]));
const CHANNELS = listChannels(Object.keys(FACTS) as Name[]);

/** The minute, the channel, the step and the alerts of a message. */
type Sent = [number, Name, Item['step'], string, Partial<Item>?];

function count(sent: readonly Sent[], countsChats = false): string {
  const notifications = sent.flatMap(([minute, channel, step, alerts, more]) => {
    const items = alerts.split('').map((alert) => ({ alert, step, news: 1, ...more }));
    return readSends([{ channel, items }], minute * 60_000, CHANNELS);
  });
  return findPages(notifications, { countsChats })
    .map(({ atMs, inbox, news }) => {
      const keys = news.map(({ key }) => key).join('');
      return `${atMs / 60_000} ${inbox.person ?? inbox.channel} ${keys}`;
    })
    .join(', ');
}

// prettier-ignore
test.for<[string, Sent[], string]>([
  ['a text and its call are one page', [[0, 'text', 'opened', 'a'], [1, 'call', 'escalated', 'a']], '0 ada a'],
  ['a call that says more adds to its page', [[0, 'text', 'opened', 'a'], [1, 'call', 'escalated', 'ab']], '0 ada ab'],
  ['a call about another alert is another', [[0, 'text', 'opened', 'a'], [1, 'call', 'opened', 'b']], '0 ada a, 1 ada b'],
  ['so is a call hours later', [[0, 'text', 'opened', 'a'], [120, 'call', 'opened', 'a']], '0 ada a, 120 ada a'],
  ['a reminder is another', [[0, 'text', 'opened', 'a'], [1, 'call', 'escalated', 'a'], [8, 'text', 'reminder', 'a'], [9, 'call', 'reminder', 'a']], '0 ada a, 8 ada a'],
  ['an escalation pages the next person', [[0, 'text', 'opened', 'a'], [3, 'ben', 'escalated', 'a']], '0 ada a, 3 ben a'],
  ['one message about three alerts is one page', [[0, 'ntfy', 'opened', 'abc']], '0 ntfy abc'],
  ['good news and quiet news are none', [[0, 'text', 'updated', 'a', { isSummary: true }], [1, 'text', 'acknowledged', 'a'], [2, 'text', 'reminder', 'a', { ack: 1 }], [3, 'text', 'updated', 'f', { verdict: 'up' }], [4, 'text', 'resolved', 'a']], ''],
  ['a pager rings once, and when it reopens', [[0, 'pager', 'opened', 'a'], [3, 'pager', 'escalated', 'a'], [8, 'pager', 'reminder', 'a'], [9, 'pager', 'reminder', 'a', { reopens: true }]], '0 pager a, 9 pager a'],
  ['a pager rings for each outage of a flapping monitor', [[0, 'pager', 'opened', 'f', { verdict: 'down' }], [1, 'pager', 'updated', 'f', { verdict: 'up' }], [9, 'pager', 'updated', 'f', { verdict: 'down' }]], '0 pager f, 9 pager f'],
  ['a pager does not ring for what it had before', [[0, 'pager', 'reminder', 'a'], [1, 'pager', 'opened', 'w'], [2, 'pager', 'opened', 'b', { knownAs: 'w' }]], '1 pager w'],
  ['chats, programs and clients are not paged', [[0, 'chat', 'opened', 'a'], [0, 'hook', 'opened', 'a'], [0, 'client', 'opened', 'a']], ''],
])('%s', ([, sent, pages]) => {
  expect(count(sent)).toBe(pages);
});

test('where only chats exist, the first message about an alert that woke nobody counts', () => {
  const sent: Sent[] = [
    [0, 'chat', 'opened', 'a'],
    [0, 'hook', 'opened', 'a'],
    [8, 'chat', 'reminder', 'a'],
    [9, 'chat', 'opened', 'b'],
    [9, 'text', 'opened', 'b'],
  ];
  expect(count(sent, true)).toBe('0 chat a, 0 hook a, 9 ada b');
});

test('only chats exist until a shared channel wakes people, or a person is paged', () => {
  const channels = listChannels(['chat', 'hook', 'client', 'text']);
  const callees = new Map([['ada', { onCall: [], fallback: [], members: [] }]]);
  const volunteers = { all: [{ channels: [], sees: null }], unrouted: [] };
  expect(hasOnlyChats({ channels })).toBe(true);
  expect(hasOnlyChats({ channels, callees })).toBe(false);
  expect(hasOnlyChats({ channels, volunteers })).toBe(false);
  expect(hasOnlyChats({ channels: listChannels(['chat', 'ntfy']) })).toBe(false);
  expect(hasOnlyChats({ channels: listChannels(['pager']) })).toBe(false);
});
