/** `trustmonitor regions add`: has the root sign a new region, and prints the line for its first agent. */
import { existsSync } from 'node:fs';
import { OWN_REGION, parserOf, Slug, TrustMonitorError } from '@trustmonitor/protocol';
import { Command } from 'commander';
import { connectApi } from '../../platform/api/client.ts';
import { localPaths } from '../../platform/api/locate.ts';
import type { Context } from '../../platform/context.ts';
import { withApi } from '../../platform/input/options.ts';
import { readIfExists } from '../../platform/data-folder/files.ts';
import type { ChangeOptions } from '../evidence/keys/options.ts';

interface Options extends ChangeOptions {
  readonly group?: string;
}

export function addRegionCommand(context: Context): Command {
  return withApi(new Command('add'))
    .description('add a region, and print the command that joins its first agent')
    .argument('<region>', 'its name, such as eu-west')
    .option(
      '--group <name>',
      'its provider or network; one provider has one vote (default: its name)',
    )
    .option('--root-key <file...>', 'root key files (default: the one on this machine)')
    .option('--passphrase-file <file>', 'file whose first line is the root key’s passphrase')
    .action((region: string, _own: unknown, command: Command) =>
      add(region, command.optsWithGlobals<Options>(), context),
    );
}

async function add(region: string, options: Options, context: Context): Promise<void> {
  const { terminal, settings } = context;
  const { group = region } = options;
  requireName(region, 'the region');
  requireName(group, '--group');
  // First, so that nothing is signed if no line can follow.
  const api = await connectApi(options, settings);
  const { addRegion } = await import('../evidence/keys/region.ts');
  const signing = { ...(await installedRootKey(options, context)), ...options };
  const ring = await addRegion({ region, group, operator: null }, signing, context);
  const { install, command, container } = await api.invite({ region });
  terminal.say(`\nRun this on a machine in ${region}, within an hour:`);
  terminal.print(install ?? command);
  if (container !== undefined) terminal.say(`\nOr run its agent in a container:\n${container}\n`);
  if (settings.isInContainer && /^https?:\/\/localhost\b/.test(settings.publicUrl ?? '')) {
    terminal.say(
      'No other machine or container reaches localhost: start this one with -e TM_PUBLIC_URL=http://HOST:7070, ' +
        `and run \`agents invite --region ${region}\`.`,
    );
  }
  if (ring.keys.some(({ region: name }) => name === OWN_REGION)) {
    terminal.say(`Targets that only this network reaches stay with ${OWN_REGION}.`);
  }
  if (ring.succession === 'witnessed' && ring.delegation?.voters !== 'any') {
    terminal.say(`Then have the root vouch for its agent: ${settings.commandName} keys vouch`);
  }
}

/** Where `server install` left it, if it is still there. */
async function installedRootKey(options: Options, { settings }: Context) {
  const file = await readIfExists(localPaths(options, settings).rootKeyNoteFile);
  return file !== null && existsSync(file) ? { rootKey: [file] } : {};
}

function requireName(name: string, where: string): void {
  const message = `"${name}" is not a valid name`;
  if (parserOf(Slug).check(name)) return;
  throw new TrustMonitorError('config.invalid', message, {
    where,
    hint: 'use lower-case letters, digits and dashes, such as eu-west',
  });
}
