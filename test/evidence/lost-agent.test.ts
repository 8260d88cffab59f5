/** A server with one other agent loses it: with its copy of the root key, without it, and with a key ring that has no tiebreaker. */
// @module-tag scenario
// @module-tag soak
import { execFile } from 'node:child_process';
import { copyFile, readFile, rm, writeFile } from 'node:fs/promises';
import { promisify } from 'node:util';
import { ASK_FIRST, type WitnessesResource } from '@trustmonitor/protocol';
import { until } from '@trustmonitor/testkit/until';
import { expect, onTestFinished, test } from 'vitest';
import { releasedProgram } from '../released/program.ts';
import { installNetwork, succeed, trustmonitor } from '../support/installed.ts';
import { CLI } from '../support/program.ts';
import { startTarget } from '../support/target.ts';
import { AskedOutages } from './support/asked-outages.ts';
import { untilWitnessKey } from './support/witness-key.ts';

const VERIFIERS = [CLI, releasedProgram()?.cli ?? []].flat();

async function install() {
  const canary = await startTarget();
  onTestFinished(() => canary.close());
  const network = await installNetwork([], { TM_RDAP_BOOTSTRAP_URL: 'off' });
  onTestFinished(() => network.remove());
  const { api, at, data } = network;
  await copyFile(data('first', 'root.json'), at('root.json'));
  await copyFile(at('first/etc/trustmonitor/offline/root.key'), at('root.key'));
  const outages = new AskedOutages({ api, rootFile: at('root.json') });
  const withRoot = ['--root-key', at('root.key')];
  const attempt = (...args: string[]) => trustmonitor([...args, '--data', data('first')]);
  const command = async (...args: string[]) =>
    (await succeed([...args, '--data', data('first')])).said;
  const witnesses = async () =>
    (await api.call<WitnessesResource>('GET', '/v1/log/witnesses')).body;
  const signOffline = async (...args: string[]) => {
    await command(...args, '--request', at('request.json'));
    await rm(at('answer.json'), { force: true });
    await command('keys', 'sign', at('request.json'), ...withRoot, '--output', at('answer.json'));
    await command('keys', 'publish', at('answer.json'));
  };
  return {
    ...network,
    withRoot,
    attempt,
    command,
    witnesses,
    signOffline,
    async join(name: string, vouch: () => Promise<unknown>) {
      await network.addAgent('first', 'eu-west', name, canary.url);
      await untilWitnessKey(api, name);
      await vouch();
      await until('the cosigned key ring', async () => {
        const note = await (await fetch(`${api.url}/log/checkpoint`)).text();
        return note.includes(`/${name} `);
      });
    },
    async reviewRevocation(agent: string) {
      const token = (await readFile(data('first', 'admin.token'), 'utf8')).trim();
      const headers = { authorization: `Bearer ${token}`, prefer: ASK_FIRST };
      return (
        await fetch(`${api.url}/v1/agents/${agent}/revoke`, { method: 'POST', headers })
      ).text();
    },
    async lose(name: string) {
      await network.stopAgents();
      await until('its loss', async () => (await witnesses()).lost.includes(name));
    },
    async outage(monitor: string) {
      const target = await outages.watch(monitor, { regions: ['local'] });
      onTestFinished(() => target.close());
      target.fail('all');
      return (await outages.incidentOf(monitor, 'open')).id;
    },
    /** By this release and the previous one. */
    async expectVerified(incident: string, root = at('root.json')) {
      await writeFile(at('evidence.json'), await api.evidence(incident));
      for (const cli of VERIFIERS) {
        const args = [cli, 'verify', at('evidence.json'), '--root', root, '--format', 'json'];
        const { stdout } = await promisify(execFile)(process.execPath, args);
        expect(JSON.parse(stdout)).toMatchObject({ grade: { level: 2 } });
      }
    },
  };
}

test('the readers’ root file outlives either agent', { timeout: 400_000 }, async () => {
  const server = await install();
  const { command, withRoot, witnesses } = server;
  const vouch = () => command('keys', 'vouch', ...withRoot);
  await command('regions', 'add', 'eu-west', ...withRoot);
  await server.join('eu-1', vouch);
  expect(await witnesses()).toMatchObject({ alive: ['local-1', 'eu-1'], revoked: [] });

  expect(await server.reviewRevocation('eu-1')).toContain('Evidence continues');
  await server.api.call('POST', '/v1/agents/eu-1/revoke');
  await server.stopAgents();
  await server.expectVerified(await server.outage('after-revoking'));
  expect(await witnesses()).toMatchObject({ revoked: ['eu-1'], blockedBy: null });

  await server.join('eu-2', vouch);
  await rm(server.data('first', 'keys/root.key'));
  expect(await server.reviewRevocation('eu-2')).toContain('Evidence waits until you run');
  await server.lose('eu-2');
  const meanwhile = await server.outage('meanwhile');
  expect((await server.attempt('doctor')).said).toMatch(/log unblock eu-2[^]*root file stays/);
  expect((await server.attempt('log', 'unblock', ...withRoot)).said).toContain('waits for eu-2');
  expect((await server.attempt('log', 'unblock', 'local-1', ...withRoot)).said).toContain(
    'local-1 is not a lost witness',
  );
  expect(await command('log', 'unblock', 'eu-2', ...withRoot)).toContain('root.json stays');

  await server.expectVerified(meanwhile);
  await server.expectVerified(await server.outage('afterwards'));
  expect(await readFile(server.data('first', 'root.json'))).toEqual(
    await readFile(server.at('root.json')),
  );
  expect(await command('log', 'audit', '--root', server.at('root.json'))).toContain('PASSED');
  expect(await command('log', 'unblock', ...withRoot)).toContain('not blocked');
});

test('without a tiebreaker, one command pins a new root file', { timeout: 400_000 }, async () => {
  const server = await install();
  const { command, withRoot, signOffline } = server;
  await rm(server.data('first', 'keys/root.key'));
  await signOffline('regions', 'add', 'eu-west');
  await server.join('eu-1', () => signOffline('keys', 'vouch'));
  expect((await server.attempt('doctor')).said).toMatch(/keys vouch.*new root file/);

  expect(await server.reviewRevocation('eu-1')).toContain('then need a new root file');
  await server.lose('eu-1');
  expect((await server.attempt('doctor')).said).toMatch(/log unblock eu-1[^]*writes a new root/);
  expect(await command('log', 'unblock', 'eu-1', ...withRoot)).toContain('Give your readers');
  await server.expectVerified(await server.outage('pinned'), server.data('first', 'root.json'));
});
