/** Records in the tenures that a status page, an SLA or a limited channel was written or deleted. */
import { isDeepStrictEqual } from 'node:util';
import type { Queryable } from '../database.ts';
import { isPageKey, selectOutlets, selects, type OutletKey } from '../outlets-table.ts';
import { endEmptyGroups } from './groups-table.ts';
import { selectOutletTenures } from './parts.ts';
import { addDropped, forgetOutlet } from './tenures-table.ts';

/** `write` creates, changes or deletes the outlet. */
export async function changeOutlet(
  tx: Queryable,
  key: OutletKey,
  write: () => Promise<unknown>,
): Promise<void> {
  const [before] = await selectOutlets(tx, key);
  await write();
  const [after] = await selectOutlets(tx, key);
  if (before === undefined || isDeepStrictEqual(before, after)) return;
  const had = after === undefined ? [] : await selectOutletTenures(tx, before);
  const lost = had.filter((one) => !selects(after, one));
  // A later outlet with its id is another. An SLA that is pointed away from sites that still exist was not theirs.
  if (after === undefined || (!isPageKey(key) && lost.some(({ endedAtMs }) => endedAtMs === null)))
    await forgetOutlet(tx, key);
  // A page has shown them already.
  else if (isPageKey(key)) await addDropped(tx, key, lost);
  await endEmptyGroups(tx);
}
