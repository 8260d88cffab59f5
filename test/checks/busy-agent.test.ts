/** A real agent beside busy loops. One site is slow one time in five, and another never. */
// @module-tag long
// @module-tag alone
// @module-tag soak
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { availableParallelism, setPriority } from 'node:os';
import { formatTimestamp, type MonitorPeriod, type PastCheck } from '@trustmonitor/protocol';
import { expect, onTestFinished, test } from 'vitest';
import { startNetwork } from '../support/network.ts';

const [SLOW_MS, LOAD_MS] = [800, 50_000];
const MIXED = ['mixed-0', 'mixed-1', 'mixed-2', 'mixed-3'];

const network = await startNetwork({ members: [{ region: 'eu', group: 'eu' }] });
const { api } = network;

async function startSites() {
  const counts = new Map<string, number>();
  const server = createServer(({ url = '' }, response) => {
    counts.set(url, (counts.get(url) ?? 0) + 1);
    const isSlow = url.startsWith('/mixed') && counts.get(url)! % 5 === 0;
    setTimeout(() => response.end('ok'), isSlow ? SLOW_MS : 10);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

/** They end by themselves. */
async function runBusyLoops(): Promise<void> {
  const script = `for (const end = Date.now() + ${LOAD_MS}; Date.now() < end; );`;
  const loops = Array.from({ length: 2 * availableParallelism() }, () =>
    spawn(process.execPath, ['-e', script], { stdio: 'ignore' }),
  );
  await Promise.all(loops.map((loop) => once(loop, 'exit')));
}

test('every check has a time, the slow ones keep their share, and the agent’s delay is nobody’s fault', async ({
  annotate,
}) => {
  const url = await startSites();
  const monitors = [...MIXED, 'quick'].map((name) => ({
    name,
    url: `${url}/${name}`,
    interval: '2s',
    timeout: '2s',
    ...(name === 'quick' && { warn: ['latency < 100ms'] }),
  }));
  expect((await api.call('POST', '/v1/apply', { monitors })).status).toBe(200);
  await api.untilTimed('quick', ['eu']);
  setPriority(network.agent('eu').pid, 10);
  const from = formatTimestamp(Date.now());
  await runBusyLoops();
  const span = `from=${from}&to=${formatTimestamp(Date.now())}`;
  const read = async <T>(id: string, path: string) =>
    (await api.call<T>('GET', `/v1/monitors/${id}/${path}${span}`)).body;

  const lists = await Promise.all(
    MIXED.map((id) => read<{ data: PastCheck[] }>(id, 'results?limit=100&')),
  );
  const passed = lists.flatMap(({ data }) => data).filter(({ status }) => status === 200);
  const periods = await Promise.all(MIXED.map((id) => read<MonitorPeriod>(id, 'period?')));
  const slow = passed.filter(({ latencyUs }) => latencyUs! >= SLOW_MS * 1_000);
  const busy = periods.reduce((sum, { busyChecks }) => sum + busyChecks, 0);
  const mediansMs = periods.map(({ latency }) => Math.round(latency!.p50Us / 1_000));
  await annotate(
    `${passed.length} checks, ${slow.length} slow, ${busy} with a busy agent, medians of ${mediansMs.join(', ')} ms`,
  );
  expect(busy).toBeGreaterThan(0);
  expect(passed.filter(({ latencyUs }) => latencyUs === null)).toEqual([]);
  expect(Math.abs(slow.length / passed.length - 0.2)).toBeLessThan(0.08);
  expect(Math.max(...mediansMs)).toBeLessThan(SLOW_MS / 2);

  const rounds = await Promise.all((await api.rounds('quick')).data.map(({ id }) => api.round(id)));
  const results = rounds.flatMap((round) => round.results.map(({ result }) => result));
  expect(results.flatMap((result) => (result.v === 1 ? [] : result.warnings))).toEqual([]);
});
