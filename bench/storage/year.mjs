// All that 1,000 monitors keep after a year at default retention, from the sizes of its parts.
import {
  HOURS_IN_ROWS_MS,
  ROLLUP_PARTITIONS,
} from '../../packages/coordinator/src/platform/store/rollups/index.ts';
import { DAY_MS, RETENTION, total, withServer } from './database.mjs';
import { measurePermanent } from './permanent.mjs';
import { measureRollups } from './rollups.mjs';
import { BATCH_RESULTS, ROUNDS_A_DAY } from './sample.mjs';
import { measureSteady } from './steady.mjs';
import { printTable } from './table.mjs';

/** An hour is packed 65 minutes after its end, so after 125 minutes at most. Until then, its minutes count as rows. */
const UNPACKED_DAYS = 125 / 1_440;
/** Retention keeps one in 300, and those over the oldest tile that still has batches: fewer than one in 100. */
const CHECKPOINTS_KEPT = 0.01;

const HOUR_ROWS_DAYS = HOURS_IN_ROWS_MS / DAY_MS + 1;

/** Retention drops whole days, and batches a day after their results. */
function pastRetention(packed, rollups) {
  const log = total(packed) - packed.round_block;
  const raw = (total(packed) / 2 + log) * ROUNDS_A_DAY;
  return raw + (rollups.minute.packed + rollups.hour.packed) / 2;
}

/** A past partition keeps its size until it is rewritten, while the next one fills. */
function emptied(rollups) {
  const mean = (table, bytesADay, inRows, partitionDays) =>
    (bytesADay * inRows * (ROLLUP_PARTITIONS[table].emptyAfterMs / DAY_MS - inRows / 2)) /
    partitionDays;
  return mean('rollup_hour', rollups.hour.rows, HOUR_ROWS_DAYS, 30);
}

/** Prints and returns the bytes of each part. */
export function sumYear({ steady: { fresh, packed }, permanent, rollups }) {
  const { rawDays, minuteDays, hourDays } = RETENTION;
  const kept = (sizes, days, inRows) => sizes.rows * inRows + sizes.packed * (days - inRows);
  const raw = { rows: total(fresh) * ROUNDS_A_DAY, packed: total(packed) * ROUNDS_A_DAY };
  const log = (permanent / BATCH_RESULTS + packed.checkpoint * CHECKPOINTS_KEPT) * ROUNDS_A_DAY;
  const parts = {
    raw: [`raw data of ${rawDays} days, with its log`, kept(raw, rawDays, UNPACKED_DAYS)],
    minute: [
      `minute rollups of ${minuteDays} days`,
      kept(rollups.minute, minuteDays, UNPACKED_DAYS),
    ],
    hour: [`hour rollups of ${hourDays} days`, kept(rollups.hour, hourDays, HOUR_ROWS_DAYS)],
    day: ['daily rollups', rollups.day.rows * 365],
    log: ['the rest of the log', log * (365 - rawDays - 1.5)],
    expired: ['expired, not yet dropped (mean)', pastRetention(packed, rollups)],
    emptied: ['emptied partitions (mean)', emptied(rollups)],
  };
  const rows = Object.values(parts);
  const all = total(rows.map(([, bytes]) => bytes));
  printTable(
    ['1,000 monitors at 30 s, after a year', 'GB'],
    [...rows, ['all', all]].map(([name, bytes]) => [name, (bytes / 1e9).toFixed(2)]),
  );
  return { all, raw: parts.raw[1] };
}

/** The row of the benchmark `footprint`. */
export function measureYear() {
  return withServer(async (server) => {
    const { all } = sumYear({
      steady: await measureSteady(server),
      permanent: await measurePermanent(server),
      rollups: await measureRollups(server),
    });
    const ours = Number((all / 1e9).toFixed(1));
    return [{ what: 'GB on disk of 1,000 monitors after a year', ours, wanted: 8 }];
  });
}
