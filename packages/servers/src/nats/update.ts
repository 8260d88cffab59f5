import { readFile, mkdtemp, rename, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { isSupportedNats, isVersionAtLeast } from '@trustmonitor/protocol';
import { firstOf } from './find.ts';
import { fromCurrentDebian } from './from-debian.ts';
import { fromHomebrew } from './from-homebrew.ts';
import { fromRelease } from './from-release.ts';
import type { SearchContext } from './source.ts';
import { natsServerVersion } from './version.ts';

/**
 * Replaces a fallback in the cache that lacks security fixes: with the pinned release if that can be fetched by now,
 * else with the distribution's current package. Throws `nats.not_found` if no source answers.
 */
export async function updateNatsServer(
  program: string,
  context: SearchContext,
  sources = [fromRelease, fromCurrentDebian, fromHomebrew],
): Promise<void> {
  if (dirname(program) !== context.cacheDir) return;
  const running = await natsServerVersion(program);
  if (running === undefined || isSupportedNats(running)) return;
  const cacheDir = await mkdtemp(join(context.cacheDir, 'fetching-'));
  try {
    const { path, version } = await firstOf(sources, { ...context, cacheDir });
    // Debian's fixes keep the version.
    const isSame = (await readFile(path)).equals(await readFile(program));
    if (!isSame && isVersionAtLeast(version, running)) await rename(path, program);
  } finally {
    await rm(cacheDir, { recursive: true, force: true });
  }
}
