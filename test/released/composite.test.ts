/** A composite beside the previous release, and after a rollback to it. */
// @module-tag scenario
// @module-tag soak
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { shardOf } from '@trustmonitor/protocol';
import { because } from '@trustmonitor/testkit';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, expect, test } from 'vitest';
import { startNetwork } from '../support/network.ts';
import { CLI } from '../support/program.ts';
import { startReceiver } from '../support/receiver.ts';
import { Outages } from '../support/outages.ts';
import { TriggeredOutages } from '../support/triggered-outages.ts';
import { NOT_BUILT, releasedProgram } from './program.ts';
import { installOlder } from './install-older.ts';

const released = releasedProgram();
const network = await startNetwork({ members: [{ region: 'eu-west', group: 'one' }] });
const [chat, pager] = [await startReceiver(), await startReceiver()];
afterAll(() => Promise.all([chat.close(), pager.close()]));

const listPaged = () =>
  pager.notifications.flatMap(({ type, summary }) =>
    type === 'incident.opened' ? summary.split(' ')[0] : [],
  );

test.skipIf(because(NOT_BUILT, released === null))(
  'it follows members that the previous release decides, verifies with both, and pages after a rollback',
  async () => {
    const { api, rootFile } = network;
    for (const [id, { url }] of Object.entries({ chat, pager }))
      await api.call('PUT', `/v1/channels/${id}`, { id, type: 'webhook', url });
    await api.call('PUT', '/v1/routing', {
      notify: ['chat'],
      groupInterval: '0s',
      routes: [{ severity: ['critical'], notify: ['pager'] }],
    });
    const old = await network.startReplica(await installOlder(released!));
    await expect
      .poll(async () => (await fetch(`${old.api.url}/readyz`)).text())
      .toContain('8 of 16 shards');
    // A coordinator hands over its highest shards.
    const members = Array.from({ length: 16 }, (_, i) => `web-${i}`)
      .filter((id) => shardOf(id) >= 8)
      .slice(0, 2);
    const outages = new TriggeredOutages({ ...network, api: old.api });
    // The composite must follow its members unasked.
    const site = new Outages({ api: old.api, rootFile });
    await using first = await outages.watch(members[0]!);
    await using second = await outages.watch(members[1]!);
    await api.call('PUT', '/v1/monitors/site', { name: 'site', type: 'composite', members });
    await site.verdictOf('site', 'up');
    first.fail('all');
    await outages.incidentOf(members[0]!, 'open');
    await site.verdictOf('site', 'degraded');
    second.fail('all');
    await outages.incidentOf(members[1]!, 'open');
    const { id } = await site.incidentOf('site', 'open');
    second.fail([]);
    await outages.incidentOf(members[1]!, 'resolved');
    await site.incidentOf('site', 'resolved');
    await expect.poll(listPaged).toEqual(['site']);

    const env = { TM_URL: api.url, TM_TOKEN: api.token };
    for (const cli of [CLI, released!.cli]) {
      const command = (...args: string[]) =>
        promisify(execFile)(process.execPath, [cli, ...args], { env });
      const { code, stderr } = await outages.verify(await api.evidence(id), {}, cli);
      expect(code, stderr).toBe(0);
      await command('log', 'audit', '--root', rootFile);
      expect((await command('monitors')).stdout).toContain('site');
    }

    await network.coordinator.end('SIGTERM');
    second.fail('all');
    await outages.incidentOf(members[1]!, 'open');
    await until('the second page', () => listPaged().lastIndexOf('site') > 0);
    expect((await old.api.call('GET', '/v1/monitors')).status).toBe(200);
  },
);
