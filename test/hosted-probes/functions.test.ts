/** From `trustmonitor agents function` to signed evidence, on a strict network with a log. */
// @module-tag scenario
// @module-tag soak
import { readFile, stat } from 'node:fs/promises';
import type { IncidentStatement } from '@trustmonitor/protocol';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, expect, onTestFailed, test } from 'vitest';
import { startReceiver } from '../support/receiver.ts';
import { startTarget } from '../support/target.ts';
import { startOneMachine } from './support/one-machine.ts';
import { startLambda, startWorker } from './support/platforms.ts';

const target = await startTarget();
const receiver = await startReceiver();
const machine = await startOneMachine({
  host: '127.0.0.1',
  settings: { TM_BORROWED_TARGETS: '127.0.0.1' },
});
const { api, cli } = machine;
const running: { close(): Promise<void> }[] = [target, receiver];
afterAll(() => Promise.all(running.map((one) => one.close())));

test('the command writes functions that connect, and only at their own URL', async () => {
  onTestFailed(machine.showLog);
  for (const platform of ['workers', 'lambda']) {
    await cli(
      'agents',
      'function',
      platform,
      '--output',
      machine.at(platform),
      '--allow-targets',
      '127.0.0.1',
    );
  }
  expect((await stat(machine.at('lambda'))).mode & 0o777).toBe(0o700);
  const [worker, lambda] = [
    await startWorker(machine.at('workers')),
    await startLambda(machine.at('lambda')),
  ];
  running.push(worker, lambda);
  await expect(cli('agents', 'function', 'connect', 'lambda', worker.url)).rejects.toThrow(
    'another function answers there',
  );
  await expect(cli('agents', 'function', 'connect', 'lambda', 'http://a.example/')).rejects.toThrow(
    'must be https',
  );
  await cli('agents', 'function', 'connect', 'lambda', lambda.url);
  await cli('agents', 'function', 'connect', 'workers', worker.url);
  expect(await cli('agents', 'function')).toContain(worker.url);
  // They send no keepalives, and must not look like lost agents.
  expect((await api.agents()).data.map(({ agent }) => agent)).not.toContain('lambda');

  // Again: the same key for the same folder, and no second one under that name.
  const key = await readFile(machine.at('lambda', 'vote.key'), 'utf8');
  await cli(
    'agents',
    'function',
    'lambda',
    '--output',
    machine.at('lambda'),
    '--allow-targets',
    '127.0.0.1',
  );
  expect(await readFile(machine.at('lambda', 'vote.key'), 'utf8')).toBe(key);
  await expect(
    cli('agents', 'function', 'lambda', '--output', machine.at('other')),
  ).rejects.toThrow('is taken');
});

test('they verify only a failure and a recovery, and sign the evidence', async () => {
  onTestFailed(machine.showLog);
  await machine.watch('shop', target.url, receiver.url);
  expect([...target.requests.keys()]).toEqual([machine.region]);

  target.fail([machine.region]);
  await until(
    'the own region to be overruled',
    async () => (await api.monitor('shop')).secondOpinion ?? null,
  );
  target.fail([]);
  await until('it to be up', async () =>
    (await api.monitor('shop')).verdict === 'up' ? true : null,
  );
  expect((await api.call<{ data: unknown[] }>('GET', '/v1/incidents')).body.data).toEqual([]);

  const asked = target.requests.get('lambda')!;
  target.fail('all');
  const notified = (type: string) =>
    until(type, () => receiver.notifications.find((one) => one.type === type) ?? null);
  const { incident, summary } = await notified('incident.opened');
  expect(summary).toBe('shop is down: 3 of 3 networks agree');
  target.fail([]);
  await notified('incident.resolved');
  expect(target.requests.get('workers')! - asked).toBeLessThanOrEqual(6);

  const { records } = await api.incident(incident);
  for (const { envelope } of records) {
    const { members, relayed } = (JSON.parse(atob(envelope.payload)) as IncidentStatement)
      .predicate;
    expect([members.map(({ group }) => group).toSorted(), relayed]).toEqual([
      ['aws', 'cloudflare', machine.group],
      undefined,
    ]);
  }
  expect(await machine.verify(incident, '--require-rule')).toMatchObject({
    passed: true,
    grade: { level: 2 },
  });
  await cli('log', 'audit', '--root', machine.at('root.json'));
});
