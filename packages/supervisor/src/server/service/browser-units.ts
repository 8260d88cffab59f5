/** The server's unit forbids network namespaces, so its agent gets the browser from a service, as installed agents do. */
import { existsSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import type { Places } from '@trustmonitor/cli-base/data-folder/installed-server';
import { runTool, writeWithFolder } from './service.ts';

/** An installed agent on the same machine has its own. */
const NAME = 'trustmonitor-server-browser';

const DROP_IN = `[Service]
SupplementaryGroups=${NAME}
Environment=TM_BROWSER=unix:/run/${NAME}.sock
`;

const listFiles = (serverUnit: string) => ({
  socket: join(dirname(serverUnit), `${NAME}.socket`),
  service: join(dirname(serverUnit), `${NAME}@.service`),
  dropIn: `${serverUnit}.d/browser.conf`,
});

/** `programs`: the browser and bubblewrap. */
export async function addBrowserUnits(
  serverUnit: string,
  places: Places,
  programs: readonly string[],
  run = runTool,
): Promise<void> {
  const { BROWSER_SERVICE, BROWSER_SOCKET } =
    await import('@trustmonitor/coordinator/for-commands');
  const fill = (template: string): string =>
    template
      .replaceAll('trustmonitor-browser', NAME)
      .replaceAll('trustmonitor-agent', 'trustmonitor-server')
      .replaceAll('@BASE@', dirname(places.current))
      .replaceAll('@SETTINGS@', dirname(places.settings))
      .replaceAll('@PROGRAMS@', programs.map((path) => JSON.stringify(path)).join(' '));
  const { socket, service, dropIn } = listFiles(serverUnit);
  await run('systemd-sysusers', '--inline', `u ${NAME} - "TrustMonitor browser"`);
  await writeWithFolder(service, fill(BROWSER_SERVICE));
  await writeWithFolder(socket, fill(BROWSER_SOCKET));
  await run('systemctl', 'enable', '--now', '--quiet', `${NAME}.socket`);
  await writeWithFolder(dropIn, DROP_IN);
}

export async function removeBrowserUnits(serverUnit: string, run = runTool): Promise<void> {
  const files = listFiles(serverUnit);
  if (!existsSync(files.socket)) return;
  await run('systemctl', 'disable', '--now', '--quiet', `${NAME}.socket`);
  for (const file of Object.values(files)) await rm(file, { force: true });
}
