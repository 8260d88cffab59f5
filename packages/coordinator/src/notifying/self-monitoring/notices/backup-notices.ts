/** A backup that failed or was deleted early would otherwise be found out on the day that it is needed. */
import { DAY_MS } from '@trustmonitor/protocol';
import { selectBackupStatus } from '../../../platform/backups/backup-table.ts';
import type { Queryable } from '../../../platform/store/database.ts';
import type { Notice } from './notices.ts';

/** A small disk drops one with each daily backup, which must make one notice. */
const DROPPED_FOR_MS = 2 * DAY_MS;

export async function findBackupNotices(database: Queryable, nowMs: number): Promise<Notice[]> {
  const { failure = null, last } = (await selectBackupStatus(database)) ?? {};
  const common = { blinds: false, isConfirmed: true };
  const notices: Notice[] = [];
  if (failure !== null) {
    const detail = `The daily backup fails: ${failure}`;
    notices.push({ ...common, topic: 'backup.failing', subject: '', detail });
  }
  if (last?.dropped !== undefined && nowMs - Date.parse(last.dropped.at) < DROPPED_FOR_MS) {
    const detail =
      `Older backups in ${last.dropped.folder} were deleted early, because its disk is short of space. ` +
      'The newest is kept. Free some space, or set TM_BACKUP_TO to another disk or to s3://BUCKET';
    notices.push({ ...common, topic: 'disk.filling', subject: 'backups', detail });
  }
  return notices;
}
