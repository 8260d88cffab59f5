// What a leaf of the log takes once its batch has expired. Random bytes stand for signatures: neither compress.
import { randomBytes } from 'node:crypto';
import { TILE_WIDTH, digestOf } from '../../packages/evidence/src/index.ts';
import { appendToLog } from '../../packages/coordinator/src/core/signing/log.ts';
import { archiveLog } from '../../packages/coordinator/src/history/retention/drop-expired.ts';
import { packDue } from '../../packages/coordinator/src/history/rollups/pack-rounds.ts';
import { REGIONS, some } from './checks.mjs';
import { sizesOf, total, withDatabase } from './database.mjs';
import { printTable } from './table.mjs';

/** One full segment of the archive's index. */
const TILES = 512;
const TABLES = ['log_entry', 'log_leaves', 'log_tile', 'log_archive_index'];
const KEYS = REGIONS.map(() => randomBytes(32));

/** Bytes a leaf. */
export function measurePermanent(server) {
  return withDatabase(server, async (database) => {
    for (let tile = 0; tile < TILES; tile += 1) {
      await database.transaction((tx) => appendToLog(tx, Array.from({ length: TILE_WIDTH }, leaf)));
    }
    await packDue(database, Date.now());
    await archiveLog(database);
    const sizes = await sizesOf(database, TABLES);
    const each = (bytes) => bytes / TILES / TILE_WIDTH;
    printTable(
      ['archived', 'bytes a leaf'],
      TABLES.map((table) => [`\`${table}\``, each(sizes[table]).toFixed(1)]),
    );
    return each(total(sizes));
  });
}

function leaf() {
  const payload = randomBytes(32);
  const signatures = [{ sig: randomBytes(64).toString('base64') }];
  const envelope = { payload: payload.toString('base64'), signatures };
  return {
    kind: 'batch',
    digest: digestOf(payload),
    envelope,
    publicKeys: [KEYS[some(0, KEYS.length)]],
  };
}
