import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import type { OpenedBatch } from '@trustmonitor/evidence';
import type { Job } from '@trustmonitor/protocol';
import { closedPort } from '@trustmonitor/testkit/targets';
import { until } from '@trustmonitor/testkit/until';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { Lane } from '../../src/report/lane.ts';
import type { KeptBatch } from '../../src/spool/spool.ts';
import { httpCheck, startNetwork, type LogLine, type TestNetwork } from '../kit/network.ts';
import { expectOneChain } from '../kit/results.ts';
import { startTarget, type Target } from '../kit/target.ts';

let network: TestNetwork;
let target: Target;

beforeEach(async () => {
  network = await startNetwork();
  target = await startTarget();
});

afterEach(async () => {
  network.coordinator.policy = () => 'committed';
  await network.stop();
  await target.stop();
});

/** Sends jobs one by one, each for its own batch, and waits until the agent has sealed them. */
async function sealFailures(count: number, monitor = 'shop'): Promise<Job[]> {
  const check = httpCheck(`http://127.0.0.1:${await closedPort()}/`);
  const jobs: Job[] = [];
  for (let i = 0; i < count; i += 1) {
    const job = network.job(check, { monitor });
    const before = network.coordinator.batches.length;
    network.coordinator.send(job);
    jobs.push(job);
    // Only eight may be without a receipt, so later ones do not arrive.
    if (before < 8)
      await expect.poll(() => network.coordinator.resultsOf(job.round)).not.toEqual([]);
  }
  return jobs;
}

const deliveries = (): OpenedBatch[] => network.coordinator.deliveries;
const numbers = (): number[] => deliveries().map(({ batch }) => batch.seq);

const spooled = async (dataDirectory: string, folder = ''): Promise<string[]> =>
  (await readdir(join(dataDirectory, 'spool', folder))).filter((name) => /^\d/.test(name));

describe('a batch', () => {
  test('is compressed if it is large', async () => {
    const { coordinator } = network;
    await (await network.enrolAgent('eu-1')).start();
    const burst = async (): Promise<void> => {
      const wanted = coordinator.results.length + 30;
      for (let i = 0; i < 30; i += 1) {
        coordinator.send(network.job(httpCheck(target.url), { phase: 'primary' }));
      }
      await expect.poll(() => coordinator.results.length).toBeGreaterThanOrEqual(wanted);
    };
    await sealFailures(1);
    expect(coordinator.compressed).not.toContain(true);
    while (!coordinator.compressed.includes(true)) await burst();
  });

  test('is kept until its receipt says that it is committed', async () => {
    network.coordinator.policy = () => null;
    const agent = await network.enrolAgent('eu-1');
    await agent.start();
    await sealFailures(3);
    expect(await spooled(agent.dataDirectory)).toEqual([expect.stringMatching(/^0+1-/)]);
    await expect.poll(() => network.coordinator.beats.at(-1)?.spooledBatches).toBe(3);

    for (const batch of network.coordinator.batches)
      network.coordinator.receipt(batch, 'committed');
    await expect.poll(() => network.coordinator.beats.at(-1)?.spooledBatches).toBe(0);
  });

  test('is kept if the receipt has another digest', async () => {
    network.coordinator.policy = () => null;
    const agent = await network.enrolAgent('eu-1');
    await agent.start();
    await sealFailures(2);
    const [first, second] = network.coordinator.batches;
    // The right number with another digest, as after a mix-up of two chains.
    network.coordinator.receipt({ ...first!, digest: second!.digest }, 'committed');
    network.coordinator.receipt({ ...first!, digest: '0'.repeat(64) }, 'refused');
    network.coordinator.receipt(second!, 'committed');
    await expect.poll(() => network.coordinator.beats.at(-1)?.spooledBatches).toBe(1);
    expect(await spooled(agent.dataDirectory, 'refused')).toEqual([]);
  });

  test('that is refused is set aside and logged, without blocking others', async () => {
    const lines: LogLine[] = [];
    network.coordinator.policy = ({ batch }) => (batch.seq === 2 ? 'refused' : 'committed');
    const agent = await network.enrolAgent('eu-1');
    await agent.start(lines);
    await sealFailures(4);
    await expect
      .poll(() => spooled(agent.dataDirectory, 'refused'))
      .toEqual([expect.stringMatching(/^0000000000000002-[0-9a-f]{64}\.batch$/)]);
    await expect.poll(() => network.coordinator.beats.at(-1)?.spooledBatches).toBe(0);
    expect(lines).toContainEqual(
      expect.objectContaining({ batch: 2, reason: 'batch.invalid: a test says so' }),
    );
    expect(numbers()).toEqual([1, 2, 3, 4]);
  });

  test('without a receipt is sent again after a while', async () => {
    network.coordinator.policy = () => null;
    const agent = await network.enrolAgent('eu-1');
    await agent.start();
    await sealFailures(2);
    network.coordinator.policy = () => 'committed';
    await expect.poll(numbers).toEqual([1, 2, 1, 2]);
    await expect.poll(() => network.coordinator.beats.at(-1)?.spooledBatches).toBe(0);
  });
});

describe('in flight', () => {
  test('batches are limited per shard; the rest follow in order as receipts arrive', async () => {
    network.coordinator.policy = () => null;
    const agent = await network.enrolAgent('eu-1');
    await agent.start();
    await sealFailures(20);
    await expect.poll(() => network.coordinator.beats.at(-1)?.spooledBatches).toBeGreaterThan(8);
    expect(new Set(numbers()).size).toBe(8);

    // One shard that is stuck does not hold up another.
    await sealFailures(1, 'another-monitor');
    await expect.poll(() => new Set(numbers()).size).toBe(9);

    network.coordinator.policy = () => 'committed';
    for (const batch of network.coordinator.batches)
      network.coordinator.receipt(batch, 'committed');
    await expect.poll(() => network.coordinator.beats.at(-1)?.spooledBatches).toBe(0);
    expectOneChain(network.coordinator.batches);
    const shop = network.coordinator.deliveries.filter(({ leaves }) =>
      leaves.every(({ result }) => result.monitor === 'shop'),
    );
    const firstDeliveries = [...new Set(shop.map(({ batch }) => batch.seq))];
    expect(firstDeliveries).toEqual(firstDeliveries.toSorted((a, b) => a - b));
  });

  test('a full window is not a backlog until its receipts are overdue', () => {
    const lane = new Lane({
      window: 8,
      read: () => Promise.resolve(null),
      send: () => true,
      patienceMs: (sendings) => sendings * 2_000,
    });
    const push = (seq: number, now: number) => {
      const batch = { seq, digest: `${seq}`, shard: 1 } as KeptBatch;
      lane.push({ batch, message: new Uint8Array() }, now);
    };
    for (let seq = 1; seq <= 8; seq += 1) push(seq, seq * 100);
    expect([lane.size, lane.lagMs(2_099), lane.isBehind(2_099)]).toEqual([8, 1_999, false]);
    expect(lane.isBehind(2_100)).toBe(true);
    // The oldest has its receipt, and another one is sent.
    lane.receipted(1, '1', 2_100);
    expect(lane.isBehind(9_000)).toBe(false);
    push(9, 2_150);
    expect([lane.isBehind(2_199), lane.isBehind(2_200)]).toEqual([false, true]);
  });

  test('failures are batched with other results while receipts are overdue', async () => {
    network.coordinator.policy = () => null;
    const agent = await network.enrolAgent('eu-1');
    await agent.start();
    await sealFailures(8);
    await expect.poll(() => numbers().filter((seq) => seq === 1)).toHaveLength(2);
    const [failed] = await sealFailures(1);
    const up = network.job(httpCheck(target.url));
    network.coordinator.send(up);
    await expect.poll(() => network.coordinator.beats.at(-1)?.spooledBatches).toBe(9);
    network.coordinator.policy = () => 'committed';
    for (const batch of network.coordinator.batches)
      network.coordinator.receipt(batch, 'committed');
    await expect.poll(() => network.coordinator.resultsOf(up.round)).toHaveLength(1);
    const last = network.coordinator.batches.at(-1)?.leaves ?? [];
    expect(last.map(({ result }) => result.round).toSorted()).toEqual(
      [failed!.round, up.round].toSorted(),
    );
  });

  test('batches are resent after a broker restart', async () => {
    network.coordinator.policy = () => null;
    const agent = await network.enrolAgent('eu-1');
    await agent.start();
    await sealFailures(3);
    await network.broker.kill();
    network.coordinator.policy = () => 'committed';
    await network.broker.restart();
    await expect.poll(() => network.coordinator.connected).toBe(true);
    await expect.poll(() => new Set(numbers().slice(3))).toEqual(new Set([1, 2, 3]));
    await expect.poll(() => network.coordinator.beats.at(-1)?.spooledBatches).toBe(0);
    expectOneChain(network.coordinator.batches);
  });

  test('results from during a broker outage arrive afterwards', async () => {
    let release = (): void => undefined;
    const gate = new Promise<void>((resolve) => (release = resolve));
    const slow = await startTarget(
      (_request, response) => void gate.then(() => response.end('ok')),
    );
    const agent = await network.enrolAgent('eu-1');
    await agent.start();
    const job = network.job(httpCheck(slow.url));
    network.coordinator.send(job);
    await expect.poll(() => slow.requests).toBe(1);
    await network.broker.kill();
    release();
    await expect.poll(() => spooled(agent.dataDirectory)).toHaveLength(1);
    await network.broker.restart();
    await expect.poll(() => network.coordinator.resultsOf(job.round)).toHaveLength(1);
    await slow.stop();
  });

  test('a coordinator that comes back is sent everything at once', async () => {
    const agent = await network.enrolAgent('eu-1');
    await agent.start();
    network.coordinator.policy = () => null;
    await sealFailures(2);
    await network.coordinator.stop();
    network.coordinator.policy = () => 'committed';
    await network.coordinator.start(network.broker.url);
    await expect.poll(() => network.coordinator.beats.at(-1)?.spooledBatches).toBe(0);
    expectOneChain(network.coordinator.batches);
  });
});

describe('the next start', () => {
  test('sends what is left, continues the chain, and keeps the order', async () => {
    network.coordinator.policy = () => null;
    const agent = await network.enrolAgent('eu-1');
    const first = await agent.start();
    await sealFailures(5);
    await first.stop();
    const before = numbers().length;

    network.coordinator.policy = () => 'committed';
    const second = await agent.start();
    expect(second.identity).toEqual(first.identity);
    await expect.poll(() => numbers().slice(before)).toEqual([1, 2, 3, 4, 5]);
    await sealFailures(1);
    await expect.poll(numbers).toContain(6);
    expectOneChain(network.coordinator.batches);
  });

  test('after everything was committed still continues the chain', async () => {
    const agent = await network.enrolAgent('eu-1');
    const first = await agent.start();
    await sealFailures(2);
    await expect.poll(() => network.coordinator.beats.at(-1)?.spooledBatches).toBe(0);
    await first.stop();
    await agent.start();
    await sealFailures(2);
    await expect.poll(() => network.coordinator.batches).toHaveLength(4);
    expectOneChain(network.coordinator.batches);
  });

  test('on a folder that another agent uses is refused', async () => {
    const agent = await network.enrolAgent('eu-1');
    await agent.start();
    await expect(agent.start()).rejects.toMatchObject({
      code: 'agent.running',
      message: expect.stringContaining(`process id ${process.pid}`),
    });
  });
});

test('a full spool makes the agent drop jobs until it recovers', async () => {
  network.coordinator.policy = () => null;
  const lines: LogLine[] = [];
  const agent = await network.enrolAgent('eu-1');
  // Below the setting's minimum, which holds thousands of results.
  Object.assign(agent.config, { spoolMaxBytes: 64_000 });
  await agent.start(lines);
  const check = httpCheck(target.url);
  await until('a full spool', () => {
    for (let i = 0; i < 100; i += 1) network.coordinator.send(network.job(check));
    return lines.some(({ msg }) => msg === 'job dropped: the spool is full');
  });
  const beats = network.coordinator.beats.length;
  await expect.poll(() => network.coordinator.beats.length).toBeGreaterThan(beats);

  network.coordinator.policy = () => 'committed';
  for (const batch of network.coordinator.batches) network.coordinator.receipt(batch, 'committed');
  await until('a writable spool', () => {
    const job = network.job(check);
    network.coordinator.send(job);
    return lines.some(({ msg }) => msg === 'the spool is writable again');
  });
  const job = network.job(check);
  network.coordinator.send(job);
  await expect.poll(() => network.coordinator.resultsOf(job.round)).toHaveLength(1);
  expectOneChain(network.coordinator.batches);
});
