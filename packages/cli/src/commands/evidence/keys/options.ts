/** Options shared by the commands that sign with the root. */
import type { Signer } from '@trustmonitor/evidence';
import { TrustMonitorError } from '@trustmonitor/protocol';
import { Option, type Command } from 'commander';
import type { ApiOptions } from '@trustmonitor/cli-base/api/locate';
import { withApi } from '../../../platform/input/options.ts';
import { ask, askOrRead, firstLineOf } from '../../../platform/input/secrets.ts';

export interface ChangeOptions extends ApiOptions {
  readonly rootKey?: readonly string[];
  readonly passphraseFile?: string;
  readonly draft?: string;
  /** Root keys that were read already. */
  readonly signers?: [Signer, ...Signer[]];
  /** By the key's absolute path. Those that are asked for are added. */
  readonly passphrases?: Record<string, string>;
  readonly request?: string;
}

/** Whether the change only goes to a file, and takes effect with `keys publish`. */
export const isDeferred = ({ draft, request }: ChangeOptions): boolean =>
  draft !== undefined || request !== undefined;

export function withRoot(command: Command): Command {
  return withRootKey(command).addOption(
    new Option(
      '--request <file>',
      'write the change there unsigned, to sign it on another machine',
    ).conflicts(['draft', 'rootKey']),
  );
}

export function withRootKey(command: Command): Command {
  return withRootKeyFile(command).option(
    '--draft <file>',
    'write the signed version there, for other roots to sign as well',
  );
}

export function withRootKeyFile(command: Command): Command {
  return withApi(command)
    .option('--root-key <file...>', 'root key files (keys/root.key in the data folder)')
    .option(
      '--passphrase-file <file>',
      'file whose first line is the root key’s passphrase; - for standard input',
    );
}

/** Throws `config.invalid` without a file or a terminal. */
export async function readPassphrase(file: string | undefined, prompt: string): Promise<string> {
  if (file === '-') return askOrRead(prompt);
  if (file !== undefined) return firstLineOf(file, '--passphrase-file');
  if (!process.stdin.isTTY) {
    throw new TrustMonitorError(
      'config.invalid',
      'a passphrase is needed, but there is no terminal to prompt on',
      {
        where: '--passphrase-file',
        hint: 'name a file that holds it',
      },
    );
  }
  return ask(prompt);
}

/** Prompts twice, unless a file is given. */
export async function newPassphrase(file: string | undefined): Promise<string> {
  const first = await readPassphrase(file, 'Passphrase for the root key: ');
  if (file !== undefined) return first;
  if ((await ask('Repeat it: ')) === first) return first;
  throw new TrustMonitorError('config.invalid', 'the two passphrases differ', {
    hint: 'nothing was written; try again',
  });
}
