/** The note by which evidence says that results of cut-off agents were still to come. */
import { formatGapNote } from '@trustmonitor/protocol';
import type { Queryable } from '../../platform/store/database.ts';
import type { StoredRecord } from '../../platform/store/records.ts';
import { selectCoordinatorsBelow } from '../../platform/store/upgrade.ts';
import { signAmendment, type AmendingDeps } from './close-without-recovery.ts';

/** A coordinator before 0.10.0 takes any amendment for the end of its incident, and knows only the first time of opening. */
export const hasOlderPeer = async (db: Queryable): Promise<boolean> =>
  (await selectCoordinatorsBelow(db, 10)).length > 0;

/** Null if it cannot be signed. */
export async function signAwaited(
  db: Queryable,
  previous: StoredRecord | null,
  deps: AmendingDeps,
): Promise<StoredRecord | null> {
  if (await hasOlderPeer(db)) return null;
  return signAmendment(previous, formatGapNote({ kind: 'awaited' }), deps, { keepsOpen: true });
}
