/** Tells which backups are this server's, without loading the cipher. */
import { hash } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { decodeText, findBackupKey } from '@trustmonitor/protocol';
import type { StackPaths } from '@trustmonitor/cli-base/data-folder/paths';

/** Empty if the file holds none. */
export const findKey = (bytes: Uint8Array, file: string): string =>
  findBackupKey(decodeText(bytes, file));

/** Part of the names of backups, so that servers that share a folder keep their own. */
export const keyIdOf = (key: string): string => hash('sha256', key).slice(0, 8);

export const readKeyId = async ({ backupKeyFile }: StackPaths): Promise<string> =>
  keyIdOf(findKey(await readFile(backupKeyFile), backupKeyFile));
