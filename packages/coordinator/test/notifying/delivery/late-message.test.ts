/** A message that arrives behind a newer one about its monitor. */
import { expect, test } from 'vitest';
import { markOvertaken } from '../../../src/notifying/delivery/late-message.ts';
import { postgresOutbox } from '../../../src/notifying/delivery/postgres-outbox.ts';
import { writeFlapping } from '../../../src/messages/kinds/flapping.ts';
import { buildStory, type Message } from '../../../src/messages/story.ts';
import { testStore } from '../../support/database.ts';
import { GROUP, incidentMessage } from '../../support/messages.ts';

const { database } = await testStore();
const store = postgresOutbox(database);

const first = incidentMessage();
const toMs = (second: number): number => Date.parse(first.at) + second * 1_000;
const at = (second: number): string => new Date(toMs(second)).toISOString();
const down = (second: number) => incidentMessage({ at: at(second) });
const up = (second: number) =>
  incidentMessage({ type: 'incident.resolved', verdict: 'up', at: at(second) });
const next = { ...down(2), incident: `${first.incident.slice(0, -4)}ffff` };
const flaps = (verdict: 'up' | 'down', isOver = false) =>
  writeFlapping(
    first,
    { isOver, verdict, life: 'watched', atMs: toMs(1), sinceMs: toMs(0) },
    'https://tm.example',
  );

test.each<[string, Message, Message[], string]>([
  ['flapping behind an outage', flaps('up'), [down(2)], 'down'],
  ['flapping behind a recovery', flaps('down'), [down(2), up(3)], 'up'],
  ['settling behind a group', flaps('up', true), [{ ...GROUP, alerts: [down(2), up(0)] }], 'down'],
  ['flapping in order', flaps('up'), [down(0)], 'up'],
  ['a recovery behind the next outage', up(1), [next], 'down'],
  ['a recovery behind flapping', up(0), [flaps('down')], 'down'],
  ['a recovery behind its own reminder', up(1), [{ ...down(2), type: 'incident.reminder' }], 'up'],
  ['a recovery on a channel that knows no later outage', up(1), [], 'up'],
])('the last word is true: %s', async (channel, payload, delivered, state) => {
  for (const one of delivered) {
    await database.query(
      `insert into outbox (channel, keys, payload, delivered_at) values ($1, '{}', $2, now())`,
      [channel, one],
    );
  }
  const retried = await markOvertaken(store, { channel, payload, attempts: 2 }, toMs(4));
  expect(buildStory(retried).title).toContain(` is ${state} again`);
  expect(await markOvertaken(store, { channel, payload, attempts: 1 }, toMs(60))).toEqual(retried);
});
