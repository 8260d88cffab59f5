/** A daily backup that fails would otherwise be found out on the day that it is needed. */
import { selectBackupStatus } from '../../../platform/backups/backup-table.ts';
import type { Queryable } from '../../../platform/store/database.ts';
import type { Notice } from './notices.ts';

export async function findBackupNotices(database: Queryable): Promise<Notice[]> {
  const failure = (await selectBackupStatus(database))?.failure ?? null;
  if (failure === null) return [];
  const detail = `The daily backup fails: ${failure}`;
  return [{ topic: 'backup.failing', subject: '', detail, blinds: false, isConfirmed: true }];
}
