import { copyFile, chmod, mkdtemp, rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { ensureWritableFolder } from '../folders.ts';
import { inspectBinary } from './version.ts';
import type { SourceResult } from './source.ts';

/** Fetches a binary into an empty folder. Returns its path, or the reason for failure. */
export type Fetch = (folder: string) => Promise<string | { readonly reason: string }>;

/**
 * Returns the binary cached under `key`, fetching it if needed. Safe across processes: each fetches
 * into a separate folder and then renames atomically.
 */
export async function cached(cacheDir: string, key: string, fetch: Fetch): Promise<SourceResult> {
  const path = join(cacheDir, `nats-server-${key}`);
  const present = await inspectBinary(path);
  if (present.found) return present;

  await ensureWritableFolder(cacheDir, 0o755);
  const folder = await mkdtemp(join(cacheDir, 'fetching-'));
  try {
    const binary = await fetch(folder);
    if (typeof binary !== 'string') return { found: false, reason: binary.reason };
    const complete = join(folder, 'complete');
    await copyFile(binary, complete);
    await chmod(complete, 0o755);
    const checked = await inspectBinary(complete);
    if (!checked.found) return checked;
    await rename(complete, path);
    return { ...checked, path };
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}
