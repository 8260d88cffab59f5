/** Agents of both releases in a network whose database is loaded from an older copy. */
// @module-tag scenario
import { dirname, join } from 'node:path';
import { testPostgres } from '@trustmonitor/testkit';
import { until } from '@trustmonitor/testkit/until';
import { expect, test } from 'vitest';
import { Sql } from '../../packages/coordinator/test/support/database.ts';
import { succeed } from '../support/installed.ts';
import { showLogsOnFailure, startNetwork } from '../support/network.ts';
import { Outages } from '../support/outages.ts';
import { AGENT } from '../support/program.ts';
import { NOT_IN_CLONE, releasedProgram } from './program.ts';

const REGIONS = ['a', 'b', 'c', 'first', 'second'];
const scripts = new Map([
  ['first', (await releasedProgram('0.1.0'))?.agent],
  ['second', (await releasedProgram('0.2.0'))?.agent],
]);
const isInClone = [...scripts.values()].every(Boolean);
const network = await startNetwork({
  members: REGIONS.map((region) => ({ region, group: `provider-${region}` })),
  agentScript: (region) => scripts.get(region) ?? AGENT,
});
const { api, rootFile } = network;
const outages = new Outages(network);
const DATABASE = new URL(network.databaseUrl).pathname.slice(1);

const tm = async (...args: string[]) =>
  (
    await succeed([...args, '--url', api.url, '--token-file', network.adminTokenFile], {
      TM_DATA_DIR: dirname(rootFile),
    })
  ).said;

async function copyDatabase(from: string, to: string): Promise<void> {
  await network.coordinator.end('SIGTERM');
  const server = new Sql(testPostgres().url);
  await server.rows(`drop database if exists ${to} with (force)`);
  await server.rows(`create database ${to} template ${from}`).finally(() => server.close());
  await network.startCoordinator();
}

const cosigners = async () => (await fetch(`${api.url}/log/checkpoint`)).text();

test('they vote after a gap, and cosign again once upgraded', async ({ skip }) => {
  if (!isInClone) skip(NOT_IN_CLONE);
  showLogsOnFailure(network, REGIONS);
  await using before = await outages.watch('before');
  await until('their cosignatures', async () =>
    (await cosigners()).match(/\/first-1 [^]*\/second-1 |\/second-1 [^]*\/first-1 /),
  );
  await copyDatabase(DATABASE, `${DATABASE}_backup`);
  before.fail('all');
  await api.evidence((await outages.incidentOf('before', 'open')).id);
  await copyDatabase(`${DATABASE}_backup`, DATABASE);

  await until(
    'all agents',
    async () => (await api.agents()).data.every(({ state }) => state === 'alive') || null,
  );
  const said = await tm('log', 'continue', '--root-key', join(dirname(rootFile), 'root.pem'));
  expect(said).toContain('The witnesses have cosigned the continued log');
  await using after = await outages.watch('after', { quorum: 'all' });
  await outages.verdictOf('after', 'up');
  after.fail('all');
  const { id } = await outages.incidentOf('after', 'open');
  expect(await outages.verify(await api.evidence(id))).toMatchObject({ code: 0 });
  expect(await cosigners()).not.toMatch(/\/(first|second)-1 /);

  for (const region of scripts.keys()) {
    scripts.set(region, AGENT);
    await network.agent(region).end('SIGTERM');
    network.startAgent(region);
    await until(
      `${region} to cosign`,
      async () => (await cosigners()).includes(`/${region}-1 `) || null,
    );
  }
  expect(await tm('log', 'audit', '--root', rootFile)).toContain(
    'with 1 declaration of missing entries',
  );
}, 900_000);
