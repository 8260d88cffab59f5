/** Many names on one server, behind a real nginx with a common rate limit. */
// @module-tag scenario
// @module-tag soak
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { because } from '@trustmonitor/testkit';
import { freePort } from '@trustmonitor/testkit/targets';
import { until } from '@trustmonitor/testkit/until';
import { expect, onTestFinished, test } from 'vitest';
import { isLongRun } from '../support/long-run.ts';
import { startNetwork } from '../support/network.ts';
import { lacksProxies, startNginx } from '../support/proxies.ts';

/** Both sizes need 3.3 requests a second. */
const SIZE = isLongRun
  ? { names: 100, interval: '30s', timeout: '10s', stopMs: 40_000 }
  : { names: 33, interval: '10s', timeout: '5s', stopMs: 8_000 };

const networks = [];
for (const regions of [['eu'], ['ap', 'eu', 'us']]) {
  const members = regions.map((region) => ({ region, group: region }));
  networks.push({ regions, count: regions.length, network: await startNetwork({ members }) });
}

async function startLimitedServer() {
  const [folder, port] = [await mkdtemp(join(tmpdir(), 'tm-limit-')), await freePort()];
  const log = join(folder, 'statuses');
  const nginx = await startNginx(
    folder,
    port,
    `limit_req_zone $binary_remote_addr zone=visitors:1m rate=10r/s;
    log_format status '$status $host';
    server {
      listen 127.0.0.1:${port}; access_log ${log} status;
      location / { limit_req zone=visitors burst=5 nodelay; empty_gif; }
    }`,
  );
  const readLog = async () => (await readFile(log, 'utf8')).split('\n').slice(0, -1);
  const stop = () => nginx.stop().then(() => rm(folder, { recursive: true }));
  return { port, readLog, stop };
}

test.skipIf(because('nginx is not installed', lacksProxies('nginx'))).for(networks)(
  'with $count regions behind one address, ten requests a second and a burst of five open no incident',
  { timeout: 900_000 },
  async ({ regions, network }, { annotate }) => {
    const server = await startLimitedServer();
    onTestFinished(server.stop);
    const { names, interval, timeout, stopMs } = SIZE;
    const monitors = Array.from({ length: names }, (_, i) => ({
      name: `site-${i}`,
      url: `http://site-${i}.localhost:${server.port}/`,
      interval,
      timeout,
    }));
    const refused: Record<string, number> = {};
    let read = 0;
    const awaitPasses = async (phase: string) => {
      const lines = await until(`each name to pass ${phase}`, async () => {
        const all = (await server.readLog()).slice(read);
        return new Set(all.filter((line) => line.startsWith('200'))).size === names && all;
      });
      read += lines.length;
      refused[phase] = lines.filter((line) => !line.startsWith('200')).length;
      expect((await network.api.call('GET', '/v1/incidents')).body.data, phase).toEqual([]);
    };

    expect((await network.api.call('POST', '/v1/apply', { monitors })).status).toBe(200);
    await awaitPasses('at the import');
    await awaitPasses('when steady');

    for (const region of regions) network.agent(region).signal('SIGSTOP');
    await sleep(stopMs);
    for (const region of regions) network.agent(region).signal('SIGCONT');
    await awaitPasses('after the agents were stopped');

    await network.coordinator.end('SIGKILL');
    await sleep(stopMs);
    await network.startCoordinator();
    await awaitPasses('after a restart');
    if (isLongRun) await awaitPasses('when steady again');

    // A busy machine can delay some requests into the next ones. Without pacing, most of an import is refused.
    const total = Object.values(refused).reduce((sum, count) => sum + count);
    await annotate(`refused of ${read} requests: ${JSON.stringify(refused)}`);
    expect(total, JSON.stringify(refused)).toBeLessThan(names / 2);
  },
);
