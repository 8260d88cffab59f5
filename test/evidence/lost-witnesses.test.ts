/** "If witnesses are lost permanently" in docs/keys.md: a server and its only other agent are both lost. */
// @module-tag scenario
// @module-tag soak
import { copyFile, readFile, rm, writeFile } from 'node:fs/promises';
import { until } from '@trustmonitor/testkit/until';
import { expect, onTestFinished, test } from 'vitest';
import { installNetwork, succeed, trustmonitor } from '../support/installed.ts';
import { startTarget } from '../support/target.ts';
import { AskedOutages } from './support/asked-outages.ts';
import { untilWitnessKey } from './support/witness-key.ts';

test(
  'one command brings evidence back, under the same root file',
  { timeout: 900_000 },
  async () => {
    const canary = await startTarget();
    onTestFinished(() => canary.close());
    const network = await installNetwork([]);
    onTestFinished(() => network.remove());
    const { api, at, data } = network;
    const rootFile = at('root.json');
    const withRoot = ['--root-key', at('root.key')];
    const outages = new AskedOutages({ api, rootFile });

    let machine = 'first';
    const server = (...args: string[]) => succeed(['server', ...args, '--root', at(machine)]);
    const command = (...args: string[]) => succeed([...args, '--data', data(machine)]);
    const checkpoint = async () => (await fetch(`${api.url}/log/checkpoint`)).text();

    /** Returns a function that starts the monitor's outage, and gives its incident. */
    async function watch(monitor: string): Promise<() => Promise<string>> {
      const target = await outages.watch(monitor);
      onTestFinished(() => target.close());
      await outages.verdictOf(monitor, 'up');
      return async () => {
        target.fail('all');
        return (await outages.incidentOf(monitor, 'open')).id;
      };
    }

    /** `verified`, or the check that failed. */
    async function verify(evidence: Uint8Array, ...more: string[]): Promise<string> {
      await writeFile(at('evidence.json'), evidence);
      const { code, said } = await trustmonitor([
        'verify',
        at('evidence.json'),
        '--root',
        rootFile,
        ...more,
      ]);
      return code === 0 ? 'verified' : (/FAILED: ([\w.]+)/.exec(said)?.[1] ?? said);
    }

    async function report(monitor: string): Promise<Uint8Array> {
      // A report cannot cover the last seconds.
      const endedAt = new Date(Date.now() - 5_000).toISOString();
      await command(
        'report',
        '--monitor',
        monitor,
        '--from',
        startedAt,
        '--to',
        endedAt,
        '--out',
        at('report.json'),
      );
      return readFile(at('report.json'));
    }

    const startedAt = new Date().toISOString();
    const settingsFile = at('first/etc/trustmonitor/server.env');
    const onLoopback = (await readFile(settingsFile, 'utf8')).replace(
      /^(TM_TLS_ADDR=['"]?).*:/m,
      '$1127.0.0.1:',
    );
    await writeFile(settingsFile, `${onLoopback}TM_RDAP_BOOTSTRAP_URL=off\n`);
    await server('restart');
    await copyFile(data('first', 'backup.key'), at('backup.key'));
    await copyFile(at('first/etc/trustmonitor/offline/root.key'), at('root.key'));
    await copyFile(data('first', 'root.json'), rootFile);
    await command('regions', 'add', 'eu-west', ...withRoot);
    await network.addAgent('first', 'eu-west', 'outside', canary.url);
    await untilWitnessKey(api, 'outside');
    await command('keys', 'vouch', ...withRoot);
    await until('its cosignature', async () => /\/outside /.exec(await checkpoint()));
    const [failEarlier, failBetween, failLater] = await Promise.all([
      watch('earlier'),
      watch('between'),
      watch('later'),
    ]);
    const recovering = await outages.watch('ended');
    onTestFinished(() => recovering.close());
    recovering.fail('all');
    await api.evidence((await outages.incidentOf('ended', 'open')).id);
    const earlier = await failEarlier();
    const saved = await api.evidence(earlier);
    await server('backup', at('backup.age'));
    await server('stop');
    await network.stopAgents();
    await rm(at('first'), { recursive: true });

    machine = 'second';
    await server('restore', at('backup.age'), '--key', at('backup.key'), ...withRoot);
    const refused = await trustmonitor(['log', 'continue', ...withRoot, '--data', data(machine)]);
    expect(refused.said).toMatch(/bring outside online[^]*log unblock outside/);

    await command('agents', 'delete', 'outside');
    const between = await failBetween();
    recovering.fail([]);
    const ended = (await outages.incidentOf('ended', 'resolved')).id;
    expect((await command('log', 'unblock', ...withRoot)).said).toContain(
      'root.json stays the same',
    );

    const later = await api.evidence(await failLater());
    expect(await verify(later, '--require-rule')).toBe('verified');
    for (const incident of [between, ended, earlier])
      expect(await verify(await api.evidence(incident))).toBe('verified');
    expect(await verify(saved)).toBe('verified');
    expect((await command('log', 'audit', '--root', rootFile)).said).toContain(
      '1 declaration of missing entries',
    );
    const { said: findings } = await trustmonitor(['doctor', '--data', data(machine)]);
    expect(findings).not.toContain('refused log');
    // Only the two steps of set-up that this server has never taken fail.
    expect(findings.match(/(?<=^fail +)\w+(?: \w+)*/gm)).toEqual(['last resort', 'recovery file']);
    expect(await verify(await report('earlier'))).toBe('verified');
    expect(await verify(await report('between'))).toBe('verified');
  },
);
