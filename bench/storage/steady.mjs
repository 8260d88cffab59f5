// What a steady round takes on disk: while it is new, and once it is packed.
import { packDue } from '../../packages/coordinator/src/history/rollups/pack-rounds.ts';
import { rollUp } from '../../packages/coordinator/src/history/rollups/roll-up.ts';
import { ensurePartitionsBetween } from '../../packages/coordinator/src/platform/store/partitions.ts';
import { DAY_MS, HOUR_MS, RETENTION, sizesOf, total, withDatabase } from './database.mjs';
import { Sample } from './sample.mjs';
import { printTable } from './table.mjs';

export const RAW_TABLES = [
  'journal',
  'round_block',
  'batch',
  'log_entry',
  'log_leaves',
  'log_tile',
  'checkpoint',
];
/** Their batches just fill three tiles of the log: the leaves of a partial tile would stay rows. */
const SAMPLED = 118;
const HOURS = 3;

/** Bytes a round by table. */
export async function measureSteady(server) {
  const { fresh, packed } = await withDatabase(server, (database) => measure(database, false));
  const { packed: changing } = await withDatabase(server, (database) => measure(database, true));
  const row = (name, of) => [
    name,
    ...[fresh, packed, changing].map((sizes) => of(sizes).toFixed(0)),
  ];
  printTable(
    ['bytes a round', 'new', 'packed', 'packed, body and request id differ each time'],
    [
      ...RAW_TABLES.map((table) => row(`\`${table}\``, (sizes) => sizes[table])),
      row('total', total),
    ],
  );
  return { fresh, packed };
}

async function measure(database, isChanging) {
  const day = Math.floor(Date.now() / DAY_MS) - 1;
  const [startMs, endMs] = [day * DAY_MS, day * DAY_MS + HOURS * HOUR_MS];
  await ensurePartitionsBetween(database, day, day);
  const sample = new Sample(database, { monitors: SAMPLED, isChanging });
  await sample.run(startMs, endMs);
  const perRound = async () => {
    const sizes = Object.entries(await sizesOf(database, RAW_TABLES));
    return Object.fromEntries(sizes.map(([table, bytes]) => [table, bytes / sample.rounds]));
  };
  const fresh = await perRound();
  await rollUp(database, RETENTION, endMs + 3 * HOUR_MS);
  await packDue(database, endMs + 3 * HOUR_MS);
  return { fresh, packed: await perRound() };
}
