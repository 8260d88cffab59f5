/** `trustmonitor server`: install and run a server */
import { Command, InvalidArgumentError, Option } from 'commander';
import type { BackupOptions } from './backup/backup.ts';
import type { RestoreOptions } from './backup/restore.ts';
import type { MoveOptions } from './move/move.ts';
import type { Context } from '@trustmonitor/cli-base/context';
import {
  collectRegion,
  dataOption,
  rootOption,
  type RootOption,
} from '../../platform/input/options.ts';
import { databaseUrlOf } from '@trustmonitor/supervisor/server/database-url';
import type { InstallOptions } from './install/install.ts';
import { placesOf, type Places } from '@trustmonitor/cli-base/data-folder/installed-server';
import { restartServer } from '@trustmonitor/supervisor/server/restart';
import { serviceOf } from '@trustmonitor/supervisor/server/service/choose';
import { ignoredSettings, readSettingsFile } from '@trustmonitor/supervisor/server/settings-file';
import { POSTGRES_PORT } from '@trustmonitor/supervisor/server/postgres-port';
import { runCommand } from './run.ts';

export function command(context: Context): Command {
  const { settings, terminal } = context;
  const command = new Command('server')
    .addCommand(installCommand(context))
    .addCommand(backupCommand(context))
    .addCommand(restoreCommand(context))
    .addCommand(moveCommand(context));
  const add = (name: string, description: string, act: (places: Places) => Promise<void>) =>
    command
      .command(name)
      .description(description)
      .option(...rootOption)
      .action(async ({ root }: RootOption) => {
        const places = placesOf(root);
        await readSettingsFile(places);
        await act(places);
      });
  add('restart', 'start or restart the server, and wait until it is ready', async (places) => {
    for (const warning of await ignoredSettings(places)) terminal.say(warning);
    await restartServer(serviceOf(places, settings), places);
    terminal.say('The server is ready.');
  });
  add('stop', 'stop the server', (places) => serviceOf(places, settings).stop());
  add('add-browser', 'let its own agent run browser checks, and restart it', async (places) =>
    (await import('./add-browser.ts')).addBrowser(places, context),
  );
  add('database-url', 'print the URL of its database, with the password', async (places) => {
    terminal.print(await databaseUrlOf(places));
  });
  command
    .command('rename')
    .description('give the server a new name or address; agents follow it')
    .argument('<url>', 'the new address, such as https://status.example')
    .option(...rootOption)
    .action(async (url: string, { root }: RootOption) => {
      const { renameServer } = await import('./rename.ts');
      await renameServer(url, placesOf(root), context);
    });
  return command.addCommand(runCommand(context));
}

const INSTALL_HELP = `
A public name gets its certificate from Let's Encrypt, whose subscriber agreement you thereby accept.
DATABASE_URL names your own PostgreSQL; without it the server runs one.`;

function installCommand(context: Context): Command {
  return new Command('install')
    .description(
      'install a server here: with its own agent, or with a join command for each region',
    )
    .requiredOption(
      '--url <url>',
      'where people and agents reach it, such as https://monitor.example',
    )
    .option(
      '--region <spec...>',
      'region=voting-group, such as eu-west=hetzner (default: one agent on this machine)',
      collectRegion,
    )
    .option('--network <name>', 'name of the network (the first part of the host name)')
    .option('--behind-proxy', 'a reverse proxy or tunnel serves the URL, which may have a path')
    .option('--nats-port <port>', 'also open a port for the broker', port)
    .option('--postgres-port <port>', 'port of the local PostgreSQL', port, POSTGRES_PORT)
    .option('--acme <url>', 'directory of another ACME authority')
    .option('--no-acme', 'use the server’s own authority for a public name, too')
    .option('--acme-port <port>', 'where requests to port 80 arrive', port, 80)
    .option('--ca <file>', 'further authorities to trust, such as that of a private ACME (PEM)')
    .option('--empty-database', 'go on with keys whose database is lost, without a backup')
    .option(
      '--passphrase-file <file>',
      'file whose first line encrypts the root key (default: ask)',
    )
    .option('--no-passphrase', 'leave the root key unencrypted')
    .option('--wait', 'wait for the agents and their first verdict (default in a terminal)')
    .option('--no-wait', 'exit after printing the join commands')
    .option(...rootOption)
    .addHelpText('after', INSTALL_HELP)
    .action(async (options: InstallOptions) => {
      const { installServer } = await import('./install/install.ts');
      await installServer(options, context);
    });
}

function backupCommand(context: Context): Command {
  return new Command('backup')
    .description('write keys, settings and database to one encrypted file')
    .argument('[dest]', 'folder, FILE.age, s3://BUCKET/FOLDER, or - for stdout (TM_BACKUP_TO)')
    .option(...rootOption)
    .option(...dataOption)
    .addOption(new Option('--daily').hideHelp())
    .addOption(new Option('--after-change').hideHelp())
    .addOption(new Option('--make-room').hideHelp())
    .action(async (destination: string | undefined, options: BackupOptions) => {
      const { backUp } = await import('./backup/backup.ts');
      await backUp(destination, options, context);
    });
}

function restoreCommand(context: Context): Command {
  return new Command('restore')
    .description('install and start the server that a backup holds')
    .argument('<file>', 'a backup, or the folder or s3://BUCKET/FOLDER whose newest is meant')
    .option('--key <file>', 'the recovery file, or a backup.key (the one in the data folder)')
    .option('--root-key <file...>', 'root key files, if --key is not a recovery file')
    .option('--passphrase-file <file>', 'file whose first line is the root key’s passphrase')
    .option('--replace', 'replace the server or the database that is here')
    .option('--local-database', 'run a PostgreSQL here, although the settings name another')
    .option(...rootOption)
    .option(...dataOption)
    .action(async (source: string, options: RestoreOptions) => {
      const { restore } = await import('./backup/restore.ts');
      await restore(source, options, context);
    });
}

function moveCommand(context: Context): Command {
  return new Command('move')
    .description('stop the server, and move it to your own PostgreSQL (DATABASE_URL) and NATS')
    .argument('<folder>', 'a new folder for its keys, its settings and its own agent')
    .requiredOption('--nats-url <url>', 'your broker, such as tls://nats.example:4222')
    .option('--url <url>', 'where people and agents reach it (its TM_PUBLIC_URL)')
    .option(...rootOption)
    .option(...dataOption)
    .action(async (folder: string, options: MoveOptions) => {
      const { moveServer } = await import('./move/move.ts');
      await moveServer(folder, options, context);
    });
}

function port(text: string): number {
  if (/^[1-9]\d*$/.test(text) && Number(text) <= 65_535) return Number(text);
  throw new InvalidArgumentError('Write a port from 1 to 65535.');
}
