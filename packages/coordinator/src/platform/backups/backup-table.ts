/** The state of backups: one row, which the command line writes and coordinators read. */
import { formatTimestamp, type BackupStatus } from '@trustmonitor/protocol';
import type { Queryable } from '../store/database.ts';
import { withSession } from './session.ts';

/** Only a backup to the destination of the daily ones begins, fails, or ends a failure. */
export type BackupEvent =
  | { readonly type: 'begun' }
  | { readonly type: 'failed'; readonly failure: string }
  | { readonly type: 'made'; readonly last: BackupStatus['last']; readonly isRegular: boolean }
  | { readonly type: 'dropped'; readonly folder: string }
  | { readonly type: 'off' };

/** Does nothing in the database of a version that has no such table. */
export function recordBackup(url: string, event: BackupEvent): Promise<void> {
  return withSession(url, async (client) => {
    const { rowCount } = await client.query("select where to_regclass('backup') is not null");
    if (rowCount === 0) return;
    await client.query('insert into backup default values on conflict do nothing');
    await client.query(...statementOf(event));
  });
}

function statementOf(event: BackupEvent): [text: string, values: unknown[]] {
  if (event.type === 'off') return ['delete from backup', []];
  if (event.type === 'failed') return ['update backup set failure = $1', [event.failure]];
  if (event.type === 'begun') {
    return ['update backup set trying_since = coalesce(trying_since, now())', []];
  }
  if (event.type === 'dropped') {
    const dropped = { at: formatTimestamp(Date.now()), folder: event.folder };
    return ['update backup set last = last || $1::jsonb', [JSON.stringify({ dropped })]];
  }
  const dropped = "jsonb_strip_nulls(jsonb_build_object('dropped', last -> 'dropped'))";
  const ended = event.isRegular ? ', trying_since = null, failure = null' : '';
  return [`update backup set last = $1::jsonb || ${dropped}${ended}`, [JSON.stringify(event.last)]];
}

/** Null where no backup was ever tried. A backup that hangs or is killed cannot report its failure. */
export async function selectBackupStatus(db: Queryable): Promise<BackupStatus | null> {
  const { rows } = await db.query<BackupStatus>(
    `select last, coalesce(failure, case when trying_since < $now - interval '6 hours'
                                         then 'none has finished for more than 6 hours' end) as failure
       from backup`,
  );
  return rows[0] ?? null;
}
