/** What the commands that change a region share. */
import { existsSync } from 'node:fs';
import type { Command } from 'commander';
import { localPaths } from '@trustmonitor/cli-base/api/locate';
import type { Context } from '@trustmonitor/cli-base/context';
import { readIfExists } from '@trustmonitor/cli-base/data-folder/files';
import { withApi } from '../../platform/input/options.ts';
import type { ChangeOptions } from '../evidence/keys/options.ts';

export interface RegionOptions extends ChangeOptions {
  readonly dryRun?: boolean;
}

export const dryRunOption = [
  '--dry-run',
  'only say what would happen to quorums and monitors',
] as const;

export function withSigning(command: Command): Command {
  return withApi(command)
    .option('--root-key <file...>', 'root key files (default: the one on this machine)')
    .option('--passphrase-file <file>', 'file whose first line is the root key’s passphrase');
}

/** Unless the options name a key, adds the one that `server install` left, if it is still there. */
export async function findRootKey(
  options: ChangeOptions,
  { settings }: Context,
): Promise<ChangeOptions> {
  const file = await readIfExists(localPaths(options, settings).rootKeyNoteFile);
  return file !== null && existsSync(file) ? { rootKey: [file], ...options } : options;
}
