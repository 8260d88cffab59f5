/** The way to rollups. Only this folder knows their stored forms, and `npm run check` holds that. */
export {
  deleteNotes,
  hasDirtyMinutes,
  isRolledUp,
  selectDirtyMinutes,
  selectDueBuckets,
  selectOldestDue,
  takeDue,
} from './queue-table.ts';
export { selectRoundsByDay } from './read-table.ts';
export { readRows, readStored, replaceDue, sumLatencies } from './read.ts';
export { buildVerdictRow, longestOf, VERDICTS, WIDTH_MS } from './rollup-rows.ts';
export type { CoarseLevel, Level, RegionRow, RegionSums, Rollups } from './rollup-rows.ts';
export type { Latencies, StoredFigure, Stretch } from './rollup-rows.ts';
export { HOURS_IN_ROWS_MS, ROLLUP_PARTITIONS, type FilledBucket } from './rollups-table.ts';
export { deleteRollupBlocks, packParts, replaceRows } from './rollups-table.ts';
export { selectOldestInRows, selectParts } from './rollups-table.ts';
export { hasMinuteRows, packOldestMinuteRows } from './minute-rows-table.ts';
export type { MinuteSums } from './minute-sheet.ts';
export { deleteClosedSheets, selectNewestMinutes } from './sheets-table.ts';
export { storeMinutes } from './store-minutes.ts';
