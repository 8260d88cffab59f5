/** The watchdog in real processes, under each of its three watchers. */
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Readable } from 'node:stream';
import { because } from '@trustmonitor/testkit';
import { expect, onTestFinished, test } from 'vitest';
import { WATCHDOG_PIPE, watchSigns } from '../src/index.ts';

const MODULE = new URL('../src/index.ts', import.meta.url).href;

function run(options: string, then: string, env: NodeJS.ProcessEnv = {}) {
  const source = `import { startWatchdog } from '${MODULE}';
    startWatchdog({ env: process.env, ${options} }); setInterval(() => {}, 1000); ${then}`;
  const child = spawn(process.execPath, ['--input-type=module', '-e', source], {
    env: { PATH: process.env['PATH'], ...env },
    stdio: ['ignore', 'ignore', 'pipe', 'pipe'],
  });
  onTestFinished(() => void child.kill('SIGKILL'));
  return child;
}

test.each([
  ['spins', 'limitMs: 200', 'for (;;);'],
  ['runs but does no work', 'limitMs: 200, isWorking: () => false', ''],
])(
  'a process without a supervisor that %s is killed, and says why',
  async (_how, options, then) => {
    const child = run(options, then);
    const said = once(child.stdio[2] as Readable, 'data');
    expect(await once(child, 'exit')).toEqual([null, 'SIGKILL']);
    expect(String(await said)).toContain('its watchdog kills it');
  },
);

test('a process that works outlives the limit', async () => {
  const child = run('limitMs: 1000', 'setTimeout(() => process.exit(7), 2000)');
  expect(await once(child, 'exit')).toEqual([7, null]);
});

test('a parent notices a child that was stopped', async () => {
  const child = run('limitMs: 200', '', { [WATCHDOG_PIPE]: '3' });
  const signs = child.stdio[3] as Readable;
  const hung = new Promise((resolve) => watchSigns(signs, 200, () => resolve('hung')));
  await once(signs, 'data');
  child.kill('SIGSTOP');
  expect(await hung).toBe('hung');
});

/** Node cannot bind a Unix datagram socket. Prints the first message. */
const LISTEN = `import socket, sys
s = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM); s.bind(sys.argv[1]); s.settimeout(60)
print(s.recv(4096).decode())`;

test.skipIf(because('systemd is not installed', !existsSync('/usr/bin/systemd-notify')))(
  'under systemd it arms the watchdog',
  { tags: 'scenario' },
  () => {
    const folder = mkdtempSync(join(tmpdir(), 'tm-notify-'));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    const NOTIFY_SOCKET = join(folder, 'notify');
    run('limitMs: 2000', '', { NOTIFY_SOCKET });
    const message = execFileSync('python3', ['-c', LISTEN, NOTIFY_SOCKET], { encoding: 'utf8' });
    expect(message.trim().split('\n')).toEqual(['WATCHDOG_USEC=2000000', 'WATCHDOG=1']);
  },
);
