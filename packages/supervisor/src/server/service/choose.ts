/** Selects this machine's service manager. */
import { existsSync } from 'node:fs';
import { homedir, userInfo } from 'node:os';
import { join } from 'node:path';
import type { Settings } from '@trustmonitor/cli-base/settings';
import type { Places } from '@trustmonitor/cli-base/data-folder/installed-server';
import { backgroundService } from './background.ts';
import { launchdService } from './launchd.ts';
import { runTool, type Service } from './service.ts';
import { systemdService, unitFileOf } from './systemd.ts';

export function serviceOf(places: Places, { environment }: Settings): Service {
  if (places.scope === 'folder') return backgroundService(places, environment);
  const isSystem = places.scope === 'system';
  if (process.platform === 'darwin') {
    return launchdService(places, {
      domain: isSystem ? 'system' : `gui/${userInfo().uid}`,
      folder: isSystem ? '/Library/LaunchDaemons' : join(homedir(), 'Library/LaunchAgents'),
      caller: environment['SUDO_USER'],
      run: runTool,
    });
  }
  const runtime = environment['XDG_RUNTIME_DIR'];
  const hasManager = isSystem
    ? existsSync('/run/systemd/system')
    : runtime !== undefined && existsSync(join(runtime, 'systemd'));
  // Keep an installed server's service type: a user may have systemd in only some sessions.
  const isSystemd = existsSync(places.current) ? existsSync(unitFileOf(places)) : hasManager;
  return isSystemd ? systemdService(places) : backgroundService(places, environment);
}
