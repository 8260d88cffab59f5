/** Opens what `--root-key` names: a key file, or on the server a recovery file. */
import { isRecoveryFile, type Signer } from '@trustmonitor/evidence';
import { isEncrypted, isEncryptedPem, parseSigner } from '@trustmonitor/evidence/node';
import type { StackPaths } from '@trustmonitor/cli-base/data-folder/paths';
import { readTextFile } from '@trustmonitor/cli-base/read-within';
import { TrustMonitorError } from '@trustmonitor/protocol';
import { readPassphrase, type ChangeOptions } from './options.ts';

/** Throws `key.invalid`, `key.missing` or `input.invalid`. */
export async function openRootKeyFile(
  file: string,
  { passphraseFile, passphrases = {} }: Pick<ChangeOptions, 'passphraseFile' | 'passphrases'>,
  paths: StackPaths,
): Promise<{ signer: Signer; pem: string }> {
  const text = await readKeyText(file);
  const pem = isRecoveryFile(text) ? await unseal(text, file, paths) : text;
  // Only a key file must be private, which `isEncrypted` checks: a browser saves the other readable by all.
  if (isRecoveryFile(text) ? isEncryptedPem(pem) : isEncrypted(file))
    passphrases[file] ??= await readPassphrase(passphraseFile, `Passphrase of ${file}: `);
  return { signer: parseSigner(pem, file, passphrases[file]), pem };
}

/** `-` is standard input. Throws `key.invalid`. */
export const readKeyText = (file: string): Promise<string> =>
  readTextFile(file, (cause) => {
    throw new TrustMonitorError('key.invalid', `${file} cannot be read`, {
      hint: 'check the path, and that this user may read it',
      cause,
    });
  });

async function unseal(text: string, file: string, paths: StackPaths): Promise<string> {
  // Imported here, because only a server's commands have them.
  const { installationIn } = await import('@trustmonitor/supervisor/backup/installation');
  const { readRootKeyIn } = await import('@trustmonitor/supervisor/backup/recovery-file');
  return readRootKeyIn(text, file, await installationIn(paths, process.env));
}
