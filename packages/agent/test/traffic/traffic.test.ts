/** A real agent reads a log, and reports each request exactly once. */
import { appendFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { closedPort } from '@trustmonitor/testkit/targets';
import { afterAll, expect, test } from 'vitest';
import { parseSources } from '../../src/traffic/settings.ts';
import { startNetwork } from '../kit/network.ts';

const network = await startNetwork();
afterAll(() => network.stop());
const { coordinator } = network;

const line = (status: number, upstream: string, http_user_agent = 'curl/8'): string => {
  const time_iso8601 = new Date().toISOString();
  const seen = { time_iso8601, status, http_user_agent };
  const request = { ...seen, request_time: '0.080', upstream_addr: upstream };
  return `${JSON.stringify({ ...request, remote_addr: '192.0.2.7', request_uri: '/cart' })}\n`;
};

/** Requests, errors and latencies of each stage, over all reports. */
function totals(): Record<string, number[]> {
  const stages: Record<string, number[]> = {};
  for (const { sums } of coordinator.traffic.values()) {
    for (const { service, stage, requests, errors, unread, counts } of sums) {
      const all = (stages[`${service} ${stage}`] ??= [0, 0, 0, 0]);
      const measured = counts.reduce((sum, count) => sum + count, 0);
      [requests, errors, unread, measured].forEach((value, i) => (all[i] = all[i]! + value));
    }
  }
  return stages;
}

test('counts each request once, through restarts and without a coordinator', async () => {
  const agent = await network.enrolAgent('near-shop');
  const log = join(agent.dataDirectory, 'access.log');
  await writeFile(log, line(500, 'old'));
  await writeFile(
    join(agent.dataDirectory, 'traffic.yaml'),
    `- { service: shop, stage: canary, log: ${log}, match: { upstream_addr: '10.0.0.7:*' } }\n` +
      `- { service: shop, log: ${log} }\n`,
  );
  const run = async (...lines: string[]): Promise<void> => {
    const running = await agent.start();
    await appendFile(log, lines.join(''));
    // Stopping reads the remaining lines.
    await running.stop();
  };
  // Stopping waits only briefly; on a busy machine the next run delivers the rest.
  const delivered = () => expect.poll(() => run().then(totals));
  const probe = line(503, '10.0.0.5:80', 'TrustMonitor/0.1');
  await run(line(200, '10.0.0.5:80'), line(502, '10.0.0.7:80'), 'no request\n', probe);
  await delivered().toEqual({ 'shop canary': [1, 1, 1, 1], 'shop stable': [1, 0, 0, 1] });

  coordinator.takesTraffic = false;
  await appendFile(log, line(200, '10.0.0.7:80'));
  await run(line(200, '10.0.0.5:80'));
  expect(totals()['shop stable']).toEqual([1, 0, 0, 1]);

  coordinator.takesTraffic = true;
  await run();
  await delivered().toEqual({ 'shop canary': [2, 1, 1, 2], 'shop stable': [2, 0, 0, 2] });
  const text = JSON.stringify([...coordinator.traffic.values()]);
  expect(text).not.toMatch(/192\.0\.2\.7|cart/);
});

test('says which sources it cannot read, and that they were removed', async () => {
  const agent = await network.enrolAgent('blind');
  const [file, missing, foreign] = ['traffic.yaml', 'a.log', 'b.log'].map((name) =>
    join(agent.dataDirectory, name),
  ) as [string, string, string];
  const metrics = `http://127.0.0.1:${await closedPort()}/metrics`;
  await writeFile(foreign, '');
  const sources = [{ log: missing }, { log: foreign }, { metrics: `${metrics}?token=s3cret` }];
  await writeFile(file, JSON.stringify(sources.map((source) => ({ service: 'blind', ...source }))));
  const run = async () => {
    const running = await agent.start();
    await appendFile(foreign, 'no request\n'.repeat(20));
    await running.stop();
    return coordinator.trafficDetails.map((one) => one.sources?.map(({ problem }) => problem));
  };
  await expect
    .poll(run)
    .toContainEqual([
      `${missing}: there is no such file`,
      `${foreign}: its lines fit no known format`,
      expect.stringContaining(`${metrics}: `),
    ]);
  expect(JSON.stringify(coordinator.trafficDetails)).not.toContain('s3cret');
  await writeFile(file, '');
  await expect.poll(run).toContainEqual([]);
});

test('errors in the traffic file name their location', () => {
  expect(parseSources('', 'f')).toEqual({ logs: [], metrics: [] });
  const problems = [
    ['service: shop', 'f: it must be a list of entries'],
    ['- service: shop', 'f: entry 1: log'],
    ['- { service: shop, log: a }\n- { service: a b, log: c }', 'f: entry 2: service'],
    ['- { service: shop, log: a, lgo: b }', 'f: entry 1: lgo'],
    ['- { service: shop, metrics: 127.0.0.1:80 }', 'f: entry 1: metrics'],
    ['- {', 'f: '],
  ];
  for (const [text = '', message] of problems) {
    expect(() => parseSources(text, 'f')).toThrow(message);
  }
});
