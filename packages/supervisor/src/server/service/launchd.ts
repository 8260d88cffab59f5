/** The server as a job of launchd, on macOS. See launchd.plist(5) and launchctl(1). */
import { mkdir, rm, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { TrustMonitorError } from '@trustmonitor/protocol';
import { readTail } from '../../stack/log-tail.ts';
import { until } from '@trustmonitor/cli-base/until';
import type { Places } from '@trustmonitor/cli-base/data-folder/installed-server';
import { logFileOf, programOf, writeWithFolder, type Service, type Tool } from './service.ts';

const LABEL = 'trustmonitor.server';
const STOP_LIMIT_S = 60;

export interface Launchd {
  /** `system`, or `gui/UID`. */
  readonly domain: string;
  /** The folder of that domain's jobs. */
  readonly folder: string;
  /** The sudo user. A system job runs as this user, since PostgreSQL refuses root. */
  readonly caller: string | undefined;
  readonly run: Tool;
}

export function launchdService(places: Places, { domain, folder, caller, run }: Launchd): Service {
  const file = join(folder, `${LABEL}.plist`);
  const print = () => run('launchctl', 'print', `${domain}/${LABEL}`).catch(() => null);
  return {
    logCommand: `tail ${logFileOf(places)}`,
    file,
    async install() {
      const user = domain === 'system' ? await handOver(places, caller, run) : null;
      await writeWithFolder(file, jobOf(places, user));
      return user === null ? 'The server runs while you are logged in.' : null;
    },
    async start() {
      await run('launchctl', 'bootstrap', domain, file);
    },
    async stop() {
      if ((await print()) === null) return;
      await run('launchctl', 'bootout', `${domain}/${LABEL}`);
      // `bootout` returns before the job has exited.
      await until(async () => (await print()) === null || null, { withinMs: STOP_LIMIT_S * 2_000 });
    },
    async state() {
      const shown = await print();
      if (shown === null) return 'stopped';
      return /last exit code = \d|last terminating signal/.test(shown) ? 'failed' : 'running';
    },
    lastLines: () => readTail(logFileOf(places), 0),
    remove: () => rm(file, { force: true }),
  };
}

/** Changes the owner of the server's files, and returns that user. */
async function handOver(places: Places, caller: string | undefined, run: Tool): Promise<string> {
  const { uid } = await stat(places.data);
  const user = uid === 0 ? caller : (await run('id', '-un', `${uid}`)).trim();
  if (user === undefined || user === 'root') {
    throw new TrustMonitorError('config.invalid', 'the server cannot run as root on macOS', {
      hint: 'run this command with sudo from the account that the server should run as',
    });
  }
  await mkdir(places.cache, { recursive: true });
  await run('chown', '-R', user, places.data, places.cache, places.settings);
  return user;
}

function jobOf(places: Places, user: string | null): string {
  const command = [...programOf(places), 'server', 'run', '--settings', places.settings];
  const text = (value: string): string =>
    `<string>${value.replaceAll('&', '&amp;').replaceAll('<', '&lt;')}</string>`;
  const path = '/opt/homebrew/bin:/usr/local/bin:/usr/bin:/bin:/usr/sbin:/sbin';
  return `<?xml version="1.0" encoding="UTF-8"?>
<plist version="1.0"><dict>
  <key>Label</key>${text(LABEL)}${user === null ? '' : `\n  <key>UserName</key>${text(user)}`}
  <key>ProgramArguments</key><array>${command.map(text).join('')}</array>
  <key>EnvironmentVariables</key>
  <dict><key>PATH</key>${text(path)}<key>LC_ALL</key>${text('en_US.UTF-8')}</dict>
  <key>StandardErrorPath</key>${text(logFileOf(places))}
  <key>ExitTimeOut</key><integer>${STOP_LIMIT_S}</integer>
  <key>KeepAlive</key><true/>
</dict></plist>
`;
}
