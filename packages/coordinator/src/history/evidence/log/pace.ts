/**
 * When the log needs another checkpoint. Each costs every witness a synced write, and takes about 1 kB for as
 * long as raw results are kept, so batches share one every 20 seconds. Records and all other documents never wait.
 */
import type { Queryable } from '../../../platform/store/database.ts';
import { hasRows } from '../../../platform/store/has-rows.ts';

/** With a beat's delay, still within the 30 s that an audit waits for a late batch. */
export const QUIET_HEAD_EVERY_MS = 20_000;
/** A new network shows at once that its witnesses work. */
const NEW_LOG_LEAVES = 16;
/** Well below the proofs that one request to a witness can carry. */
const MAX_WAITING_LEAVES = 256;

/** `elapsedMs`: since the newest checkpoint, of `cosignedSize` leaves, was cosigned. */
export function isCheckpointDue(
  db: Queryable,
  cosignedSize: number,
  elapsedMs: number,
): Promise<boolean> {
  const mayWait = elapsedMs < QUIET_HEAD_EVERY_MS && cosignedSize >= NEW_LOG_LEAVES;
  return hasRows(
    db,
    `select from log_state
      where size <> $1 and (size not between $1 and $1 + $2 or exists (
        select from log_entry where idx >= $1 and idx < size and kind <> 'batch'))`,
    [cosignedSize, mayWait ? MAX_WAITING_LEAVES - 1 : 0],
  );
}
