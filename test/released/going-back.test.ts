/** Upgrades from the previous release and rolls back, following docs/own-servers.md. */
// @module-tag scenario
import { execFile } from 'node:child_process';
import { cp, mkdtemp, readdir, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { promisify } from 'node:util';
import { because, createTestDatabase } from '@trustmonitor/testkit';
import pg from 'pg';
import { afterAll, expect, test } from 'vitest';
import { showLogsOnFailure, startNetwork } from '../support/network.ts';
import { Outages } from '../support/outages.ts';
import { COORDINATOR } from '../support/program.ts';
import { NOT_BUILT, releasedProgram } from './program.ts';

const ROOT = join(import.meta.dirname, '../..');
const REGIONS = ['eu-west', 'us-east'];

const countMigrations = async (root: string): Promise<number> =>
  (await readdir(join(root, 'packages/coordinator/migrations'))).length;

const released = releasedProgram();
const folder = released === null ? '' : await mkdtemp(join(tmpdir(), 'tm-going-back-'));
const current = join(folder, 'current.mjs');
const switchTo = (script: string) =>
  writeFile(current, `import ${JSON.stringify(pathToFileURL(script))};`);
if (released !== null) {
  afterAll(() => rm(folder, { recursive: true }));
  await switchTo(released.coordinator);
}
const network =
  released &&
  (await startNetwork({
    members: REGIONS.map((region) => ({ region, group: `provider-${region}` })),
    databaseUrl: (await createTestDatabase()).url,
    coordinatorScript: current,
    agentScript: released.agent,
  }));

async function stopAll(): Promise<void> {
  await Promise.all(REGIONS.map((region) => network!.agent(region).end('SIGTERM')));
  await network!.coordinator.end('SIGTERM');
}

async function startAll(): Promise<void> {
  await network!.startCoordinator();
  for (const region of REGIONS) network!.startAgent(region);
}

/** Copies the database and the agents' folders, from and to their names with these suffixes. */
async function copyAll(from: string, to: string): Promise<void> {
  const name = new URL(network!.databaseUrl).pathname.slice(1);
  const admin = new pg.Client(new URL('/postgres', network!.databaseUrl).href);
  await admin.connect();
  await admin.query(`drop database if exists ${name}${to}`);
  await admin.query(`create database ${name}${to} template ${name}${from}`);
  await admin.end();
  for (const data of REGIONS.map((region) => network!.dataDirectory(region))) {
    await rm(data + to, { recursive: true, force: true });
    await cp(data + from, data + to, { recursive: true });
  }
}

/** Causes an incident, and resolves once the witnesses have cosigned it. */
async function outageOf(monitor: string): Promise<string> {
  const outages = new Outages(network!);
  await using target = await outages.watch(monitor);
  await outages.verdictOf(monitor, 'up');
  target.fail('all');
  const { id } = await outages.incidentOf(monitor, 'open');
  await network!.api.evidence(id);
  return id;
}

test.skipIf(because(NOT_BUILT, network === null))(
  'a rollback needs the backup and loses later data',
  async () => {
    const { api, rootFile } = network!;
    showLogsOnFailure(network!, REGIONS);
    const before = await outageOf('before');
    await stopAll();
    await copyAll('', '_backup');
    await switchTo(COORDINATOR);
    await startAll();
    const between = await outageOf('between');
    await stopAll();

    await switchTo(released!.coordinator);
    // Just after a release, the schema is still the same.
    if ((await countMigrations(ROOT)) > (await countMigrations(released!.folder)))
      await expect(network!.startCoordinator()).rejects.toThrow('written by a newer version');
    await copyAll('_backup', '');
    await startAll();
    await outageOf('after');
    expect((await api.call('GET', `/v1/incidents/${before}`)).status).toBe(200);
    expect((await api.call('GET', `/v1/incidents/${between}`)).status).toBe(404);
    const audit = [released!.cli, 'log', 'audit', '--root', rootFile];
    const env = { TM_URL: api.url, TM_TOKEN: api.token };
    expect((await promisify(execFile)(process.execPath, audit, { env })).stdout).toContain(
      'PASSED',
    );
  },
);
