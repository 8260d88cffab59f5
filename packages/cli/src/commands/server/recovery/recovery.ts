/** `trustmonitor recovery` */
import { fstatSync, statSync } from 'node:fs';
import { Command } from 'commander';
import { connectApi } from '@trustmonitor/cli-base/api/client';
import { localPaths, type ApiOptions } from '@trustmonitor/cli-base/api/locate';
import type { Context } from '@trustmonitor/cli-base/context';
import { EXIT } from '@trustmonitor/cli-base/exit';
import { readIfExists } from '@trustmonitor/cli-base/data-folder/files';
import { nameFile } from '@trustmonitor/cli-base/read-within';
import { proveRecoveryFile } from '@trustmonitor/evidence';
import { findBackupKey, RecoveryResource, TrustMonitorError } from '@trustmonitor/protocol';
import { backupFindings, lastResortFindings } from '@trustmonitor/protocol/diagnosis';
import { withApi, withApiData, type ApiDataOptions } from '../../../platform/input/options.ts';
import { asInstalled } from '../../../platform/output/report-error.ts';
import { readKeyText } from '../../evidence/keys/root-key-file.ts';
import { renderFindings } from '../doctor/render.ts';
import { downloadRecoveryFile, type DownloadOptions } from './download.ts';

export function command(context: Context): Command {
  const status = withApiData(new Command('status'))
    .description('show what is left to do; exit with 1 until set-up is finished')
    .action((options: ApiDataOptions) => showStatus(options, context));
  const download = withApi(new Command('download'))
    .description('print the recovery file, which opens the backups and holds the root key')
    .option('--root-key <file>', 'the root key, if it has left the server')
    .option('--passphrase-file <file>', 'file whose first line is the root key’s passphrase')
    .action((options: DownloadOptions) => downloadRecoveryFile(options, context));
  const confirm = withApi(new Command('confirm'))
    .description('prove that the recovery file is stored off the server')
    .argument('<file>', 'the recovery file, or - for standard input')
    .action((file: string, options: ApiOptions) => confirmFile(file, options, context));
  const deadManSwitch = withApi(new Command('dead-man-switch'))
    .description('ping another service every minute, so that it alerts if the server dies')
    .argument('<address>', 'the URL of a heartbeat monitor there, or off')
    .action((address: string, options: ApiOptions) => setSwitch(address, options, context));
  return new Command('recovery')
    .addCommand(status, { isDefault: true })
    .addCommand(download)
    .addCommand(confirm)
    .addCommand(deadManSwitch);
}

async function showStatus(options: ApiDataOptions, context: Context): Promise<void> {
  const { settings, terminal } = context;
  const api = await connectApi(options, settings);
  const recovery = await api.get('/v1/recovery', RecoveryResource);
  context.exitCode = recovery.isFinished ? EXIT.ok : EXIT.failed;
  if (options.json === true) {
    terminal.json(recovery);
    return;
  }
  const system = await api.system();
  const findings = [...backupFindings(system), ...lastResortFindings(system)];
  terminal.print(asInstalled(renderFindings(findings, terminal.paint), settings));
}

async function confirmFile(file: string, options: ApiOptions, context: Context): Promise<void> {
  const text = await readKeyText(file);
  const proof = proveRecoveryFile(text, nameFile(file));
  await requireElsewhere(file, text, options, context);
  const api = await connectApi(options, context.settings);
  const { isFinished } = await api.post('/v1/recovery/confirmation', RecoveryResource, proof);
  context.terminal.say('The recovery file is confirmed.');
  if (!isFinished)
    context.terminal.say(`For what is left to do, run: ${context.settings.commandName} recovery`);
}

/** A copy beside the server's data would be lost with it. */
async function requireElsewhere(
  file: string,
  text: string,
  options: ApiOptions,
  { settings }: Context,
): Promise<void> {
  const { backupKeyFile } = localPaths(options, settings);
  const own = findBackupKey((await readIfExists(backupKeyFile).catch(() => null)) ?? '');
  if (own !== findBackupKey(text)) return;
  const found = file === '-' ? fstatSync(0) : statSync(file);
  if (!found.isFile() || found.dev !== statSync(backupKeyFile).dev) return;
  throw new TrustMonitorError('input.invalid', `${nameFile(file)} is on the server’s own disk`, {
    hint: 'move it to another machine, and send it from there: ssh SERVER sudo trustmonitor recovery confirm - < FILE',
  });
}

async function setSwitch(address: string, options: ApiOptions, context: Context): Promise<void> {
  const { settings, terminal } = context;
  const api = await connectApi(options, settings);
  if (address === 'off') {
    await api.delete('/v1/recovery/dead-man-switch');
    terminal.say('The dead man’s switch is off.');
    return;
  }
  await api.post('/v1/recovery/dead-man-switch', RecoveryResource, { url: address });
  terminal.say('It has accepted a ping. Have it alert after five minutes without one.');
}
