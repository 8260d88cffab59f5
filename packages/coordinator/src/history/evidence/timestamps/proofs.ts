/** The time-stamps that evidence carries. It never waits for one: an authority may be down. */
import { encodeBase64 } from '@trustmonitor/evidence';
import type { LogTimestamp } from '@trustmonitor/protocol';
import type { Queryable } from '../../../platform/store/database.ts';
import { selectLogIndexes } from '../../../platform/store/log.ts';
import { placesOf } from '../log/proofs.ts';
import { selectTimestampsOver } from './timestamps-table.ts';

/** The time-stamps of these payloads, in log order. */
export async function timestampsOf(
  db: Queryable,
  digests: readonly string[],
): Promise<LogTimestamp[]> {
  const logged = [...(await selectLogIndexes(db, digests))].toSorted((a, b) => a[1] - b[1]);
  const found: LogTimestamp[] = [];
  for (const [document, index] of logged) {
    for (const { size, checkpoint, token } of await selectTimestampsOver(db, index)) {
      const [place] = await placesOf(db, [document], size);
      if (place) found.push({ document, ...place, checkpoint, token: encodeBase64(token) });
    }
  }
  return found;
}
