/** What the root declares in a key ring, so that evidence goes on after a restore or a lapse. */
import Type, { type Static } from 'typebox';
import { Count, Sha256Hex, Strict, Timestamp } from '../schema.ts';

export const MAX_LOST_RECORDS = 4_096;

export const TreeHead = Strict({ size: Count, root: Sha256Hex });
export type TreeHead = Static<typeof TreeHead>;

/** The log continues from `kept`, although witnesses had cosigned more. */
export const LogGap = Strict({
  /** The newest cosigned checkpoint of the backup. */
  kept: TreeHead,
  /** The last checkpoint that witnesses saw before the restore; `kept` again if none can tell. */
  lost: TreeHead,
  /** Entries that were witnessed between these two times may be missing. */
  from: Timestamp,
  until: Timestamp,
  /** Digests of the incident records that witnesses kept from after `kept`. */
  records: Type.Array(Sha256Hex, { maxItems: MAX_LOST_RECORDS }),
});
export type LogGap = Static<typeof LogGap>;

/** Statements under this version of the key ring count until then, although it had expired or been replaced. */
export const RingCover = Strict({
  version: Type.Integer({ minimum: 1, maximum: Number.MAX_SAFE_INTEGER }),
  until: Timestamp,
});
export type RingCover = Static<typeof RingCover>;
