/** Has the root vouch for the agents that `server install` invites, even if nobody waits for them. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { open } from 'node:fs/promises';
import type { Context } from '../../../platform/context.ts';
import type { Places } from '../../../platform/data-folder/installed-server.ts';
import { programOf } from '../../../supervisor/server/service/service.ts';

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
async function start(
  regions: readonly string[],
  places: Places,
  { PATH, HOME }: NodeJS.ProcessEnv,
  passphrase = '',
): Promise<boolean> {
  const [node = '', ...script] = programOf(places);
  const keys = ['--data', places.data, '--root-key', places.rootKey, '--passphrase-file', '-'];
  const log = await open(places.vouchLog, 'w', 0o600);
  const child = spawn(node, [...script, 'keys', 'vouch', ...keys, '--wait-for', ...regions], {
    env: { PATH, HOME },
    cwd: '/',
    detached: true,
    stdio: ['pipe', 'pipe', log.fd],
  });
  child.stdin?.on('error', () => undefined).end(`${passphrase}\n`);
  const { stdout } = child;
  const said = stdout === null ? [] : [once(stdout, 'data').then(() => true)];
  const ended = once(child, 'exit').then(() => false);
  const isHolding = await Promise.race([...said, ended]).catch(() => false);
  await log.close();
  stdout?.destroy();
  child.unref();
  return isHolding;
}
