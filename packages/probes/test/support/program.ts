/** Runs a server of another project for the time of a test file. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { connect } from 'node:net';
import { until } from '@trustmonitor/testkit/until';

/** Debian puts servers in /usr/sbin, which is not on every user's path. */
export const debianProgram = (name: string): string | undefined =>
  [`/usr/bin/${name}`, `/usr/sbin/${name}`].find((path) => existsSync(path));

/** Resolves when the port accepts connections, with a function that stops the server. */
export async function serveOn(
  port: number,
  [program = '', ...args]: readonly string[],
  cwd: string,
): Promise<() => Promise<void>> {
  const child = spawn(debianProgram(program) ?? program, args, {
    cwd,
    env: { PATH: '/usr/bin:/usr/sbin', HOME: cwd, LANG: 'C.UTF-8' },
    stdio: ['ignore', 'ignore', 'pipe'],
  });
  let log = '';
  child.stderr.on('data', (chunk: Buffer) => (log += String(chunk)));
  const closed = once(child, 'close');
  const stop = async (): Promise<void> => {
    child.kill();
    await closed;
  };
  const accepts = async (): Promise<void> => {
    const socket = connect(port, '127.0.0.1');
    await once(socket, 'connect').finally(() => socket.destroy());
  };
  try {
    await until(`${program} to listen`, () => accepts().then(() => true));
  } catch (cause) {
    await stop();
    throw new Error(`${program} did not start: ${log}`, { cause });
  }
  return stop;
}
