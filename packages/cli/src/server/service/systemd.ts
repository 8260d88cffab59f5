/** The server as a systemd system or user service. */
import { existsSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { homedir, userInfo } from 'node:os';
import { join } from 'node:path';
import type { Places } from '../places.ts';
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
  const systemctl = (...args: string[]) =>
    runTool('systemctl', isUser ? '--user' : '--system', ...args);
  const journal = [isUser ? '--user-unit' : '-u', NAME];
  return {
    logCommand: `journalctl ${journal.join(' ')}`,
    file,
    async install() {
      const isNew = !existsSync(file);
      if (!isUser) await runTool('systemd-sysusers', '--inline', USER);
      await writeWithFolder(file, unitOf(places));
      // An operator may have disabled it since.
      await (isNew ? systemctl('enable', '--quiet', NAME) : systemctl('daemon-reload'));
      return isUser ? linger() : null;
    },
    async start() {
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
      await rm(file, { force: true });
      await systemctl('daemon-reload');
    },
  };
}

function linger(): Promise<string | null> {
  return runTool('loginctl', '--no-ask-password', 'enable-linger').then(
    () => null,
    () =>
      `The server stops when you log out, until root runs: loginctl enable-linger ${userInfo().username}`,
  );
}
