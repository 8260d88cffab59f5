/** A server that is cut off from its regions often cannot reach its pager either. */
import type { Channel } from '@trustmonitor/protocol';
import { expect, test } from 'vitest';
import { claimOutbox } from '../../../src/recipients/channels/outbox-table.ts';
import { findOwedNews } from '../../../src/notifying/delivery/owed-pages.ts';
import { postgresOutbox } from '../../../src/notifying/delivery/postgres-outbox.ts';
import { storedDirectory } from '../../../src/notifying/delivery/stored-directory.ts';
import { failingMessages, recoveredMessages } from '../../../src/messages/kinds/notice.ts';
import type { Message } from '../../../src/messages/story.ts';
import { storedAlerts } from '../../../src/notifying/routing/stored-alerts.ts';
import { testStore } from '../../support/database.ts';
import { raiseNotice } from '../../support/notices.ts';

const { database } = await testStore();

test('the page of a notice is retried while that lasts, and not once it is over', async () => {
  const pager = { id: 'pager', type: 'pagerduty' } as Channel;
  await database.query("insert into channel (id, definition) values ('pager', $1)", [pager]);
  const nowMs = Date.now();
  const lost = [{ topic: 'region.lost', subject: '', detail: 'cut off', sinceMs: nowMs } as const];
  await raiseNotice(database, failingMessages(lost, nowMs, 'https://tm.example')[0]!);
  const row = { ...(await claimOutbox(database, 'pager', 60))!, attempts: 2 };
  const directory = storedDirectory({ database, stored: storedAlerts(database) });
  const deps = { store: postgresOutbox(database), directory, clock: Date.now };
  const retry = () => findOwedNews(deps, row, pager, row.payload as Message);
  expect(await retry()).toEqual({ news: row.payload });
  await raiseNotice(database, recoveredMessages(lost, nowMs, 'https://tm.example')[0]!);
  expect(await retry()).toMatchObject({ code: 'not_owed' });
});
