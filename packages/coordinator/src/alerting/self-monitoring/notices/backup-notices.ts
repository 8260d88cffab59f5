/** A daily backup that fails would otherwise be found out on the day that it is needed. */
import { selectBackupStatus } from '../../../platform/backups/backup-table.ts';
import type { Queryable } from '../../../platform/store/database.ts';
import type { Trouble } from './notices.ts';

export async function findBackupTroubles(database: Queryable): Promise<Trouble[]> {
  const failure = (await selectBackupStatus(database))?.failure ?? null;
  if (failure === null) return [];
  const detail = `The daily backup fails: ${failure}`;
  return [{ topic: 'backup.failing', subject: '', detail, blinds: false, isConfirmed: true }];
}
