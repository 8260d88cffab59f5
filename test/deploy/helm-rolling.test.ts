/** Replaces real coordinators as a kubelet does with the chart's pods, while clients write through a Service. */
// @module-tag scenario
// @module-tag soak
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { Agent, request } from 'node:http';
import { connect, createServer, type AddressInfo } from 'node:net';
import { pipeline } from 'node:stream';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { because } from '@trustmonitor/testkit';
import { until } from '@trustmonitor/testkit/until';
import { expect, onTestFinished, test } from 'vitest';
import { startNetwork, type Replica } from '../support/network.ts';
import { containersOf, helm, render } from './support/chart.ts';

/** How long after a pod's deletion the nodes still send it new connections. */
const ENDPOINT_LAG_MS = 1_000;
const PACE_MS = 10;

const network = await startNetwork({
  members: [{ region: 'eu', group: 'a' }],
});
const authorization = `Bearer ${readFileSync(network.adminTokenFile, 'utf8').trim()}`;

/** Like kube-proxy, it balances connections, which stay with their pod. */
async function startService(endpoints: Replica[]): Promise<number> {
  let turn = 0;
  const service = createServer((client) => {
    const { port } = new URL(endpoints[turn++ % endpoints.length]!.api.url);
    pipeline(client, connect(Number(port), '127.0.0.1'), client, () => undefined);
  }).listen(0, '127.0.0.1');
  onTestFinished(() => void service.close());
  await once(service, 'listening');
  return (service.address() as AddressInfo).port;
}

/** Never retries. Resolves with the status, or with the error's message. */
function write(port: number, agent: Agent, id: string): Promise<number | string> {
  const headers = { authorization, 'content-type': 'application/json' };
  const path = `/v1/monitors/${id}`;
  return new Promise((resolve) => {
    request({ host: '127.0.0.1', port, agent, method: 'PUT', path, headers }, (response) =>
      response
        .resume()
        .on('close', () => resolve(response.complete ? response.statusCode! : 'cut')),
    )
      .on('error', ({ message }) => resolve(message))
      .end(JSON.stringify({ url: 'http://127.0.0.1:1/', enabled: false }));
  });
}

test.skipIf(because('helm is not installed', 'missing' in helm))(
  'a rolling upgrade fails no request, on new connections or on kept ones',
  async () => {
    const [preStop = 'true', ...args] =
      containersOf(render())[0]?.lifecycle?.preStop.exec.command ?? [];
    const endpoints = [{ process: network.coordinator, api: network.api }];
    const port = await startService(endpoints);
    const answers: (number | string)[] = [];
    const done = new AbortController();
    const clients = [true, true, false].map(async (keepAlive, index) => {
      const agent = new Agent({ keepAlive });
      while (!done.signal.aborted) {
        answers.push(await write(port, agent, `m${index}`));
        await sleep(PACE_MS);
      }
      agent.destroy();
    });
    onTestFinished(() => done.abort());

    for (let round = 0; round < 2; round++) {
      const old = endpoints[0]!;
      endpoints.push(await network.startReplica());
      const removed = sleep(ENDPOINT_LAG_MS).then(() => endpoints.shift());
      await promisify(execFile)(preStop, args);
      expect(await old.process.end('SIGTERM')).toBe(0);
      await removed;
    }
    const before = answers.length;
    await until('answers of the last pod', () => answers.length > before + 10);
    done.abort();
    await Promise.all(clients);
    expect(answers.filter((status) => status !== 200 && status !== 201)).toEqual([]);
  },
);
