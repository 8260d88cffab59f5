/** The command and the settings of the image's `standalone` stage, as a process with a folder for its volume. */
import { chmod, copyFile, mkdtemp, readdir, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { JoinTokenResource } from '@trustmonitor/protocol';
import { testNatsBinary } from '@trustmonitor/testkit';
import { freePort } from '@trustmonitor/testkit/targets';
import { until } from '@trustmonitor/testkit/until';
import { expect, onTestFailed, onTestFinished, test } from 'vitest';
import { ApiClient } from '../support/api-client.ts';
import { succeed } from '../support/installed.ts';
import { TestProcess } from '../support/process.ts';
import { CLI } from '../support/program.ts';
import { startTarget } from '../support/target.ts';

async function stageWith(volume: string, port: number) {
  const file = await readFile(new URL('../../deploy/Dockerfile', import.meta.url), 'utf8');
  const stage =
    /^FROM system AS servers$[^]*?^FROM /m.exec(file.replaceAll(/\\\n +/g, ''))?.[0] ?? '';
  const valuesOf = (instruction: string): string[] =>
    stage.match(new RegExp(`(?<=^${instruction} ).*`, 'gm')) ?? [];
  const settings = valuesOf('ENV')
    .join(' ')
    .replaceAll(valuesOf('VOLUME').join(), volume)
    .replaceAll(valuesOf('EXPOSE').join(), `${port}`);
  const pairs = settings.split(' ').map((pair) => pair.split('=') as [string, string]);
  return { env: Object.fromEntries(pairs), args: JSON.parse(valuesOf('CMD').join()) as string[] };
}

test(
  'one container monitors with its own agent, lets another join on its one port, resumes, and is restored',
  { timeout: 900_000 },
  async () => {
    const folder = await mkdtemp(join(tmpdir(), 'tm-standalone-'));
    // PostgreSQL runs as another user when this is root, and has to reach its data.
    await chmod(folder, 0o755);
    const [port, target] = [await freePort(), await startTarget()];
    const { env, args } = await stageWith(folder, port);
    const running: TestProcess[] = [];
    onTestFailed(() => {
      const lines = [JSON.stringify([...target.requests]), ...running.map(({ log }) => log)];
      process.stderr.write(lines.join('\n'));
    });
    onTestFinished(async () => {
      await Promise.all([...running.map((one) => one.end('SIGTERM')), target.close()]);
      await rm(folder, { recursive: true, force: true });
    });
    const start = async (): Promise<TestProcess> => {
      const settings = { ...env, TM_NATS_SERVER: await testNatsBinary() };
      const container = new TestProcess('container', CLI, settings, args);
      running.push(container);
      await until(
        'the lock',
        () => container.log.includes('data folder') || !container.isRunning || null,
      );
      const { said } = await succeed(['console'], env);
      expect(said).toContain(`http://localhost:${port}/#sign-in=`);
      await until(
        'the link',
        () => container.log.includes('#sign-in=') || !container.isRunning || null,
      );
      expect(container.log).toContain(`http://localhost:${port}/#sign-in=`);
      return container;
    };

    const first = await start();
    expect(first.log).toContain('Get a second opinion');
    expect(first.log).toContain('192.168.0.0/16');
    expect(await readFile(join(folder, 'data/nats/nats.conf'), 'utf8')).toContain(
      'host: "127.0.0.1"',
    );
    const token = (await readFile(join(folder, 'data/admin.token'), 'utf8')).trim();
    const api = new ApiClient(`http://127.0.0.1:${port}`, token);
    await api.call('POST', '/v1/monitors', {
      name: 'nas',
      url: target.url,
      interval: '5s',
      timeout: '5s',
    });
    await until('a check', () => target.requests.get('local'));

    expect((await api.call('POST', '/v1/regions', { region: 'eu-west' })).status).toBe(201);
    const invited = await api.call('POST', '/v1/join-tokens', { region: 'eu-west' });
    const data = ['--data', join(folder, 'elsewhere')];
    await succeed(
      ['agent', 'join', '--name', 'far', ...data],
      {},
      (invited.body as JoinTokenResource).token,
    );
    running.push(
      new TestProcess('far', CLI, { TM_ALLOW_TARGETS: '127.0.0.1' }, ['agent', ...data]),
    );
    // Until its `up` has counted, a region may be outside the target's network, and is seldom asked.
    await until('a vote from the new region', async () =>
      (await api.rounds('nas')).data
        .flatMap(({ votes }) => votes)
        .find(({ region, vote }) => region === 'eu-west' && vote === 'up'),
    );

    await first.end('SIGTERM');
    const second = await start();
    const before = new Map(target.requests);
    await until(
      'checks from both',
      () =>
        [...before].every(([region, count]) => (target.requests.get(region) ?? 0) > count) || null,
    );
    expect(await readdir(join(folder, 'data/agents'))).toEqual(['local-1']);

    const [backup, key] = [join(folder, 'saved.tar.age'), join(folder, 'saved.key')];
    await succeed(['server', 'backup', backup], env);
    await copyFile(join(folder, 'data/backup.key'), key);
    await api.call('DELETE', '/v1/monitors/nas');
    expect((await api.call('GET', '/v1/monitors/nas')).status).toBe(404);
    await second.end('SIGTERM');
    await succeed(['server', 'restore', backup, '--key', key, '--replace'], env);
    await start();
    await succeed(['log', 'continue'], env);
    expect((await api.call('GET', '/v1/monitors/nas')).status).toBe(200);
  },
);
