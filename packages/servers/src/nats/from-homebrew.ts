import { join } from 'node:path';
import { lastLines, onPath, runCommand } from '../run-command.ts';
import { cached } from './cache.ts';
import type { NatsSource } from './source.ts';

const FORMULA = ['--force-bottle', 'nats-server'];

/** Unpacks Homebrew's bottle, verified by brew, into the cache. */
export const fromHomebrew: NatsSource = {
  name: 'Homebrew',
  async get({ env, cacheDir, log }) {
    const brew = await onPath('brew', env);
    if (brew === undefined) return { found: false, reason: 'no brew here' };
    return cached(cacheDir, 'homebrew', async (folder) => {
      const quiet = { HOMEBREW_NO_AUTO_UPDATE: '1', HOMEBREW_NO_ENV_HINTS: '1' };
      const options = { env: { ...env, ...quiet, HOMEBREW_CACHE: folder }, timeoutMs: 600_000 };
      log(`fetching the nats-server bottle with Homebrew, unpacking it into ${cacheDir}`);
      const fetched = await runCommand(brew, ['fetch', ...FORMULA], options);
      if (!fetched.ok) return { reason: `brew fetch failed: ${lastLines(fetched.stderr)}` };

      const bottle = (await runCommand(brew, ['--cache', ...FORMULA], options)).stdout.trim();
      // A bottle holds nats-server/VERSION/bin/nats-server.
      const unpack = ['-xzf', bottle, '-C', folder, '--strip-components=2'];
      const unpacked = await runCommand('tar', unpack);
      return unpacked.ok
        ? join(folder, 'bin/nats-server')
        : { reason: `tar failed: ${lastLines(unpacked.stderr)}` };
    });
  },
};
