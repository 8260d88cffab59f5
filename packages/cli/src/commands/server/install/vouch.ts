/** Has the root vouch for the agents that `server install` invites, even if nobody waits for them. */
import { existsSync } from 'node:fs';
import type { Context } from '@trustmonitor/cli-base/context';
import type { Places } from '@trustmonitor/cli-base/data-folder/installed-server';
import { programOf } from '@trustmonitor/supervisor/server/service/service';
import { startDetached } from '../../../platform/detached.ts';

/** The service's user cannot read the root key, so this is a process of the installer's user. It ends within an hour. */
export async function vouchInBackground(
  regions: readonly string[],
  places: Places,
  { terminal, settings }: Context,
  passphrase?: string,
): Promise<void> {
  if (regions.length === 0) return;
  const isStarted =
    existsSync(places.rootKey) && (await start(regions, places, settings.environment, passphrase));
  terminal.say(
    isStarted
      ? '\nOnce they have joined, the root vouches for them. For later agents, run: trustmonitor keys vouch'
      : '\nOnce they have joined, have the root vouch for them: trustmonitor keys vouch --root-key FILE',
  );
}

/** Resolves once the process holds the key, or has failed. */
function start(
  regions: readonly string[],
  places: Places,
  { PATH, HOME }: NodeJS.ProcessEnv,
  passphrase = '',
): Promise<boolean> {
  const keys = ['--data', places.data, '--root-key', places.rootKey, '--passphrase-file', '-'];
  return startDetached({
    command: [...programOf(places), 'keys', 'vouch', ...keys, '--wait-for', ...regions],
    env: { PATH, HOME },
    cwd: '/',
    input: passphrase,
    logFile: places.vouchLog,
  });
}
