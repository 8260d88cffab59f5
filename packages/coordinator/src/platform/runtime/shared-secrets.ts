/**
 * The secrets that a network's coordinators share besides its keys, created before any of them
 * starts.
 */
import { newToken } from './token.ts';
import { readOrCreate } from './private-file.ts';
import { newSecretKey } from './secret-box.ts';

export interface SharedSecretFiles {
  readonly adminTokenFile: string;
  readonly secretKeyFile: string;
}

/** Creates the missing files (0600). Throws `data.unwritable`. */
export async function ensureSharedSecrets(files: SharedSecretFiles): Promise<void> {
  await readOrCreate(files.adminTokenFile, newToken);
  await readOrCreate(files.secretKeyFile, newSecretKey);
}
