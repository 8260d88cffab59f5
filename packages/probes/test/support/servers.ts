/** Runs servers of Debian and conda-forge on loopback, each in a temporary folder. */
import { spawn, spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, isAbsolute, join } from 'node:path';

const FOLDERS = ['/usr/lib/rabbitmq/bin', '/usr/sbin', '/usr/lib/nagios/plugins'];

/** Where scripts/judges/main.mjs puts what it does not install. */
export const inCache = (path: string): string =>
  join(import.meta.dirname, '../../../../.cache', path);

/** The path of a program; null if it is not installed. */
export function programOf(name: string): string | null {
  if (isAbsolute(name)) return existsSync(name) ? name : null;
  const folders = [...FOLDERS, ...(process.env['PATH'] ?? '').split(delimiter)];
  return folders.map((folder) => join(folder, name)).find((one) => existsSync(one)) ?? null;
}

export interface Service {
  /** Stops the process while `work` runs. The kernel still accepts its connections. */
  frozen<T>(work: () => Promise<T>): Promise<T>;
  close(): Promise<void>;
}

export async function whileFrozen<T>(pid: number, work: () => Promise<T>): Promise<T> {
  process.kill(pid, 'SIGSTOP');
  try {
    return await work();
  } finally {
    process.kill(pid, 'SIGCONT');
  }
}

/** A folder and the servers that run in it. */
export class Servers {
  readonly folder = mkdtempSync(join(tmpdir(), 'tm-service-'));
  readonly #started: Service[] = [];

  /** Returns the file's path. */
  write(name: string, text: string): string {
    writeFileSync(join(this.folder, name), text, { mode: 0o600 });
    return join(this.folder, name);
  }

  read(name: string): string {
    return readFileSync(join(this.folder, name), 'utf8');
  }

  /** The command must stay in the foreground. */
  start([name = '', ...args]: readonly string[], settings: Record<string, string> = {}): Service {
    const env = { PATH: process.env['PATH'], HOME: this.folder, ...settings };
    const file = name.includes('/') ? name : (programOf(name) ?? name);
    // In a group of its own, because a script may start the server.
    const child = spawn(file, args, { cwd: this.folder, env, stdio: 'ignore', detached: true });
    const group = -(child.pid ?? Number.NaN);
    const ended = new Promise((resolve) => child.once('exit', resolve).once('error', resolve));
    const kill = (): void => {
      if (child.exitCode === null && child.signalCode === null) process.kill(group, 'SIGKILL');
    };
    process.once('exit', kill);
    const service: Service = {
      frozen: (work) => whileFrozen(group, work),
      async close() {
        process.off('exit', kill);
        kill();
        await ended;
      },
    };
    this.#started.push(service);
    return service;
  }

  /** Runs a command to its end; throws when it fails. */
  run([name = '', ...args]: readonly string[], input = ''): void {
    const options = { input, cwd: this.folder, encoding: 'utf8', timeout: 120_000 } as const;
    const { status, stderr } = spawnSync(programOf(name) ?? name, args, options);
    if (status !== 0) throw new Error(`${name}: ${stderr}`);
  }

  async close(): Promise<void> {
    await Promise.all(this.#started.map((service) => service.close()));
    rmSync(this.folder, { recursive: true, force: true, maxRetries: 3 });
  }
}
