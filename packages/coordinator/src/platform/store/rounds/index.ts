/**
 * The way to closed rounds and their results. Only this folder knows their stored forms, and `npm run check` holds that.
 *
 *     a commit     -> the journal if the round is steady, and otherwise rows
 *     packing      -> a block for each monitor and hour
 *     retention    -> rows in `kept_round` and `kept_result` for what evidence needs; the rest is dropped
 */
export { hourOf } from './blocks-table.ts';
export { JournalIndex } from './journal-index.ts';
export { appendToJournal, encodeJournal, insertJournalRows } from './journal-table.ts';
export { LONGEST_STEADY_MS, phaseMs, readJournalRows, type JournalRows } from './journal-table.ts';
export { deleteDueHours, keepRounds, KEPT_BATCHES, ROUND_PARTITIONS } from './kept-table.ts';
export { selectLastGood, type Before } from './last-good.ts';
export { insertDueHours, packDueHours, PACKING_CURSORS, selectDueHours } from './packing-table.ts';
export { insertResults, selectRecentLeaves, selectResults, selectWarnings } from './results.ts';
export { markCounted, selectUndecided } from './results.ts';
export type { ResultRow, StoredResult, StoredWarnings } from './results.ts';
export { insertRounds, selectFirstRoundMs, selectLastRounds, selectRound } from './rounds.ts';
export { selectRoundPage, selectRoundPages, selectRounds } from './rounds.ts';
export { readSignedTexts } from './signed-texts.ts';
export type { ReportedRound, StoredRound, WholeRound } from './stored-round.ts';
export { trimJournal } from './trim-journal.ts';
export {
  bucketKey,
  bucketKeyOf,
  listFinalResults,
  listResults,
  type MonitorBucket,
} from './whole-rounds.ts';
export { readHourRounds, selectClosedSince, selectMinuteRounds } from './whole-rounds.ts';
