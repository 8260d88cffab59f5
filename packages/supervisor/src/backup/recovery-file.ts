/** The recovery file on the server itself, where the secret key that seals its root key can be read. */
import { existsSync } from 'node:fs';
import { makeRecoveryFile, openSecretBox, unsealRootKey } from '@trustmonitor/coordinator/backups';
import { TrustMonitorError, type RecoveryFileResource } from '@trustmonitor/protocol';
import type { Installation } from './installation.ts';
import { ensureBackupKey } from '../stack/backup-key.ts';

interface RootKey {
  readonly network: string;
  readonly rootKeyId: string;
  readonly rootKeyPem: string;
}

export async function createRecoveryFile(
  installation: Installation,
  root: RootKey,
): Promise<RecoveryFileResource> {
  const backupKey = await ensureBackupKey(installation.paths);
  return makeRecoveryFile({ ...root, backupKey }, await openBox(installation));
}

/** Returns the PEM. Throws `input.invalid`, `key.invalid` or `key.missing`. */
export async function readRootKeyIn(
  text: string,
  file: string,
  installation: Installation,
): Promise<string> {
  return unsealRootKey(text, file, await openBox(installation));
}

function openBox({ paths, environment }: Installation) {
  const file = environment['TM_SECRET_KEY_FILE'] || paths.secretKeyFile;
  if (existsSync(file)) return openSecretBox(file);
  throw new TrustMonitorError('key.missing', 'a recovery file works only on its server', {
    where: file,
    hint: 'run this there, with sudo if root installed it; on another machine, give root.key to --root-key',
  });
}
