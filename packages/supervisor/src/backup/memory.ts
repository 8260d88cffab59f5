/** Makes the backup the one that ends when memory runs out. The kernel would choose the largest process: the coordinator. */
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { TrustMonitorError } from '@trustmonitor/protocol';

/** More than a backup grows between two looks. */
const RESERVE_BYTES = 48_000_000;

export async function yieldMemory(): Promise<void> {
  // Only Linux has this file.
  await writeFile('/proc/self/oom_score_adj', '1000').catch(() => undefined);
}

/**
 * Kubernetes sets `memory.oom.group`, with which the kernel kills all processes of a container together. There the
 * backup must stop before the limit. Throws `backup.failed`.
 */
export async function requireMemory(cgroup = '/sys/fs/cgroup'): Promise<void> {
  const read = (name: string) => readFile(join(cgroup, `memory.${name}`), 'utf8').catch(() => '');
  if (Number(await read('oom.group')) !== 1) return;
  const [max, current, stat] = await Promise.all([read('max'), read('current'), read('stat')]);
  const cacheBytes = stat
    .matchAll(/^(?:in)?active_file (\d+)$/gm)
    .reduce((sum, [, bytes]) => sum + Number(bytes), 0);
  // Without a limit, `max` is a word.
  const freeBytes = Number.parseInt(max, 10) - Number(current) + cacheBytes;
  if (!(freeBytes < RESERVE_BYTES)) return;
  throw new TrustMonitorError('backup.failed', 'the container has too little memory for a backup', {
    hint: 'raise its memory limit by 256 MB',
  });
}
