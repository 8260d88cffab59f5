/** Runs checks on a machine that is made of namespaces: see `odd-machine.mjs`. */
import { execFile, spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import type { Attempt } from '../../src/index.ts';
import type { Monitored } from './probing.ts';
import { Servers } from './servers.ts';

const TRIAL =
  'ip link set lo up && mount --bind /dev/null /etc/resolv.conf && ip addr | grep -q ::1';
export const hasNamespaces = spawnSync('unshare', ['-rmn', 'sh', '-c', TRIAL]).status === 0;

export interface Machine {
  readonly resolvConf?: string;
  /** A shell command that runs first. */
  readonly before?: string;
  readonly server?: readonly string[];
  readonly usesUpFiles?: boolean;
  /** A shell command that runs after each check. */
  readonly client?: string;
}

export interface Said {
  readonly isOk: boolean;
  readonly output: string;
}

export async function runOn(machine: Machine, ...monitors: Monitored[]) {
  const { resolvConf = 'nameserver ::1\n', before = 'true', ...rest } = machine;
  const files = new Servers();
  const setUp = `ip link set lo up && mount --bind '${files.write('resolv.conf', resolvConf)}' /etc/resolv.conf`;
  const script = join(import.meta.dirname, 'odd-machine.mjs');
  const command = [process.execPath, script, JSON.stringify({ monitors, ...rest })];
  const shell = ['sh', '-c', `${setUp} && ${before} && exec "$@"`, 'sh'];
  const { stdout } = await promisify(execFile)('unshare', ['-rmn', ...shell, ...command]).finally(
    () => files.close(),
  );
  return stdout
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line) as { attempt: Attempt; said: Said });
}
