/** The lease of a window, which ends it when its holder is killed. */
import { formatTimestamp, MINUTE_MS } from '@trustmonitor/protocol';
import { expect, test } from 'vitest';
import { renewLease } from '../../../src/history/maintenance/lease.ts';
import { selectWindow } from '../../../src/history/maintenance/maintenance-table.ts';
import { selectNewestOccurrences } from '../../../src/history/maintenance/occurrences-table.ts';
import { prepareWindow, writeWindow } from '../../../src/history/maintenance/windows.ts';
import { announceInto } from '../../support/announcing.ts';
import { testStore } from '../../support/database.ts';

const { database } = await testStore();
const { change, planAt } = announceInto(database);
const at = (minutes: number) => Date.UTC(2026, 4, 6) + minutes * MINUTE_MS;
const readEnd = async () => (await selectNewestOccurrences(database, 'job', 1))[0]?.endsAtMs;

test('a window ends when its lease expires, and not while that is renewed', async () => {
  const [from, until] = [formatTimestamp(at(0)), formatTimestamp(at(60))];
  const input = { id: 'job', selector: {}, reason: 'deploy', from, until };
  const written = { definition: prepareWindow(input, at(0)), owner: null, claim: null };
  await change(at(0), (tx, all) => writeWindow(tx, written, null, all));
  for (const minute of [0, 4]) {
    const stored = await selectWindow(database, 'job');
    await change(at(minute), (tx) => renewLease(tx, stored!, { duration: '5m' }, at(minute)));
  }
  await planAt(at(8));
  expect(await readEnd()).toBe(at(60));
  await planAt(at(9));
  expect(await readEnd()).toBe(at(9));
});
