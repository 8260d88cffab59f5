/** A network in the middle of an upgrade, in either order. */
// @module-tag scenario
// @module-tag soak
import { execFile } from 'node:child_process';
import { writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { SHARD_COUNT, shardOf } from '@trustmonitor/protocol';
import { because, createTestDatabase } from '@trustmonitor/testkit';
import { describe, expect, test } from 'vitest';
import { showLogsOnFailure, startNetwork } from '../support/network.ts';
import { Outages } from '../support/outages.ts';
import { CLI, COORDINATOR } from '../support/program.ts';
import { NOT_BUILT, releasedProgram } from './program.ts';

const REGIONS = ['ap-south', 'eu-west', 'us-east'];
const run = promisify(execFile);
const released = releasedProgram();

describe.each(['agent', 'coordinator'] as const)('with the previous %s', async (part) => {
  const network =
    released &&
    (await startNetwork({
      members: REGIONS.map((region) => ({ region, group: `provider-${region}` })),
      databaseUrl: (await createTestDatabase()).url,
      [`${part}Script`]: released[part],
      env: (name) => (name.startsWith('coordinator-') ? { TM_SHARDS: '32' } : {}),
    }));

  test.skipIf(because(NOT_BUILT, network === null))(
    'an outage is decided, and both verifiers accept it',
    async () => {
      const { api, rootFile } = network!;
      showLogsOnFailure(network!, REGIONS);
      const outages = new Outages({ api, rootFile });
      await using target = await outages.watch('shop', { quorum: 'all' });
      await outages.verdictOf('shop', 'up');
      target.fail('all');
      const { id, regionsDown } = await outages.incidentOf('shop', 'open');
      expect(regionsDown).toEqual(REGIONS);
      target.fail([]);
      await outages.incidentOf('shop', 'resolved');

      const bundle = join(dirname(rootFile), 'bundle.json');
      await writeFile(bundle, await api.evidence(id));
      const env = { TM_URL: api.url, TM_TOKEN: api.token };
      for (const cli of [CLI, released!.cli]) {
        const command = (...args: string[]) => run(process.execPath, [cli, ...args], { env });
        expect((await command('verify', bundle, '--root', rootFile)).stderr).toContain('PASSED');
        await command('log', 'audit', '--root', rootFile);
        expect((await command('monitors')).stdout).toContain('shop');
        expect((await command('incidents', 'show', id)).stdout).toContain('shop');
      }
    },
  );

  if (part === 'agent') return;

  test.skipIf(because(NOT_BUILT, network === null))(
    'an incident outlasts a shard split',
    async () => {
      showLogsOnFailure(network!, REGIONS);
      const id = ['a', 'b', 'c', 'd', 'p', 'q'].find((name) => shardOf(name, 32) >= SHARD_COUNT)!;
      const outages = new Outages(network!);
      await using target = await outages.watch(id);
      target.fail('all');
      const opened = await outages.incidentOf(id, 'open');
      const { api } = await network!.startReplica(COORDINATOR);
      await expect
        .poll(async () => (await fetch(`${api.url}/readyz`)).text())
        .toContain('of 32 shards');
      target.fail([]);
      expect((await outages.incidentOf(id, 'resolved')).id).toBe(opened.id);
      expect(await outages.verify(await api.evidence(opened.id))).toMatchObject({ code: 0 });
    },
  );
});
