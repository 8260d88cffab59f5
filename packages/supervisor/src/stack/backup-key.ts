/**
 * The key of a server's backups: an age identity. The server keeps it to read its backups back; the
 * recovery file is the operator's copy.
 */
import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { TrustMonitorError } from '@trustmonitor/protocol';
import { generateX25519Identity, identityToRecipient } from 'age-encryption';
import { writeAtomically } from '@trustmonitor/cli-base/data-folder/files';
import type { StackPaths } from '@trustmonitor/cli-base/data-folder/paths';
import { findKey } from './backup-key-id.ts';
import { giveToOwnerOf } from './owner.ts';

/** X25519, because the `age` of stable distributions cannot open a backup with a post-quantum key. */
// oxlint-disable-next-line typescript/no-deprecated
export const createBackupKey = (): Promise<string> => generateX25519Identity();

/** Creates it on first use. */
export async function ensureBackupKey({ backupKeyFile, root }: StackPaths): Promise<string> {
  if (!existsSync(backupKeyFile)) {
    const text = `# Opens the backups of a TrustMonitor server.\n${await createBackupKey()}\n`;
    await writeAtomically(backupKeyFile, text, 0o600);
    await giveToOwnerOf(root, backupKeyFile);
  }
  return readBackupKey(backupKeyFile);
}

/** Throws `config.invalid`. */
export async function readBackupKey(file: string): Promise<string> {
  const hint = 'name the server’s recovery file with --key';
  const bytes = await readFile(file).catch((cause: unknown) => {
    const isDenied = (cause as NodeJS.ErrnoException).code === 'EACCES';
    throw new TrustMonitorError('config.invalid', `${file} cannot be read`, {
      hint: isDenied ? 'give this user permission to read it' : hint,
      cause,
    });
  });
  const key = findKey(bytes, file);
  try {
    await identityToRecipient(key);
    return key;
  } catch {
    // The library's error would quote the key.
    throw new TrustMonitorError('config.invalid', `${file} does not hold a backup key`, { hint });
  }
}
