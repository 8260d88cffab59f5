/** `@trustmonitor/coordinator/backups`: the database's part in backups, for the command line. */
export { recordBackup, type BackupEvent } from './backup-table.ts';
export { inspectDatabase, withSnapshot, type DatabaseLayout, type Snapshot } from './dump.ts';
export { loadDatabase, requireLoadable, type TablePart } from './load.ts';
export { makeRecoveryFile, unsealRootKey } from './recovery-file.ts';
export { openSecretBox } from '../runtime/secret-box.ts';
