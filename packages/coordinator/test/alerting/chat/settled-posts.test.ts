/** A settled message takes little news, so it must not be settled before the news of its alert's end can have arrived. */
import { expect, test } from 'vitest';
import {
  hasUnsettledPosts,
  markCompared,
  selectChangedPosts,
} from '../../../src/alerting/channels/chat-posts-table.ts';
import { testStore } from '../../support/database.ts';

const { database } = await testStore();

test('a message whose alert ends while it is compared is compared again', async () => {
  await database.query('alter table chat_post drop constraint chat_post_message_fkey');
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
