import { cp, mkdtemp, readdir, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import type { Released } from './program.ts';

const MIGRATIONS = 'packages/coordinator/migrations';

/** A copy that accepts the newer schema, as `upgrade` leaves it after a rollback. */
export async function installOlder({ program: from, coordinator }: Released) {
  const folder = await mkdtemp(join(tmpdir(), 'tm-older-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  await cp(join(from, 'packages'), join(folder, 'packages'), { recursive: true });
  const names = await readdir(join(import.meta.dirname, '../..', MIGRATIONS));
  await writeFile(join(folder, MIGRATIONS, 'tolerated.txt'), names.join('\n'));
  return coordinator.replace(from, folder);
}
