/** `server add-browser` on a server in a scratch folder, and the units that it writes under systemd. */
// @module-tag scenario
// @module-tag soak
import { spawn, spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { appendFile, readdir, readFile } from 'node:fs/promises';
import { findBrowserPrograms, findProgram } from '@trustmonitor/probes';
import { because } from '@trustmonitor/testkit';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { placesOf } from '../../packages/cli-base/src/data-folder/installed-server.ts';
import {
  addBrowserUnits,
  removeBrowserUnits,
} from '../../packages/supervisor/src/server/service/browser-units.ts';
import {
  writeWithFolder,
  type Tool,
} from '../../packages/supervisor/src/server/service/service.ts';
import { unitOf } from '../../packages/supervisor/src/server/service/unit.ts';
import { missing, serve } from '../../packages/probes/test/support/browsing.ts';
import { installNetwork, trustmonitor } from '../support/installed.ts';

const PATH = process.env['PATH'] ?? '';
const NAME = 'trustmonitor-server-browser';
const lacksTools =
  process.getuid?.() !== 0 ||
  ['systemd-socket-activate', 'ip'].some((name) => findProgram([name], PATH) === undefined);

describe.skipIf(because(missing, missing !== ''))('add-browser', () => {
  let network: Awaited<ReturnType<typeof installNetwork>>;
  beforeAll(async () => {
    network = await installNetwork([], { TM_RDAP_BOOTSTRAP_URL: 'off' });
  });
  afterAll(() => network.remove());
  const server = (verb: string, env = {}) =>
    trustmonitor(['server', verb, '--root', network.at('first')], env);

  async function expectVote(id: string): Promise<void> {
    const { api } = network;
    const url = await serve({ '/': '<script>document.write("Welcome")</script>' });
    const monitor = { id, type: 'browser', url, interval: '30s' };
    expect((await api.call('POST', '/v1/monitors', monitor)).status).toBe(201);
    await expect.poll(async () => (await api.monitor(id)).verdict).toBe('up');
    await api.call('DELETE', `/v1/monitors/${id}`);
  }

  test('says what is missing, and makes the own agent vote once that is there', async () => {
    expect(await server('add-browser', { PATH: network.at('empty') })).toMatchObject({
      code: 2,
      said: expect.stringMatching(/cannot run a browser yet.*run this again/s),
    });
    expect((await server('add-browser')).said).toContain('The server is ready, and its agent has');
    await expectVote('direct');
  });

  test.skipIf(because('needs root, systemd and iproute2', lacksTools))(
    'its units are valid, and their command serves the own agent',
    async () => {
      const places = placesOf(network.at('first'));
      const unit = (name: string) => network.at('first/units', name);
      const serverUnit = unit('trustmonitor-server.service');
      const calls: string[] = [];
      const record: Tool = (...words) => (calls.push(words.join(' ')), Promise.resolve(''));
      await writeWithFolder(serverUnit, unitOf({ ...places, scope: 'system' }));
      await addBrowserUnits(serverUnit, places, findBrowserPrograms(PATH).map(String), record);
      const [socket, service, dropIn] = [
        unit(`${NAME}.socket`),
        unit(`${NAME}@.service`),
        `${serverUnit}.d/browser.conf`,
      ];
      expect(
        spawnSync('systemd-analyze', ['verify', serverUnit, socket, service], { encoding: 'utf8' }),
      ).toMatchObject({ status: 0, stderr: '' });
      const read = async (file: string, key: string) =>
        new RegExp(`^${key}=(.*)`, 'm').exec(await readFile(file, 'utf8'))?.[1];
      expect(await read(dropIn, 'Environment')).toBe(
        `TM_BROWSER=unix:${await read(socket, 'ListenStream')}`,
      );
      expect([
        await read(dropIn, 'SupplementaryGroups'),
        await read(socket, 'SocketGroup'),
        await read(service, 'User'),
      ]).toEqual([NAME, NAME, NAME]);

      // As the unit has it: a runner for each connection, as another user and without a network.
      const path = network.at('first/browser.sock');
      const runner = `ip link set lo up && exec setpriv --reuid 65534 --regid 65534 --clear-groups --no-new-privs ${await read(service, 'ExecStart')}`;
      const listener = spawn(
        'systemd-socket-activate',
        ['--accept', '--listen', path, 'unshare', '--net', 'sh', '-c', runner],
        { cwd: '/' },
      );
      onTestFinished(() => void listener.kill());
      let log = '';
      listener.stderr.on('data', (chunk: Buffer) => (log += chunk.toString()));
      await expect.poll(() => existsSync(path)).toBe(true);
      await appendFile(places.settings, `\nTM_BROWSER=unix:${path}\n`);
      expect((await server('add-browser')).said).toContain('TM_BROWSER already chooses');
      expect((await server('restart')).code).toBe(0);
      await expectVote('activated').catch((cause: unknown) => {
        throw new Error(log, { cause });
      });
      expect(log).toContain('Spawned');

      await removeBrowserUnits(serverUnit, record);
      expect((await readdir(unit(''), { recursive: true })).join()).not.toContain('browser');
      expect(calls).toEqual([
        expect.stringContaining(`systemd-sysusers --inline u ${NAME} `),
        `systemctl enable --now --quiet ${NAME}.socket`,
        `systemctl disable --now --quiet ${NAME}.socket`,
      ]);
    },
  );
});
