/** `trustmonitor up` with its one own agent, perhaps in a network namespace. */
import { execFile } from 'node:child_process';
import { chmod, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { promisify } from 'node:util';
import type { Grade } from '@trustmonitor/evidence';
import { testNatsBinary } from '@trustmonitor/testkit';
import { freePort } from '@trustmonitor/testkit/targets';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, expect } from 'vitest';
import { ApiClient } from '../../support/api-client.ts';
import { TestProcess } from '../../support/process.ts';
import { CLI } from '../../support/program.ts';

interface Options {
  /** Where the test reaches the machine. */
  readonly host: string;
  readonly settings: Readonly<Record<string, string>>;
  readonly wrapper?: readonly string[];
}

/** Call at the top level of a test file. Cleanup is automatic. */
export async function startOneMachine({ host, settings, wrapper = [] }: Options) {
  const folder = await mkdtemp(join(tmpdir(), 'tm-one-machine-'));
  // PostgreSQL runs as another user when this is root.
  await chmod(folder, 0o755);
  const at = (...names: string[]): string => join(folder, ...names);
  const address = `${host}:${await freePort()}`;
  const env = {
    PATH: process.env['PATH'] ?? '',
    TM_DATA_DIR: at('data'),
    TM_CACHE_DIR: resolve(import.meta.dirname, '../../../.cache'),
    // In its own namespace, `up` could not fetch it.
    TM_NATS_SERVER: await testNatsBinary(),
    TM_HTTP_ADDR: address,
    TM_RDAP_BOOTSTRAP_URL: 'off',
    TM_ALLOW_TARGETS: '127.0.0.1,198.19.0.0/16',
    ...settings,
  };
  const up = new TestProcess('up', CLI, env, ['up', '--no-demo'], wrapper);
  const showLog = (): void => void process.stderr.write(up.log);
  const end = async (): Promise<void> => {
    await up.end('SIGINT');
    await rm(folder, { recursive: true, force: true });
  };
  afterAll(end);
  const started = await until('the own agent', async () => {
    if (!up.isRunning) return 'ended' as const;
    // The API answers earlier than commands find the stack.
    if (!up.log.includes('TrustMonitor is running')) return null;
    const client = new ApiClient(
      `http://${address}`,
      (await readFile(at('data/admin.token'), 'utf8')).trim(),
    );
    return (await client.agents()).data[0]?.state === 'alive' ? client : null;
  }).catch(() => 'ended' as const);
  if (started === 'ended') {
    await end();
    throw new Error(`the machine did not start:\n${up.log}`);
  }
  const api = started;
  const { region, group } = (await api.agents()).data[0]!;
  await api.call('PUT', '/v1/routing', { groupInterval: '1s' });

  async function cli(...args: string[]): Promise<string> {
    const [program = '', ...rest] = [...wrapper, process.execPath, CLI, ...args];
    return (await promisify(execFile)(program, rest, { env })).stdout;
  }

  /** Creates a monitor that notifies a webhook, and waits until it is up. */
  async function watch(id: string, url: string, webhook: string, more: object = {}): Promise<void> {
    await api.call('PUT', '/v1/channels/pager', { id: 'pager', type: 'webhook', url: webhook });
    const quick = { interval: '6s', timeout: '5s', retries: 0, confirm: { after: '1s' } };
    const written = await api.call('PUT', `/v1/monitors/${id}`, {
      name: id,
      url,
      alerts: [{ notify: 'pager' }],
      ...quick,
      ...more,
    });
    expect(written).toMatchObject({ status: 200 });
    await until(`${id} to be up`, async () =>
      (await api.monitor(id)).verdict === 'up' ? true : null,
    );
  }

  /** As a reader with the strict root file. */
  async function verify(incident: string, ...options: string[]) {
    await writeFile(
      at('bundle.json'),
      await until('the evidence', () => cli('evidence', incident)),
    );
    await writeFile(at('root.json'), await cli('keys', 'root'));
    const report = await cli(
      'verify',
      at('bundle.json'),
      '--root',
      at('root.json'),
      '--format=json',
      ...options,
    );
    return JSON.parse(report) as { passed: boolean; grade: Grade };
  }

  return { api, region, group, at, cli, showLog, verify, watch };
}
