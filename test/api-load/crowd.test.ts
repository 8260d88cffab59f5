/** Every route under a crowd, and a storm of alerts, while outages are staged. `npm run bench -- crowd` measures the times. */
// @module-tag scenario
// @module-tag alone
// @module-tag soak
import { expect, test } from 'vitest';
import { isLongRun } from '../support/long-run.ts';
import { listMissed, pageDuring, startBusyNetwork } from './support/busy-network.ts';
import { gatherCrowd, sendStorm } from './support/crowd.ts';

const busy = isLongRun ? await startBusyNetwork() : null;

test('no request fails, no round is missed, and each page arrives', { tags: 'long' }, async () => {
  if (busy === null) throw new Error('this test needs TM_LONG=1');
  const visitAll = await gatherCrowd(busy);
  const startMs = performance.now();
  const visiting = visitAll();
  await pageDuring(busy, visiting);
  const visits = await visiting;
  expect(visits.filter(({ failures }) => failures.length > 0)).toEqual([]);
  // The rest need a person's session, a signature or a resource that this network lacks, and are refused.
  expect(visits.filter(({ succeeded }) => succeeded > 0).length).toBeGreaterThan(visits.length / 2);

  await pageDuring(busy, sendStorm(busy));
  expect(listMissed(busy, startMs)).toEqual([]);
  expect(busy.complaints).toEqual([]);
});
