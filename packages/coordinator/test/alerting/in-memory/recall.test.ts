/** What a coordinator takes from its last copy after a failover, with a real database. */
import { expect, test } from 'vitest';
import { recallAlerts } from '../../../src/alerting/in-memory/recall.ts';
import { readSnapshot } from '../../../src/alerting/in-memory/snapshot.ts';
import { Unstored } from '../../../src/alerting/in-memory/unstored.ts';
import { SentPages } from '../../../src/alerting/repair/sent-pages.ts';
import { insertStagedEvent } from '../../../src/alerting/self-monitoring/self-check/self-check-table.ts';
import { testStore } from '../../support/database.ts';

const { database } = await testStore();

test("the self-check's event is no acknowledgement to recall", async () => {
  await insertStagedEvent(database);
  const [unstored, copy] = [new Unstored(), await readSnapshot(database, Date.now())];
  expect(copy.events).toHaveLength(1);
  unstored.noteRewind(copy);
  await recallAlerts(database, unstored, new SentPages());
  expect([unstored.acks.size, unstored.beforeRewind]).toEqual([0, null]);
});
