/** Packs the minutes that releases up to 0.6.0 wrote as rows. */
import { shareLock } from '../../platform/store/advisory-locks.ts';
import type { Database, Queryable } from '../../platform/store/database.ts';
import { hasMinuteRows, packOldestMinuteRows } from '../../platform/store/rollups/index.ts';
import { lockMonitors, selectOwnMonitors } from './share-table.ts';

/** An hour of each is some 10,000 rows. */
const MONITORS_AT_ONCE = 50;

export async function convertMinutes(database: Database): Promise<void> {
  if (!(await hasMinuteRows(database))) return;
  for (let after: string | undefined = ''; after !== undefined;) {
    const monitors = await selectOwnMonitors(database, null, after, MONITORS_AT_ONCE);
    while (await database.transaction((tx) => packHour(tx, monitors)));
    after = monitors.at(-1);
  }
}

async function packHour(tx: Queryable, monitors: readonly string[]): Promise<boolean> {
  await shareLock(tx, 'history');
  await lockMonitors(tx, monitors);
  return packOldestMinuteRows(tx, monitors);
}
