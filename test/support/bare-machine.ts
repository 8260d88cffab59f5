/** A root file system with a shell, curl and a few tools, in its own namespaces. It reaches only what is forwarded. */
import { execFile, execFileSync } from 'node:child_process';
import { cpSync, mkdirSync, readFileSync, realpathSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { until } from '@trustmonitor/testkit/until';
import { Namespaces } from './namespaces.ts';

/** All but curl are essential in Debian. */
const TOOLS =
  `sh curl cat chmod cp cut df dirname basename env getconf grep gzip head id ln ls mkdir mktemp mv nohup
  readlink rm sed setsid sha256sum sleep sort tail tar tr uname xargs`.split(/\s+/);

/** Runs in the new mount and process namespaces, with the root file system as `$0`. */
const BOOT = `mount -t proc proc "$0/proc" &&
  for name in null urandom; do : > "$0/dev/$name" && mount --bind "/dev/$name" "$0/dev/$name" || exit; done &&
  exec chroot "$0" sh -c ': > /booted; while :; do sleep 3600; done'`;

const locate = (program: string): string =>
  execFileSync('which', [program], { encoding: 'utf8' }).trim();

export class BareMachine extends Namespaces<'bare'> {
  readonly root = join(this.folder, 'root');
  #pid = 0;

  /** It reaches these ports of the host's loopback, under the same numbers. */
  async boot(ports: readonly number[]): Promise<void> {
    for (const name of ['bin', 'dev', 'etc', 'proc', 'root', 'tmp'])
      mkdirSync(join(this.root, name), { recursive: true });
    writeFileSync(join(this.root, 'etc/passwd'), 'root:x:0:0::/root:/bin/sh\n');
    for (const tool of TOOLS) this.install(tool);
    this.add('bare');
    for (const port of ports) this.forward('bare', port, null, `127.0.0.1:${port}`);
    const own = ['--mount', '--pid', '--uts', '--kill-child'];
    const holder = this.start('bare', 'unshare', ...own, 'sh', '-c', BOOT, this.root);
    // `unshare` ignores the signal with which daemons are stopped.
    this.#end = () => holder.kill('SIGKILL');
    process.once('exit', this.#end);
    await until('the machine to boot', () => readFileSync(join(this.root, 'booted')));
    this.#pid = Number(readFileSync(`/proc/${holder.pid}/task/${holder.pid}/children`, 'utf8'));
  }

  #end = (): unknown => undefined;

  override async close(): Promise<void> {
    this.#end();
    await super.close();
  }

  /** Copies a program of the host, with its libraries. */
  install(program: string): void {
    cpSync(realpathSync(locate(program)), join(this.root, 'bin', program));
    this.installLibrariesOf(program);
  }

  installLibrariesOf(program: string): void {
    // ldd fails for a static program.
    const listed = execFileSync('sh', ['-c', 'ldd "$0" 2>&1 || true', locate(basename(program))]);
    for (const [path] of listed.toString().matchAll(/\/\S+(?= \(0x)/g))
      cpSync(realpathSync(path), join(this.root, path), { force: false });
  }

  /** Gives the exit code, and then what was said. */
  sh(line: string, env: Readonly<Record<string, string>> = {}): Promise<string> {
    const enter = [
      '--target',
      `${this.#pid}`,
      '--mount',
      '--pid',
      '--uts',
      '--net',
      '--root',
      '--wd',
    ];
    const options = { env: { PATH: '/usr/local/bin:/usr/bin:/bin', HOME: '/root', ...env } };
    return new Promise((done) => {
      execFile('nsenter', [...enter, 'sh', '-c', `cd && ${line}`], options, (error, out, err) =>
        done(`${error?.code ?? 0} ${err}${out}`),
      );
    });
  }
}
