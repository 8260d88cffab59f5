/** The note by which evidence says that results of cut-off agents were still to come. */
import { formatGapNote } from '@trustmonitor/protocol';
import type { StoredRecord } from '../../platform/store/records.ts';
import { signAmendment, type AmendingDeps } from './close-without-recovery.ts';

/** Null if it cannot be signed. */
export function signAwaited(
  previous: StoredRecord | null,
  deps: AmendingDeps,
): StoredRecord | null {
  return signAmendment(previous, formatGapNote({ kind: 'awaited' }), deps, { keepsOpen: true });
}
