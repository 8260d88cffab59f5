/** The review's counts equal the inboxes of the simulated nights, whose messages the coordinator writes and reads back. */
import { findPages, readSends } from '@trustmonitor/alerting';
import {
  DAY_MS,
  formatTimestamp,
  type AlertReview,
  type UserResource,
} from '@trustmonitor/protocol';
import { pino } from 'pino';
import { expect, test } from 'vitest';
import { groupMessages } from '../../packages/coordinator/src/messages/message.ts';
import type { AlertMessage } from '../../packages/coordinator/src/messages/story.ts';
import { writeMessages } from '../../packages/coordinator/src/notifying/routing/router.ts';
import type { List } from '../../packages/coordinator/test/support/api-client.ts';
import { startInboxes } from '../../packages/coordinator/test/support/inboxes.ts';
import { incidentMessage } from '../../packages/coordinator/test/support/messages.ts';
import { testNetwork } from '../../packages/coordinator/test/support/network.ts';
import { invite } from '../../packages/coordinator/test/support/people.ts';
import { callOk } from '../../packages/coordinator/test/support/sources.ts';
import { recording, type Turn } from '../sim/holds/delivery.ts';
import { drawBatching, playMix } from '../sim/holds/mix.ts';
import { NIGHTS, playNight, type Name } from '../sim/holds/nights.ts';
import { CHANNELS } from '../sim/holds/people.ts';
import { countWoken } from '../sim/holds/woken.ts';
import { World, type Router } from '../sim/holds/world.ts';
import { isLongRun, listSeeds } from '../support/long-run.ts';

const network = await testNetwork();
await network.start();
const { api, sql } = network;
const { pager, receiver } = await startInboxes();
await callOk(api, 'PUT', '/v1/channels/pager', pager('pager', 'a'));
await callOk(api, 'PUT', '/v1/channels/chat', { id: 'chat', type: 'slack', url: receiver.url });
for (const name of ['ada', 'ben', 'cy'])
  await invite(api, `${name}@example.com`, { role: 'editor' });
const users = (await api.get<List<UserResource>>('/v1/users')).data;

function findStoredId(channel: string): string {
  const [name, way] = channel.split('-');
  const user = users.find((one) => one.name === name);
  return user === undefined ? channel : `person-${name}-${user.id.slice(-8)}-${way}`;
}

function record(play: (by: Router) => void): Turn[] {
  const turns: Turn[] = [];
  play(recording(turns));
  return turns.filter(({ given, routed }) => routed.sends.length + given[1].news.length > 0);
}

/** Stores the night's messages as delivered, on a recent day. */
async function store(turns: readonly Turn[]): Promise<void> {
  const events = new Map<number, AlertMessage>();
  const shiftMs = (Math.floor((Date.now() - turns[0]!.given[1].atMs) / DAY_MS) - 3) * DAY_MS;
  const deps = { apiUrl: api.url, log: pino({ level: 'silent' }) };
  const rows = [];
  for (const { given, routed } of turns) {
    const [before, { atMs, news }, config] = given;
    for (const { id, facts } of news) {
      const monitor = { id: facts.monitor!.id, name: facts.monitor!.id, target: '' };
      const ack = facts.ack && { acknowledged: { by: 'ada', note: null } };
      events.set(id, incidentMessage({ incident: facts.key, monitor, ...ack }));
    }
    const input = {
      ...{ before, config, atMs },
      readMessages: () => Promise.resolve(events),
      loadCompletions: () => Promise.resolve((message: AlertMessage) => message),
    };
    const drafts = await writeMessages(routed, input as never, deps as never);
    for (const { channel, alerts } of drafts.filter((one) => CHANNELS.has(one.channel))) {
      const messages = alerts.map(({ message }) => message);
      const at = formatTimestamp(atMs + shiftMs);
      rows.push({ channel: findStoredId(channel), at, payload: groupMessages(messages, atMs) });
    }
  }
  await sql.rows('delete from outbox');
  await sql.rows(
    `insert into outbox (channel, payload, keys, created_at, delivered_at)
     select channel, payload, '{}', at, at
       from rows from (jsonb_to_recordset($1) as (channel text, payload jsonb, at timestamptz)) with ordinality
      order by ordinality`,
    [JSON.stringify(rows)],
  );
}

async function compare(play: (by: Router) => void): Promise<void> {
  const turns = record(play);
  const woken = countWoken(turns.flatMap(({ routed }) => routed.sends));
  await store(turns);
  const { data } = await api.get<AlertReview>('/v1/alert-review?by=person');
  expect(Object.fromEntries(data.map(({ name, pages }) => [name, pages]))).toEqual(woken);

  // A trial of an edit counts the router's output, which is never stored.
  const sent = turns.flatMap(({ given: [, { atMs }, { channels }], routed }) =>
    readSends(routed.sends, atMs, channels),
  );
  const counts: Record<string, number> = {};
  for (const { inbox } of findPages(sent, { countsChats: false })) {
    const who = inbox.person ?? inbox.channel;
    counts[who] = (counts[who] ?? 0) + 1;
  }
  expect(counts).toEqual(woken);
}

test('the inboxes of a night in which nobody answers', () => {
  const turns = record((by) => playNight('nobody answers', by));
  // Twenty minutes: a page and two reminders for each of two people, and one alert on the pager.
  expect(countWoken(turns.flatMap(({ routed }) => routed.sends))).toEqual({
    ada: 3,
    ben: 3,
    pager: 1,
  });
});

test.for(Object.keys(NIGHTS) as Name[])('%s', (name) => compare((by) => playNight(name, by)));

test.for(listSeeds(isLongRun ? 500 : 20))('the random night %i', (seed) =>
  compare((by) => playMix(seed, new World(by, drawBatching(seed)))),
);
