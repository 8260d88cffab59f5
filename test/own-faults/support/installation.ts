/** The built program in the small internet: `up`, with no settings but its address and its programs, and the agents that join it. */
import { execFile } from 'node:child_process';
import { chmodSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { promisify } from 'node:util';
import type { JoinTokenResource, MonitorUptime, UptimeOverview } from '@trustmonitor/protocol';
import { testNatsBinary } from '@trustmonitor/testkit';
import { freePort } from '@trustmonitor/testkit/targets';
import { until } from '@trustmonitor/testkit/until';
import { ApiClient } from '../../support/api-client.ts';
import { TestProcess } from '../../support/process.ts';
import { CLI } from '../../support/program.ts';
import { startReceiver, type Notification, type Receiver } from '../../support/receiver.ts';
import { REGIONS, SERVER, type Region, type SmallInternet } from './internet.ts';

const CACHE = resolve(import.meta.dirname, '../../../.cache');
const PORT = 7070;
const HOOK_PORT = 9000;
/** Other tests turn them off. Here, their addresses lead to the small internet's nginx. */
const DEFAULT_CANARIES = { TM_CANARIES: '' };

export class Installation {
  readonly #internet: SmallInternet;
  readonly #data: string;
  readonly #agents: TestProcess[] = [];
  #server: TestProcess | undefined;
  #receiver: Receiver | undefined;
  #url = '';

  constructor(internet: SmallInternet) {
    this.#internet = internet;
    this.#data = join(internet.folder, 'stack');
  }

  get api(): ApiClient {
    return new ApiClient(this.#url, readFileSync(join(this.#data, 'admin.token'), 'utf8').trim());
  }

  get notifications(): readonly Notification[] {
    return this.#receiver?.notifications ?? [];
  }

  get logs(): string {
    return [this.#server, ...this.#agents].map((one) => one?.log).join('\n');
  }

  async install(): Promise<void> {
    const internet = this.#internet;
    // PostgreSQL runs as another user, and has to reach its data.
    chmodSync(internet.folder, 0o755);
    const port = await freePort();
    this.#url = `http://127.0.0.1:${port}`;
    this.#receiver = await startReceiver();
    internet.forward(null, port, 'local', `127.0.0.1:${PORT}`);
    internet.forward('local', HOOK_PORT, null, new URL(this.#receiver.url).host);
    await this.start();
    const url = `http://127.0.0.1:${HOOK_PORT}/`;
    await this.call('POST', '/v1/channels', { id: 'hook', type: 'webhook', url });
  }

  async start(): Promise<void> {
    const env = {
      ...DEFAULT_CANARIES,
      TM_DATA_DIR: this.#data,
      TM_CACHE_DIR: CACHE,
      TM_NATS_SERVER: await testNatsBinary(),
      TM_HTTP_ADDR: `0.0.0.0:${PORT}`,
      TM_PUBLIC_URL: `http://${SERVER}:${PORT}`,
    };
    const wrapper = this.#internet.on('local');
    this.#server = new TestProcess('up', CLI, env, ['up', '--no-demo'], wrapper);
    await this.#untilAlive();
  }

  async stop(): Promise<void> {
    await this.#server?.end('SIGTERM');
  }

  async addRegions(): Promise<void> {
    for (const region of REGIONS.slice(1)) {
      const invited = await this.command('regions', 'add', region, '--json');
      const { token } = JSON.parse(invited) as JoinTokenResource;
      const data = ['--data', join(this.#internet.folder, region)];
      const file = this.#internet.write(`${region}.token`, token);
      await this.#run(region, 'agent', 'join', '--name', region, '--token-file', file, ...data);
      const wrapper = this.#internet.on(region);
      this.#agents.push(
        new TestProcess(region, CLI, DEFAULT_CANARIES, ['agent', ...data], wrapper),
      );
    }
    await this.#untilAlive();
  }

  /** Runs a command on the server's machine, and returns its output. */
  command(...words: readonly string[]): Promise<string> {
    return this.#run('local', ...words);
  }

  /** Throws unless the request succeeds. */
  async call<T>(method: string, path: string, sent?: unknown): Promise<T> {
    const { status, body } = await this.api.call<T>(method, path, sent);
    if (status >= 300) throw new Error(`${method} ${path}: ${status} ${JSON.stringify(body)}`);
    return body;
  }

  async readUptimes(ids: readonly string[]): Promise<MonitorUptime[]> {
    const { data } = await this.call<UptimeOverview>('GET', '/v1/uptime');
    return data.filter(({ monitor }) => ids.includes(monitor));
  }

  async close(): Promise<void> {
    await Promise.all([this.stop(), ...this.#agents.map((one) => one.end('SIGTERM'))]);
    await this.#receiver?.close();
  }

  async #run(region: Region, ...words: readonly string[]): Promise<string> {
    const [program = '', ...args] = [...this.#internet.on(region), process.execPath, CLI, ...words];
    const env = {
      PATH: process.env['PATH'],
      ...(region === 'local' && { TM_DATA_DIR: this.#data }),
    };
    return (await promisify(execFile)(program, args, { env })).stdout;
  }

  async #untilAlive(): Promise<void> {
    await until('all agents', async () => {
      const { data } = await this.api.agents();
      return data.filter(({ state }) => state === 'alive').length > this.#agents.length;
    }).catch((error: unknown) => {
      throw new Error(this.logs, { cause: error });
    });
  }
}
