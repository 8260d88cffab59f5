import { expect, test } from 'vitest';
import { addOutageTimes } from '../../../src/history/timeline/outages.ts';
import { testStore } from '../../support/database.ts';
import { insertMonitor, newId } from '../../support/rows.ts';
import { insertSpans } from '../../support/timeline.ts';

const { database } = await testStore();

test('two incidents of one outage share its time', async () => {
  const startMs = Date.now() - 3_600_000;
  await insertMonitor(database, 'shop');
  await insertSpans(database, 'shop', [['down', startMs, startMs + 45_000]]);
  const insertIncident = async (openedMs: number, resolvedMs: number) => {
    const id = newId(startMs + openedMs);
    await database.query(
      `insert into incident (id, monitor, kind, verdict, summary, opened_at, resolved_at)
       values ($1, 'shop', 'down', 'down', '{}', $2, $3)`,
      [id, new Date(startMs + openedMs), new Date(startMs + resolvedMs)],
    );
    return { id };
  };
  const incidents = [await insertIncident(5_000, 24_000), await insertIncident(30_000, 50_000)];
  expect(await addOutageTimes(database, incidents)).toMatchObject([
    { outageMs: 24_000 },
    { outageMs: 21_000 },
  ]);
});
