/** The plan and files of `server install`; nothing is started. */
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdir, readdir, readFile } from 'node:fs/promises';
import { createServer } from 'node:net';
import { once } from 'node:events';
import { freePort } from '@trustmonitor/testkit/targets';
import { expect, onTestFinished, test } from 'vitest';
import { removeCommand, writeCommand } from '../../../src/commands/server/install/command-file.ts';
import { databaseUrlOf } from '../../../../supervisor/src/server/database-url.ts';
import { placesOf } from '../../../../cli-base/src/data-folder/installed-server.ts';
import { planOf } from '../../../../supervisor/src/server/plan.ts';
import { launchdService } from '../../../../supervisor/src/server/service/launchd.ts';
import { programOf, writeWithFolder } from '../../../../supervisor/src/server/service/service.ts';
import { settingsFile } from '../../../../supervisor/src/server/settings-file.ts';
import { readSettings } from '../../../../cli-base/src/settings.ts';
import { scratchFolder, tm } from '../../support/harness.ts';

const plan = (url: string, env = {}) =>
  planOf({ url, natsPort: 4222, postgresPort: 7432, acmePort: 80 }, readSettings(env, '0', 'tm'));

test.each([
  ['monitor.example.com', true],
  ['monitor.example', false],
  ['monitor.internal', false],
  ['monitor.home.arpa', false],
  ['app', false],
  ['192.0.2.1', false],
  ['[::1]', false],
])('ACME for %s: %s', async (host, isPublic) => {
  expect((await plan(`https://${host}`)).acme !== null).toBe(isPublic);
});

test.each([
  ['--url http://localhost', 'not an https address'],
  ['--url https://localhost/monitor', 'write https://localhost'],
  ['--region eu=a eu=b', 'eu is named twice'],
  ['--network Acme', 'not a valid name'],
  ['--nats-port x', 'Write a port'],
  ['--ca missing.pem', 'no certificate'],
  ['--url https://localhost/a?b --behind-proxy', 'a plain path'],
  ['--behind-proxy --acme https://localhost/', 'the proxy has the certificate'],
  ['--no-wait', 'or --behind-proxy'],
  ['--region eu=a', 'is in use'],
])('%s is refused before anything is written', async (options, reason) => {
  const [root, port] = [await scratchFolder(), await freePort()];
  const taken = createServer().listen(port);
  await once(taken, 'listening');
  onTestFinished(() => void taken.close());
  const { stderr } = await tm([
    'server',
    'install',
    '--root',
    root,
    '--url',
    `https://127.0.0.1:${port}`,
    ...options.split(' '),
  ]);
  expect(stderr).toContain(reason);
  expect(await readdir(root)).toEqual([]);
});

test('the command of a package is neither hidden, replaced nor removed', async () => {
  const root = await scratchFolder();
  const places = { ...placesOf(root), scope: 'system' } as const;
  await writeCommand(places, 'trustmonitor');
  expect(await readdir(root)).toEqual([]);
  await writeWithFolder(places.command, 'of npm');
  await writeCommand(places, 'npx trustmonitor');
  await removeCommand(places);
  expect(await readFile(places.command, 'utf8')).toBe('of npm');
});

test(
  'the job for launchd is a property list that runs the server with its settings',
  { tags: 'scenario' },
  async ({ skip }) => {
    if (spawnSync('python3', ['-c', 'import plistlib']).status !== 0)
      skip('python3 is not installed');
    const folder = `${await scratchFolder()}/R & D`;
    const places = placesOf(folder);
    const DATABASE_URL = 'postgresql://tm:a$b"c`d\'e\\@db.example/tm?sslmode=require&x=1';
    await mkdir(places.data, { recursive: true });
    await writeWithFolder(
      places.settings,
      settingsFile(places, await plan('https://localhost', { DATABASE_URL })),
    );
    await writeWithFolder(programOf(places)[0] ?? '', '#!/bin/sh\nprintf %s "$2 $3 $4 $5"', 0o755);
    const calls: string[][] = [];
    const run = (...args: string[]) => Promise.resolve(`${calls.push(args)}`);
    const service = launchdService(places, { domain: 'gui/501', folder, caller: undefined, run });
    await service.install();
    await service.start();

    expect(calls).toEqual([['launchctl', 'bootstrap', 'gui/501', service.file]]);
    const launch =
      'import os, plistlib, sys; a = plistlib.load(open(sys.argv[1], "rb"))["ProgramArguments"]; os.execv(a[0], a)';
    expect(execFileSync('python3', ['-c', launch, service.file ?? '']).toString()).toBe(
      `server run --settings ${places.settings}`,
    );
    expect(await databaseUrlOf(places)).toBe(DATABASE_URL);
  },
);
