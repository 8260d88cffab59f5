/** Helpers for outage tests: monitor a new target, wait for verdicts and verify evidence. */
import { execFile } from 'node:child_process';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { until } from '@trustmonitor/testkit/until';
import { expect } from 'vitest';
import type { Network } from './launch.ts';
import { isLongRun } from './long-run.ts';
import { CLI } from './program.ts';
import { startTarget, type Target } from './target.ts';

const run = promisify(execFile);

/** The interval also bounds the timeout. On the gate's full cores, a healthy target can take seconds to answer. */
const PACE = isLongRun ? { interval: '1s', timeout: '1s' } : { interval: '6s' };

export class Outages {
  readonly #network: Pick<Network, 'api' | 'rootFile'>;

  constructor(network: Pick<Network, 'api' | 'rootFile'>) {
    this.#network = network;
  }

  /** A monitor with a new target, quick enough for a test; `await using` ends both. */
  async watch(
    id: string,
    settings: Record<string, unknown> = {},
    waitMs = 0,
  ): Promise<Target & AsyncDisposable> {
    const target = await startTarget('fine', waitMs);
    const input = {
      id,
      name: id,
      url: target.url,
      ...PACE,
      confirm: { rounds: 2, after: '1s' },
      ...settings,
    };
    expect((await this.#network.api.call('POST', '/v1/monitors', input)).status).toBe(201);
    const dispose = async (): Promise<void> => {
      // The network may be shared, so remove this test's load.
      await this.#network.api.call('DELETE', `/v1/monitors/${id}`);
      await target.close();
    };
    return Object.assign(target, { [Symbol.asyncDispose]: dispose });
  }

  /** Waits for something that the monitor's rounds bring about. */
  until<T>(id: string, what: string, look: () => Promise<T | false | undefined>): Promise<T> {
    return until(`${id} ${what}`, look);
  }

  verdictOf = (id: string, verdict: string) =>
    this.until(
      id,
      `to be ${verdict}`,
      async () => (await this.#network.api.monitor(id)).verdict === verdict,
    );

  incidentOf = (id: string, state: 'open' | 'resolved') =>
    this.until(id, `to have an incident that is ${state}`, async () =>
      (await this.#network.api.incidents(id)).data.find((incident) => incident.state === state),
    );

  /** `trustmonitor verify`, as an outsider runs it: a file, a root, and no network. */
  async verify(bundle: Uint8Array, env = {}, cli = CLI): Promise<{ code: number; stderr: string }> {
    const folder = await mkdtemp(join(tmpdir(), 'tm-e2e-bundle-'));
    const file = join(folder, 'bundle.json');
    try {
      await writeFile(file, bundle);
      const args = [cli, 'verify', file, '--root', this.#network.rootFile];
      return await run(process.execPath, args, { env: { PATH: process.env['PATH'], ...env } }).then(
        ({ stderr }) => ({ code: 0, stderr }),
        (error: unknown) => error as { code: number; stderr: string },
      );
    } finally {
      await rm(folder, { recursive: true });
    }
  }
}
