/** Runs servers from Debian packages on loopback, each in a temporary folder. */
import { spawn, spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

const FOLDERS = ['/usr/bin', '/usr/sbin', '/usr/lib/nagios/plugins', '/usr/local/bin'];

/** The path of a program; null if it is not installed. */
export function programOf(name: string): string | null {
  const path = FOLDERS.map((folder) => join(folder, name)).find((one) => existsSync(one));
  return path ?? null;
}

export interface Service {
  close(): Promise<void>;
}

/** `commandIn`: the command line, given a new folder; it stays in the foreground. */
export async function startService(
  commandIn: (folder: string) => Promise<readonly string[]>,
): Promise<Service> {
  const folder = await mkdtemp(join(tmpdir(), 'tm-service-'));
  const [file = '', ...args] = await commandIn(folder);
  const env = { PATH: process.env['PATH'], MIBS: '', SNMP_PERSISTENT_DIR: folder };
  const child = spawn(file, args, { cwd: folder, env, stdio: 'ignore' });
  const ended = new Promise<void>((resolve) => {
    child.once('exit', () => resolve());
    child.once('error', () => resolve());
  });
  return {
    async close() {
      child.kill('SIGKILL');
      await ended;
      await rm(folder, { recursive: true, force: true });
    },
  };
}

/** Runs a command to its end; throws when it fails. */
export function runOnce(command: readonly string[], input: string): void {
  const [file = '', ...args] = command;
  const { status, stderr } = spawnSync(file, args, { input, encoding: 'utf8', timeout: 120_000 });
  if (status !== 0) throw new Error(`${file}: ${stderr}`);
}
