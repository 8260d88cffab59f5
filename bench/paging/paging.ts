/**
 * `npm run bench -- paging`: how long after a server hangs its page arrives, with real processes and default settings,
 * and how many requests healthy targets get meanwhile. Vitest only starts and ends the processes, as in the tests.
 */
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { loadavg } from 'node:os';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, expect, test } from 'vitest';
import { startNetwork } from '../../test/support/network.ts';

const INTERVAL_MS = 30_000;
const GUARANTEE_MS = INTERVAL_MS + 10_000 + 5_000 + 3_000;
/** How long after a check each server hangs; 0 is the worst. Ten or more would be a fleet-wide failure. */
const PHASES_MS = [0, 0, 0, 1_000, 5_000, 10_000, 15_000, 22_000, 29_000];
const HEALTHY = 50;
const REGIONS = ['ap-south', 'eu-west', 'us-east'];

const { api } = await startNetwork({
  members: REGIONS.map((region) => ({ region, group: region })),
});

/** By monitor. */
const requests = new Map<string, number[]>();
const hungAtMs = new Map<string, number>();
const pagedAtMs = new Map<string, number>();

const server = createServer((request, response) => {
  const [, id = ''] = request.url?.split('/') ?? [];
  const nowMs = performance.now();
  if (id === 'hook') {
    void request.toArray().then((chunks: Buffer[]) => {
      const { type, monitor } = JSON.parse(Buffer.concat(chunks).toString()) as Page;
      if (type === 'incident.opened') pagedAtMs.set(monitor.id, nowMs);
      response.end();
    });
  } else if (nowMs < (hungAtMs.get(id) ?? Infinity)) {
    const seen = [...(requests.get(id) ?? []), nowMs];
    requests.set(id, seen);
    // The first round asks every region, and the next request is the first on schedule.
    const phaseMs = id.startsWith('hung-') ? PHASES_MS[Number(id.slice(5))] : undefined;
    if (phaseMs !== undefined && seen.length === REGIONS.length + 1)
      hungAtMs.set(id, nowMs + phaseMs);
    response.end('fine');
  }
});
await once(server.listen(0, '127.0.0.1'), 'listening');
const origin = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
afterAll(() => server.close().closeAllConnections());

interface Page {
  readonly type: string;
  readonly monitor: { readonly id: string };
}

test('a hung server pages in time', async () => {
  await api.call('PUT', '/v1/channels/hook', {
    id: 'hook',
    type: 'webhook',
    url: `${origin}/hook`,
  });
  // Each page stands for a lone outage, so none waits to be grouped with another.
  expect((await api.call('PUT', '/v1/routing', { groupBy: ['monitor'] })).status).toBe(200);
  const hung = PHASES_MS.map((_, i) => `hung-${i}`);
  const healthy = Array.from({ length: HEALTHY }, (_, i) => `healthy-${i}`);
  for (const id of [...hung, ...healthy]) {
    const made = await api.call('POST', '/v1/monitors', { id, name: id, url: `${origin}/${id}` });
    expect(made.status).toBe(201);
  }
  await until('every page', () => (pagedAtMs.size === hung.length ? true : null), 150_000);

  const delaysMs = hung.map((id) => (pagedAtMs.get(id) ?? NaN) - (hungAtMs.get(id) ?? NaN));
  const steady = healthy.map((id) => requests.get(id)?.slice(REGIONS.length) ?? []);
  const all = steady.flat().length;
  const extra = steady.flatMap((times) =>
    times.filter((atMs, i) => atMs - (times[i - 1] ?? -Infinity) < INTERVAL_MS / 2),
  ).length;
  const seconds = (ms = NaN): string => `${(ms / 1_000).toFixed(1)} s`;
  const lines = [
    ...delaysMs.map(
      (ms, i) => `hangs ${seconds(PHASES_MS[i])} after a check: paged after ${seconds(ms)}`,
    ),
    `slowest page: ${seconds(Math.max(...delaysMs))}; the guarantee is ${seconds(GUARANTEE_MS)}`,
    `healthy targets: ${extra} extra requests among ${all}`,
    `load average: ${loadavg()[0]?.toFixed(1)}`,
  ];
  process.stdout.write(`${lines.join('\n')}\n`);
  expect(Math.max(...delaysMs)).toBeLessThanOrEqual(GUARANTEE_MS);
  expect(extra).toBeLessThanOrEqual(0.02 * (all - extra));
});
