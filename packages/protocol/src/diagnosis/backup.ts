/** Findings on whether the server could be restored. */
import type { BackupStatus, SystemResource } from '../api/system.ts';
import { DAY_MS } from '../values/duration.ts';
import { ago, megabytes } from '../values/amounts.ts';
import type { RecoveryFileStatus } from '../api/recovery.ts';
import { fail, ok, warn, type Finding } from './finding.ts';

const NAME = 'backup';
const RUN = 'run `trustmonitor server backup`';

const SAVE_FILE =
  'download the recovery file and confirm it, in the console under Settings > Recovery, or with `trustmonitor recovery`';

/** None where TrustMonitor makes no backups. A failing one is among the notices. */
export const backupFindings = (system: SystemResource): Finding[] => [
  ...recoveryFileFindings(system.stored?.recoveryFile),
  ...madeFindings(system),
];

function recoveryFileFindings(file: RecoveryFileStatus | undefined): Finding[] {
  // Programs find it by this name in `--json`.
  const name = 'backup key';
  if (file?.state === 'confirmed') return [ok(name, 'a copy is kept off the server')];
  if (file === undefined || file.isDemo) return [];
  const seen =
    file.state === 'outdated'
      ? 'the keys have changed since it was confirmed'
      : 'not confirmed: if this machine is lost, no backup can be opened';
  return [fail(name, seen, SAVE_FILE)];
}

function madeFindings({ at, stored }: SystemResource): Finding[] {
  if (stored?.backup === undefined) return [];
  const { last } = stored.backup;
  if (last === null) return [warn(NAME, 'none has been made yet', RUN)];
  const keep = 'keep a copy of it yourself, or make it a readable, regular file of at most 64 MB';
  const omitted = (last.omitted ?? []).map((line) => warn('backup contents', line, keep));
  const finding = lastFinding(last, Date.parse(at));
  if (finding.level !== 'ok' || (stored.recoveryFile?.state ?? 'confirmed') === 'confirmed')
    return [finding, ...omitted];
  return [
    warn(NAME, `${finding.seen}, but its key is only on this machine`, SAVE_FILE),
    ...omitted,
  ];
}

function lastFinding(last: NonNullable<BackupStatus['last']>, nowMs: number): Finding {
  const seen = [
    `made ${ago(last.at, nowMs)}`,
    megabytes(last.bytes),
    last.isReadBack ? 'read back' : 'not read back',
    last.isOnSameDisk ? `still on the same disk as the data: ${last.place}` : last.place,
  ].join(', ');
  if (nowMs - Date.parse(last.at) > 2 * DAY_MS) return warn(NAME, seen, RUN);
  const elsewhere = 'set TM_BACKUP_TO to s3://BUCKET or to a folder on another disk';
  return last.isOnSameDisk ? warn(NAME, seen, elsewhere) : ok(NAME, seen);
}
