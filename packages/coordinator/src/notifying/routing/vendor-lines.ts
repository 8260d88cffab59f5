/** What the vendors of monitors report now, for the messages of their incidents. */
import { checkKindOf, describeVendor } from '@trustmonitor/protocol';
import type { Queryable } from '../../platform/store/database.ts';
import { selectMonitors, selectVendorIds } from '../../platform/store/monitors.ts';
import { selectResults, selectRoundPage } from '../../platform/store/rounds/index.ts';

const ANY_TIME = { from: null, to: null, before: null };

/** One sentence for each of the monitors that names a vendor. */
export async function readVendorLines(
  db: Queryable,
  monitors: readonly string[],
  nowMs: number,
): Promise<Map<string, string>> {
  const named = await selectVendorIds(db, monitors);
  const lines = new Map<string, string>();
  if (named.size === 0) return lines;
  for (const { definition } of await selectMonitors(db, [...named.values()])) {
    if (checkKindOf(definition.check).type !== 'vendor') continue;
    const [newest] = await selectRoundPage(db, definition.id, ANY_TIME, 1);
    const stored = newest === undefined ? [] : await selectResults(db, [newest.id]);
    const votes = stored.flatMap(({ result, counted }) => (counted ? result : []));
    const line = describeVendor(definition, votes, nowMs);
    for (const [monitor, vendor] of named) if (vendor === definition.id) lines.set(monitor, line);
  }
  return lines;
}
