/** The passphrase of a new server's root key. */
import { newPassphrase } from '../../evidence/keys/options.ts';
import type { Context } from '@trustmonitor/cli-base/context';

export interface PassphraseOptions {
  /** False for `--no-passphrase`. */
  readonly passphrase?: boolean;
  readonly passphraseFile?: string;
}

/** Undefined leaves the key unencrypted: by request, by an empty answer, or where nobody can be asked. */
export async function rootPassphrase(
  { passphrase, passphraseFile }: PassphraseOptions,
  terminal: Context['terminal'],
): Promise<string | undefined> {
  if (passphraseFile !== undefined) return newPassphrase(passphraseFile);
  if (passphrase === false) return undefined;
  if (!process.stdin.isTTY) {
    terminal.say(
      'The root key gets no passphrase: there is no terminal to ask, and no --passphrase-file.',
    );
    return undefined;
  }
  terminal.say(
    'Choose a passphrase for the root key. You need it to add regions, and after a restore.',
  );
  const given = await newPassphrase(undefined);
  return given === '' ? undefined : given;
}
