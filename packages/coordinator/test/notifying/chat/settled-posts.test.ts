/** A settled message takes little news, so it must not be settled before the news of its alert's end can have arrived. */
import { expect, test } from 'vitest';
import {
  hasUnsettledPosts,
  markCompared,
  mergeParts,
  selectChangedPosts,
} from '../../../src/recipients/channels/chat-posts-table.ts';
import { testStore } from '../../support/database.ts';
import { newId } from '../../support/rows.ts';

const { database } = await testStore();
await database.query('alter table chat_post drop constraint chat_post_message_fkey');

test('a message whose alert ends while it is compared is compared again', async () => {
  await database.query(`insert into alert (key, state) values ('shop', '{}')`);
  await database.query(
    `insert into chat_post (message, channel, place, reference, is_first, keys, open_keys, parts, watched, look)
     values (gen_random_uuid(), 'chat', 'here', '{}', true, '{shop}', '{shop}', '{}', '{shop}', 'open')`,
  );
  const resolved = { look: 'resolved', isSettled: true };

  const [early] = await selectChangedPosts(database, 1);
  await database.query('update alert set ended_at = $now');
  await markCompared(database, early!, resolved);
  expect(await hasUnsettledPosts(database)).toBe(true);

  const [again] = await selectChangedPosts(database, 1);
  await markCompared(database, again!, resolved);
  expect(await hasUnsettledPosts(database)).toBe(false);
});

test.for([
  { of: 'the same alert', since: '09:00', shown: ['up', 'up'] },
  { of: 'a later alert with its key', since: '10:00', shown: ['down', 'up'] },
])('a settled message that is followed by a thread of $of', async ({ of, since, shown }) => {
  for (const [i, began] of ['09:00', since].entries()) {
    await database.query(
      `insert into chat_post (message, channel, place, reference, is_first, keys, open_keys, parts, watched, look, is_settled)
       values ($3, 'chat', $1, '{}', true, '{blog}', '{blog}', $2, '{blog}', 'resolved', true)`,
      [of, { blog: { says: 'down', since: began } }, newId(Date.now() + 1_000 * i)],
    );
  }
  const recovery = { blog: { says: 'up', since } };
  await mergeParts(database, { channel: 'chat', place: of }, recovery as never, ['blog']);
  const { rows } = await database.query<{ says: string }>(
    `select parts #>> '{blog,says}' as says from chat_post where place = $1 order by message`,
    [of],
  );
  expect(rows.map(({ says }) => says)).toEqual(shown);
});
