/** Two regions and a target that hangs: the released verifiers accept rounds that were asked ahead. */
// @module-tag scenario
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { because } from '@trustmonitor/testkit';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, expect, test } from 'vitest';
import { startNetwork } from '../support/network.ts';
import { Outages } from '../support/outages.ts';
import { startReceiver } from '../support/receiver.ts';
import { TriggeredOutages } from '../support/triggered-outages.ts';
import { NOT_IN_CLONE, releasedProgram } from './program.ts';

const released = await releasedProgram('0.2.0');
const network = await startNetwork({
  members: ['eu-west', 'us-east'].map((region) => ({ region, group: region })),
});
const { api, rootFile } = network;
const outages = new Outages(network);
const receiver = await startReceiver();
afterAll(() => receiver.close());

const arrivals: number[] = [];
let hangs = false;
const server = createServer((_request, response) => {
  if (hangs) arrivals.push(Date.now());
  else response.end('fine');
});
await once(server.listen(0, '127.0.0.1'), 'listening');
const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/`;
afterAll(() => server.close().closeAllConnections());

test.skipIf(because(NOT_IN_CLONE, released === null))(
  'the verifier of 0.2.0 accepts overlapping rounds',
  async () => {
    // A scheduled round asks nothing ahead if the report of an overdue probe comes late.
    const triggered = new TriggeredOutages(network);
    await using _ = await triggered.watch('shop', { url, timeout: '8s' });
    await triggered.verdictOf('shop', 'up');
    hangs = true;
    const { id } = await triggered.incidentOf('shop', 'open');
    hangs = false;
    const second = (await api.rounds('shop')).data.find((round) => round.id === id);
    expect(arrivals[3]).toBeLessThan(Date.parse(second!.openedAt));

    const bundle = join(dirname(rootFile), 'bundle.json');
    await writeFile(bundle, await api.evidence(id));
    const args = [released!.cli, 'verify', bundle, '--root', rootFile];
    expect((await promisify(execFile)(process.execPath, args)).stderr).toContain('PASSED');
  },
);

test('with one of the two lost, the failure that the other sees is notified', async () => {
  await api.call('PUT', '/v1/channels/ops', { id: 'ops', type: 'webhook', url: receiver.url });
  const announced = (type: string) =>
    until(type, () => receiver.notifications.find((one) => one.type === type));
  await using target = await outages.watch('shop-2', { name: 'Shop' });
  await outages.verdictOf('shop-2', 'up');
  await network.agent('us-east').end('SIGKILL');
  await outages.verdictOf('shop-2', 'unknown');
  target.fail('all');
  expect(await announced('warning.opened')).toMatchObject({
    kind: 'unconfirmed',
    summary: 'Shop fails from eu-west; no other region can confirm',
    reason: 'eu-west: HTTP 503 Service Unavailable',
  });
  target.fail([]);
  await announced('warning.resolved');
  const types = receiver.notifications
    .map(({ type }) => type)
    .filter((type) => type.startsWith('warning.'));
  expect(types).toEqual(['warning.opened', 'warning.resolved']);
  expect((await api.incidents('shop-2')).data).toEqual([]);
});
