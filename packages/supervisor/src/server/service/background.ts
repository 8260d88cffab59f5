/** The server as a background process, where there is no service manager: in a container, or below `--root`. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { open } from 'node:fs/promises';
import { readIfExists } from '@trustmonitor/cli-base/data-folder/files';
import { readTail } from '../../stack/log-tail.ts';
import { pathsOf } from '@trustmonitor/cli-base/data-folder/paths';
import {
  identityOf,
  isAlive,
  parseIdentity,
  terminate,
  type ProcessIdentity,
} from '@trustmonitor/locks';
import { serverCommand, type Places } from '@trustmonitor/cli-base/data-folder/installed-server';
import { readSettingsFile } from '../settings-file.ts';
import { logFileOf, programOf, type Service } from './service.ts';

const STOP_LIMIT_MS = 60_000;

export function backgroundService(places: Places, { PATH, HOME }: NodeJS.ProcessEnv): Service {
  let started: ProcessIdentity | null = null;
  let logStart = 0;
  /** The process started by this command, or else the holder of the data folder's lock. */
  const find = async () =>
    started ?? parseIdentity((await readIfExists(pathsOf(places.data).lockFile)) ?? '');
  return {
    logCommand: `tail ${logFileOf(places)}`,
    file: null,
    install: () =>
      Promise.resolve(
        `No service manager runs the server. After a reboot, run: ${serverCommand(places, 'restart')}`,
      ),
    async start() {
      const settings = Object.fromEntries(await readSettingsFile(places));
      const [node = '', ...script] = programOf(places);
      const log = await open(logFileOf(places), 'a', 0o600);
      logStart = (await log.stat()).size;
      const child = spawn(node, [...script, 'server', 'run'], {
        env: { PATH, HOME, ...settings },
        cwd: '/',
        detached: true,
        stdio: ['ignore', log.fd, log.fd],
      });
      await once(child, 'spawn').finally(() => log.close());
      child.unref();
      started = await identityOf(child.pid ?? 0);
    },
    async stop() {
      const server = await find();
      if (server !== null) await terminate(server, STOP_LIMIT_MS);
      started = null;
    },
    async state() {
      const server = await find();
      if (server === null) return 'stopped';
      return (await isAlive(server)) ? 'running' : 'failed';
    },
    lastLines: () => readTail(logFileOf(places), logStart),
    remove: () => Promise.resolve(),
  };
}
