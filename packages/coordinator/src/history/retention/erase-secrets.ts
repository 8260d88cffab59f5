/** Erases the secrets that no check can use again: those of replaced revisions, and of monitors too long deleted to restore. */
import { RESTORABLE_DAYS } from '@trustmonitor/protocol';
import type { Queryable } from '../../platform/store/database.ts';

const ROWS_AT_ONCE = 2_000;

async function eraseSome(db: Queryable): Promise<number> {
  const { rowCount } = await db.query(
    `update monitor_revision set sealed_secrets = '{}' where (monitor, revision) in (
       select r.monitor, r.revision from monitor_revision r join monitor m on m.id = r.monitor
        where r.sealed_secrets <> '{}'
          and (r.revision < m.revision or m.deleted_at <= $settled - $1 * interval '24 hours')
        limit $2 for no key update of r skip locked)`,
    [RESTORABLE_DAYS, ROWS_AT_ONCE],
  );
  return rowCount ?? 0;
}

export async function eraseUnusedSecrets(db: Queryable): Promise<void> {
  let erased = ROWS_AT_ONCE;
  while (erased === ROWS_AT_ONCE) erased = await eraseSome(db);
}
