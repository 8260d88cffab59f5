/** `trustmonitor recovery download`. On the server it reads the keys themselves, so it works at any time. */
import { existsSync } from 'node:fs';
import { connectApi } from '@trustmonitor/cli-base/api/client';
import { localPaths, type ApiOptions } from '@trustmonitor/cli-base/api/locate';
import type { Context } from '@trustmonitor/cli-base/context';
import { RecoveryFileResource, RecoveryResource, TrustMonitorError } from '@trustmonitor/protocol';
import { peekRing } from '@trustmonitor/supervisor/stack/key-ring-file';
import { readPassphrase } from '../../evidence/keys/options.ts';
import { openRootKeyFile } from '../../evidence/keys/root-key-file.ts';

export interface DownloadOptions extends ApiOptions {
  readonly rootKey?: string;
  readonly passphraseFile?: string;
}

export async function downloadRecoveryFile(
  options: DownloadOptions,
  context: Context,
): Promise<void> {
  const { settings, terminal } = context;
  const isRemote = options.url !== undefined || settings.apiUrl !== null;
  const isHere = !isRemote && existsSync(localPaths(options, settings).rootFile);
  const { text } = await (isHere ? makeHere : askServer)(options, context);
  terminal.print(text.trimEnd());
  terminal.say(
    `Store it off the server. Then confirm it: ${settings.commandName} recovery confirm FILE`,
  );
}

async function askServer(options: DownloadOptions, { settings }: Context) {
  if (options.rootKey !== undefined) {
    throw new TrustMonitorError('config.invalid', 'the root key is never sent to a server', {
      where: '--root-key',
      hint: 'run this command on the server, without --url or TM_URL',
    });
  }
  const api = await connectApi(options, settings);
  const { rootKey } = await api.get('/v1/recovery', RecoveryResource);
  const body =
    rootKey === 'locked'
      ? { passphrase: await readPassphrase(options.passphraseFile, 'Passphrase of the root key: ') }
      : {};
  return api.post('/v1/recovery/file', RecoveryFileResource, body);
}

async function makeHere(options: DownloadOptions, { settings }: Context) {
  // Imported here, because only a server's commands have them.
  const { findInstallation } = await import('@trustmonitor/supervisor/backup/installation');
  const { createRecoveryFile } = await import('@trustmonitor/supervisor/backup/recovery-file');
  const installation = await findInstallation(options, settings);
  const { paths, places } = installation;
  const copies = places === null ? [paths.rootKeyFile] : [paths.rootKeyFile, places.rootKey];
  const file = options.rootKey ?? copies.find((one) => existsSync(one));
  const hint = 'name your copy of root.key, or an earlier recovery file, with --root-key FILE';
  if (file === undefined)
    throw new TrustMonitorError('key.missing', 'the root key is not on this machine', { hint });
  const { signer, pem } = await openRootKeyFile(file, options, paths);
  const ring = await peekRing(paths, 'newest');
  if (ring?.root.keys.some(({ kid }) => kid === signer.kid) !== true)
    throw new TrustMonitorError('key.invalid', `${file} is not the current root key`, { hint });
  const root = { network: ring.network, rootKeyId: signer.kid, rootKeyPem: pem };
  return createRecoveryFile(installation, root);
}
