/**
 * A "machine": systemd as PID 1 of its own namespaces, on an overlay of the image. It shares no folder and no
 * network link with the host, and cannot reboot it, set its clock, load modules or make devices.
 */
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, readlinkSync } from 'node:fs';
import { mkdir, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { promisify } from 'node:util';
import { until } from '@trustmonitor/testkit/until';

const run = promisify(execFile);
const NAMESPACES = ['--pid', '--mount', '--net', '--uts', '--ipc', '--cgroup'];
const CAPABILITIES =
  '-all,+chown,+dac_override,+fowner,+fsetid,+kill,+setgid,+setuid,+setpcap,+setfcap,+net_bind_service,+net_admin,+net_raw,+sys_chroot,+sys_ptrace,+sys_admin';
const ENVIRONMENT = { PATH: '/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin', HOME: '/root' };

export interface Machine {
  /** The host's process id of its systemd. */
  readonly pid: number;
  /** Runs a script as root. Resolves with its output, or rejects with it on failure. */
  sh(script: string): Promise<string>;
  put(file: string, content: string | Buffer): Promise<void>;
  get(file: string): Promise<Buffer>;
  /** As a power cut: systemd is never asked to shut down. */
  destroy(): Promise<void>;
}

export async function bootMachine(image: string, name: string): Promise<Machine> {
  const { pid, destroy, isUp } = await boot(image, name);
  const inside = async (args: readonly string[], input?: string | Buffer): Promise<Buffer> => {
    // The process id may have been reused.
    if (!isUp()) throw new Error(`${name} is down`);
    const enter = ['--target', `${pid}`, ...NAMESPACES, 'setpriv', '--bounding-set', CAPABILITIES];
    const running = run('nsenter', [...enter, ...args], {
      env: ENVIRONMENT,
      encoding: 'buffer',
      maxBuffer: 2 ** 30,
    });
    running.child.stdin?.on('error', () => undefined).end(input);
    try {
      return (await running).stdout;
    } catch (error) {
      const { stdout, stderr } = error as { stdout: Buffer; stderr: Buffer };
      throw new Error(`on ${name}: ${String(stdout)}${String(stderr)}`, { cause: error });
    }
  };
  const machine: Machine = {
    pid,
    // Passed on standard input, so the script appears on no command line.
    sh: async (script) =>
      String(await inside(['sh', '-es'], `{ cd; ${script}\n} 2>&1 < /dev/null`)).trim(),
    put: async (file, content) => {
      await inside(['sh', '-c', 'mkdir -p "${0%/*}" && cat > "$0"', file], content);
    },
    get: (file) => inside(['cat', file]),
    destroy,
  };
  await until(
    `${name} to boot`,
    () => machine.sh('systemctl is-active machine.target'),
    60_000,
  ).catch(async (error: unknown) => {
    await destroy();
    throw error;
  });
  return machine;
}

/** Resolves once systemd runs: before that, the namespaces still show the host's files. */
async function boot(image: string, name: string) {
  const hierarchy = /^\S+ (\S+) cgroup2 /m.exec(readFileSync('/proc/mounts', 'utf8'))?.[1];
  const own = /^0::(.*)$/m.exec(readFileSync('/proc/self/cgroup', 'utf8'))?.[1];
  if (hierarchy === undefined || own === undefined) throw new Error('machines need cgroup v2');
  const folder = await mkdtemp(join(tmpdir(), 'tm-machine-'));
  const group = join(hierarchy, own, basename(folder));
  await mkdir(group);
  const hosts = ['pid', 'mnt', 'net', 'uts', 'ipc', 'cgroup'].map((kind) =>
    readlinkSync(`/proc/self/ns/${kind}`),
  );
  const child = spawn(
    'sh',
    [
      ...['-c', 'echo $$ > "$0/cgroup.procs" && exec "$@"', group],
      ...['setpriv', '--pdeathsig', 'KILL', 'unshare', ...NAMESPACES, '--kill-child'],
      ...['sh', join(import.meta.dirname, 'boot.sh'), image, folder, name, CAPABILITIES, ...hosts],
    ],
    { env: ENVIRONMENT, stdio: ['ignore', 'ignore', 'inherit'], detached: true },
  );
  const ended = once(child, 'exit');
  const destroy = async (): Promise<void> => {
    child.kill('SIGKILL');
    await ended;
    await until(`the processes of ${name} to end`, () =>
      run('find', [group, '-type', 'd', '-delete']),
    );
    await rm(folder, { recursive: true });
  };
  const pid = await until(
    `systemd on ${name}`,
    async () =>
      Number((await run('pgrep', ['--parent', `${child.pid}`, '--exact', 'systemd'])).stdout),
    30_000,
  ).catch(async (error: unknown) => {
    await destroy();
    throw error;
  });
  return { pid, destroy, isUp: () => child.exitCode === null && child.signalCode === null };
}

/** Runs a program of the host in the machine's network namespace, and in no other of them. */
export async function inNetworkOf({ pid }: Machine, ...command: readonly string[]): Promise<void> {
  await run('nsenter', ['--target', `${pid}`, '--net', ...command]);
}
