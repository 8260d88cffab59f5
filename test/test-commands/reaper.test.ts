/** An interrupted run leaves nothing behind. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { mkdtemp, writeFile } from 'node:fs/promises';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';

test('a detached server ends when the test that installed it is gone', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'tm-reaped-'));
  const script = join(folder, 'server.cjs');
  await writeFile(
    script,
    `require('net').createServer().listen(0, '127.0.0.1', function () { console.log(String(this.address().port)); });`,
  );
  const server = spawn(process.execPath, [script], { detached: true });
  const [port] = (await once(server.stdout, 'data')) as [Buffer];
  const reaper = spawn(process.execPath, [join(import.meta.dirname, '../support/reap.mjs')], {
    env: { TM_REAP: folder },
  });
  await once(
    connect(Number(String(port)), '127.0.0.1').on('error', () => undefined),
    'connect',
  );

  const ended = Promise.all([once(server, 'exit'), once(reaper, 'exit')]);
  // The system closes this pipe when a process ends, however it ends.
  reaper.stdin.end();
  await ended;
  expect([server.signalCode, existsSync(folder)]).toEqual(['SIGKILL', false]);
});
