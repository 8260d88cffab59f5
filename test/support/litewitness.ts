/** Runs litewitness (filippo.io/torchwood), a third-party witness, with a private ssh-agent. */
import { freePort } from '@trustmonitor/testkit/targets';
import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { until } from '@trustmonitor/testkit/until';
import { onTestFinished } from 'vitest';

export const hasLitewitness = (): boolean =>
  ['litewitness', 'witnessctl', 'ssh-agent'].every(
    (program) => spawnSync(program, ['-h']).error === undefined,
  );

/** Watches the log with this key until the test ends. */
export async function startLitewitness(
  cwd: string,
  logVkey: string,
): Promise<{ url: string; vkey: string }> {
  const socket = join(cwd, 'witness.sock');
  const options = { cwd, env: { PATH: process.env['PATH'], SSH_AUTH_SOCK: socket } };
  const run = (program: string, ...args: string[]) =>
    execFileSync(program, args, { ...options, encoding: 'utf8', stdio: 'pipe' });
  let output = '';
  const start = (program: string, ...args: string[]): void => {
    const child = spawn(program, args, options);
    child.stderr.setEncoding('utf8').on('data', (text: string) => (output += text));
    onTestFinished(() => void child.kill());
  };

  run('ssh-keygen', '-t', 'ed25519', '-N', '', '-f', 'witness-key');
  start('ssh-agent', '-D', '-a', socket);
  await until('ssh-agent', () => existsSync(socket) || null);
  run('ssh-add', 'witness-key');
  const [, fingerprint = ''] = run('ssh-keygen', '-l', '-f', 'witness-key').split(' ');
  const [origin = ''] = logVkey.split('+');
  run('witnessctl', 'add-log', '-origin', origin);
  run('witnessctl', 'add-key', '-origin', origin, '-key', logVkey);
  const address = `127.0.0.1:${await freePort()}`;
  start(
    'litewitness',
    '-name',
    'witness.example/lite',
    '-ssh-agent',
    socket,
    '-key',
    fingerprint,
    '-listen',
    address,
  );
  const vkey = await until('its key', () => /vkey="?([^\s"]+)[\s"]/.exec(output)?.[1]);
  return { url: `http://${address}`, vkey };
}
