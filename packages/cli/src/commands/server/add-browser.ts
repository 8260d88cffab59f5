/** `trustmonitor server add-browser`: lets the server's own agent run browser checks. */
import { findBrowser, findBrowserPrograms, findProgram } from '@trustmonitor/probes';
import { TrustMonitorError } from '@trustmonitor/protocol';
import type { Context } from '@trustmonitor/cli-base/context';
import type { Places } from '@trustmonitor/cli-base/data-folder/installed-server';
import { pathsOf } from '@trustmonitor/cli-base/data-folder/paths';
import { restartServer } from '@trustmonitor/supervisor/server/restart';
import { addBrowserUnits } from '@trustmonitor/supervisor/server/service/browser-units';
import { serviceOf } from '@trustmonitor/supervisor/server/service/choose';
import { runTool } from '@trustmonitor/supervisor/server/service/service';
import { readSettingsFile } from '@trustmonitor/supervisor/server/settings-file';
import { hasOwnAgent } from '@trustmonitor/supervisor/stack/own-agent';

export async function addBrowser(places: Places, { settings, terminal }: Context): Promise<void> {
  if (!hasOwnAgent(pathsOf(places.data)))
    throw refuse(
      'this server has no agent of its own',
      'run `sudo trustmonitor-agent browser on` on each agent',
    );
  if ((await readSettingsFile(places)).has('TM_BROWSER'))
    throw refuse('TM_BROWSER already chooses the browser', `remove it from ${places.settings}`);
  const searchPath = settings.environment['PATH'] ?? '';
  const isSystem = places.scope === 'system';
  if (isSystem && findBrowserPrograms(searchPath).includes(undefined)) {
    terminal.say('Installing Chromium and bubblewrap.');
    await installPackages(searchPath).catch((error: unknown) => terminal.say(String(error)));
  }
  const found = await findBrowser({
    browser: 'auto',
    isIsolated: true,
    hidden: places.data,
    searchPath,
  });
  if ('missing' in found)
    throw refuse('this machine cannot run a browser yet', `${found.missing} Then run this again.`);
  const service = serviceOf(places, settings);
  if (isSystem && service.file?.endsWith('.service'))
    await addBrowserUnits(
      service.file,
      places,
      findBrowserPrograms(searchPath).flatMap((path) => path ?? []),
    );
  await restartServer(service, places);
  terminal.say(`The server is ready, and its agent has ${found.program}.`);
}

const refuse = (message: string, hint: string) =>
  new TrustMonitorError('config.invalid', message, { hint });

async function installPackages(searchPath: string): Promise<void> {
  const [browser] = findBrowserPrograms(searchPath);
  const hasApt = findProgram(['apt-get'], searchPath) !== undefined;
  const [tool, chromium] = hasApt
    ? ['apt-get', 'chromium-headless-shell']
    : ['dnf', 'chromium-headless'];
  if (hasApt) await runTool(tool, '-q', 'update');
  await runTool(tool, '-qy', 'install', 'bubblewrap', ...(browser === undefined ? [chromium] : []));
}
