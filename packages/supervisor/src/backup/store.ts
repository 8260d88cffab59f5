/** Where backups are kept. */
import type { Bytes } from './archive.ts';

export interface Store {
  /** Absent unless it is on a disk. */
  readonly folder?: string;
  /** The full path or URL of a backup, for people. */
  placeOf(name: string): string;
  /** The backup appears under its name only when it is complete. On a disk, `makeRoom` precedes each write. */
  write(name: string, bytes: Bytes, makeRoom?: (bytes: number) => Promise<void>): Promise<void>;
  read(name: string): Bytes;
  list(): Promise<string[]>;
  remove(name: string): Promise<void>;
  /** Whether it is on the file system of this folder. */
  sharesDiskWith(folder: string): Promise<boolean>;
}

/** `daily`, `after-change` and `before-upgrade` are deleted in turn; `manual` ones stay. */
export type BackupKind = 'daily' | 'after-change' | 'before-upgrade' | 'before-restore' | 'manual';

const NAME = /^trustmonitor-([0-9a-f]{8})-(\d{8}T\d{6}Z)-([a-z-]+)\.tar\.age$/;

export function backupName(keyId: string, at: Date, kind: BackupKind): string {
  return `trustmonitor-${keyId}-${at.toISOString().replaceAll(/[-:]|\.\d+/g, '')}-${kind}.tar.age`;
}

/** The backups of one key among `names`, newest first. */
export function backupsAmong(names: readonly string[], keyId: string, kind?: BackupKind): string[] {
  const isWanted = (name: string): boolean => {
    const match = NAME.exec(name);
    return match?.[1] === keyId && (kind === undefined || match[3] === kind);
  };
  return names.filter(isWanted).toSorted().toReversed();
}
