/** What phones get of notices, and what notices say of phones. */
import { expect, test } from 'vitest';
import { writeGap } from '../../../src/messages/kinds/gap.ts';
import { upsertRouting } from '../../../src/messages/routing-table.ts';
import { failingMessages } from '../../../src/messages/kinds/notice.ts';
import { findSlowNotices } from '../../../src/notifying/self-monitoring/notices/slow-notices.ts';
import { testStore } from '../../support/database.ts';
import { raiseNotice } from '../../support/notices.ts';

const { database } = await testStore();
const NOW = Date.now();
await database.query(`
  insert into channel (id, definition) values
    ('phone', '{"id": "phone", "type": "twilio", "to": ["+4930123456"]}'),
    ('carrier', '{"id": "carrier", "type": "twilio"}')`);

test('a hold texts nobody, and a carrier gets no notice', async () => {
  const notices = (['fleet.held', 'broker.away'] as const).map((topic) => ({
    topic,
    subject: '',
    detail: topic,
    sinceMs: NOW,
  }));
  for (const message of failingMessages(notices, NOW, 'https://tm.example'))
    await raiseNotice(database, message);
  const { rows } = await database.query('select channel, keys from outbox');
  expect(rows).toEqual([{ channel: 'phone', keys: ['broker.away'] }]);
});

test('a call that nobody took is reported in plain words', async () => {
  await database.query('delete from outbox');
  await database.query(
    `insert into outbox (channel, payload, given_up_at, is_redial, last_error, error_code)
     values ('phone', '{"type": "incident.opened"}', now(), true, 'any words', 'unanswered')`,
  );
  expect(await findSlowNotices({ database }, [], NOW)).toMatchObject([
    { detail: 'A number of the channel phone did not answer three calls' },
  ]);
});

test('a gap that is over goes to chats, and without any to the first step', async () => {
  const add = (id: string, type: string) =>
    database.query('insert into channel (id, definition) values ($1, $2)', [id, { id, type }]);
  const listTold = async (): Promise<string[]> => {
    await database.query('delete from outbox');
    const end = { nowMs: NOW, gapMs: 60_000, inMemory: [], apiUrl: 'https://tm.example' };
    await raiseNotice(database, writeGap(NOW - 180_000, null, end));
    const { rows } = await database.query<{ channel: string }>(
      "select channel from outbox where payload ->> 'type' = 'monitoring.gap'",
    );
    return rows.map(({ channel }) => channel);
  };
  await add('pager', 'pagerduty');
  const escalate = [{ afterMs: 1_800_000, notify: ['pager'] }];
  await upsertRouting(database, { notify: ['phone'], escalate });
  expect(await listTold()).toEqual(['phone']);
  await upsertRouting(database, { escalate });
  expect(await listTold()).toEqual(['phone']);
  await add('chat', 'slack');
  expect(await listTold()).toEqual(['chat']);
});
