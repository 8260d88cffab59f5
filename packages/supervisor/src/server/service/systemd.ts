/** The server as a systemd system or user service. */
import { existsSync } from 'node:fs';
import { chmod, mkdir, rm, rmdir } from 'node:fs/promises';
import { homedir, userInfo } from 'node:os';
import { dirname, isAbsolute, join } from 'node:path';
import type { Places } from '@trustmonitor/cli-base/data-folder/installed-server';
import { readSettingsFile } from '../settings-file.ts';
import { removeBrowserUnits } from './browser-units.ts';
import { runTool, writeWithFolder, type Service } from './service.ts';
import { unitOf } from './unit.ts';

const NAME = 'trustmonitor-server';
/** See sysusers.d(5). Not a dynamic user: PostgreSQL needs a named one. */
const USER = 'u trustmonitor - "TrustMonitor server" /var/lib/trustmonitor';

export const unitFileOf = ({ scope }: Places): string =>
  join(
    scope === 'user' ? join(homedir(), '.config/systemd/user') : '/etc/systemd/system',
    `${NAME}.service`,
  );

export function systemdService(places: Places): Service {
  const isUser = places.scope === 'user';
  const file = unitFileOf(places);
  const dropIn = `${file}.d/backups.conf`;
  const systemctl = (...args: string[]) =>
    runTool('systemctl', isUser ? '--user' : '--system', ...args);
  const journal = [isUser ? '--user-unit' : '-u', NAME];
  return {
    logCommand: `journalctl ${journal.join(' ')}`,
    file,
    async install() {
      const isNew = !existsSync(file);
      if (!isUser) await handOver(places);
      await writeWithFolder(file, unitOf(places));
      // An operator may have disabled it since.
      await (isNew ? systemctl('enable', '--quiet', NAME) : systemctl('daemon-reload'));
      return isUser ? linger() : null;
    },
    async start() {
      if (!isUser) await allowBackups(places, dropIn);
      await systemctl('daemon-reload');
      // Resets the restart count. Fails harmlessly if the unit is not loaded.
      await systemctl('reset-failed', NAME).catch(() => undefined);
      await systemctl('start', NAME);
    },
    async stop() {
      if (existsSync(file)) await systemctl('stop', NAME);
    },
    async state() {
      const shown = await systemctl('show', '--property=ActiveState,NRestarts', NAME);
      if (shown.includes('ActiveState=inactive')) return 'stopped';
      return /ActiveState=failed|NRestarts=[1-9]/.test(shown) ? 'failed' : 'running';
    },
    async lastLines() {
      const text = await runTool('journalctl', ...journal, '-n', '25', '-o', 'cat').catch(() => '');
      return text.trimEnd().split('\n');
    },
    async remove() {
      if (existsSync(file)) await systemctl('disable', '--quiet', NAME);
      await removeBrowserUnits(file);
      await rm(file, { force: true });
      await rm(dropIn, { force: true });
      await rmdir(dirname(dropIn)).catch(() => undefined);
      await systemctl('daemon-reload');
    },
  };
}

/** systemd changes the owner of the data only if that of its top folder is wrong. */
async function handOver({ data }: Places): Promise<void> {
  await runTool('systemd-sysusers', '--inline', USER);
  const others = [data, '-ignore_readdir_race', '!', '-user', 'trustmonitor'];
  await runTool('find', ...others, '-exec', 'chown', '-h', 'trustmonitor:', '{}', '+');
}

/** The service may read its settings, which its backups hold, and write to their folder. */
async function allowBackups(places: Places, dropIn: string): Promise<void> {
  await runTool('chgrp', 'trustmonitor', places.settings);
  await chmod(places.settings, 0o640);
  const folder = (await readSettingsFile(places)).get('TM_BACKUP_TO') ?? '';
  if (!isAbsolute(folder)) return rm(dropIn, { force: true });
  // A folder that cannot be made fails the backup, which is a notice, and not the start.
  if ((await mkdir(folder, { recursive: true }).catch(() => undefined)) !== undefined) {
    await runTool('chown', 'trustmonitor:', folder).catch(() => undefined);
  }
  const path = JSON.stringify(`-${folder.replaceAll('%', '%%')}`);
  await writeWithFolder(dropIn, `[Service]\nReadWritePaths=${path}\n`);
}

function linger(): Promise<string | null> {
  return runTool('loginctl', '--no-ask-password', 'enable-linger').then(
    () => null,
    () =>
      `The server stops when you log out, until root runs: loginctl enable-linger ${userInfo().username}`,
  );
}
