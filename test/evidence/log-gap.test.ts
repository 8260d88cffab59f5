/** The log goes on after a database is loaded from a copy that is older than what the witnesses saw. */
// @module-tag scenario
// @module-tag soak
import { execFile } from 'node:child_process';
import { copyFile, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { because, testPostgres } from '@trustmonitor/testkit';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, expect, test } from 'vitest';
import { Sql } from '../../packages/coordinator/test/support/database.ts';
import { showLogsOnFailure, startNetwork } from '../support/network.ts';
import { CLI } from '../support/program.ts';
import { canShiftClocks, shiftedMachines } from '../support/shifted-clock.ts';
import { AskedOutages } from './support/asked-outages.ts';

const REGIONS = ['ap-south', 'eu-west', 'us-east'];
const HOUR_MS = 3_600_000;
const DAY_MS = 24 * HOUR_MS;

const world = canShiftClocks ? shiftedMachines()('world') : null;
const network = await startNetwork({
  members: REGIONS.map((region) => ({ region, group: `provider-${region}` })),
  env: () => world?.env ?? {},
});
const { api } = network;
const scratch = await mkdtemp(join(tmpdir(), 'tm-e2e-gap-'));
const outages = new AskedOutages(network);
const target = await outages.watch('shop');
/** The customer's copy, from the first day. */
const ROOT_FILE = join(scratch, 'root.json');
const ROOT_KEY = join(dirname(network.rootFile), 'root.pem');
const DATABASE = new URL(network.databaseUrl).pathname.slice(1);
const BACKUP = `${DATABASE}_backup`;
await copyFile(network.rootFile, ROOT_FILE);
afterAll(async () => {
  await target.close();
  await rm(scratch, { recursive: true });
});

interface Ran {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

const offline = (...args: string[]): Promise<Ran> =>
  promisify(execFile)(process.execPath, [CLI, ...args], {
    cwd: scratch,
    env: { PATH: process.env['PATH'], TM_DATA_DIR: scratch, ...world?.env },
  }).then(
    (ran) => ({ code: 0, ...ran }),
    (error: unknown) => error as Ran,
  );

const tm = (...args: string[]) =>
  offline(...args, '--url', api.url, '--token-file', network.adminTokenFile);

async function said(running: Promise<Ran>, code = 0): Promise<string> {
  const { stdout, stderr, code: found } = await running;
  expect(found, stdout + stderr).toBe(code);
  return stdout + stderr;
}

async function copyDatabase(from: string, to: string): Promise<void> {
  const server = new Sql(testPostgres().url);
  try {
    await server.rows(`drop database if exists ${to} with (force)`);
    await server.rows(`create database ${to} template ${from}`);
  } finally {
    await server.close();
  }
}

async function whileStopped(work: () => Promise<void> | void): Promise<void> {
  await network.coordinator.end('SIGTERM');
  await work();
  await network.startCoordinator();
}

const backUp = () => whileStopped(() => copyDatabase(DATABASE, BACKUP));
const restore = () => whileStopped(() => copyDatabase(BACKUP, DATABASE));
const wait = (ms: number) => whileStopped(() => world?.age(ms));

/** An outage from its start to its end. Returns the incident's id. */
async function outage(): Promise<string> {
  const newest = async () => (await api.incidents('shop')).data[0];
  await outages.verdictOf('shop', 'up');
  target.fail('all');
  const { id } = await outages.until('shop', 'to have an incident', async () => {
    const incident = await newest();
    return incident?.state === 'open' && incident;
  });
  target.fail([]);
  await outages.until('shop', 'to recover', async () => (await newest())?.state === 'resolved');
  return id;
}

/** Saves an incident's evidence, and returns the file's name. */
function evidenceOf(id: string): Promise<string> {
  return until(`the evidence of ${id}`, async () => {
    const headers = {
      authorization: `Bearer ${(await readFile(network.adminTokenFile, 'utf8')).trim()}`,
    };
    const response = await fetch(`${api.url}/v1/incidents/${id}/evidence`, { headers });
    if (response.status !== 200) return null;
    await writeFile(join(scratch, `${id}.json`), await response.text());
    return `${id}.json`;
  });
}

const verify = (file: string) => offline('verify', file, '--root', ROOT_FILE);

let before = '';

test('a log that lacks nothing gets no gap', async () => {
  showLogsOnFailure(network, REGIONS);
  await said(tm('keys', 'vouch', '--root-key', ROOT_KEY));
  before = await outage();
  await evidenceOf(before);
  expect(await said(tm('log', 'continue'))).toContain('no entries are missing');
});

test('after the backup of an hour ago, alerts work at once and evidence follows the root key', async () => {
  showLogsOnFailure(network, REGIONS);
  await backUp();
  const lost = await outage();
  const lostFile = await evidenceOf(lost);
  world?.age(HOUR_MS);
  await restore();

  const meanwhile = await outage();
  const pending = await api.call('GET', `/v1/incidents/${meanwhile}/evidence`);
  expect([pending.status, pending.body.code]).toEqual([409, 'evidence.pending']);
  expect(await said(tm('log', 'continue'), 1)).toContain('--root-key');

  const continued = await said(tm('log', 'continue', '--root-key', ROOT_KEY));
  expect(continued).toContain(`The witnesses gave back incident ${lost} of shop`);
  expect(continued).toContain('The witnesses have cosigned the continued log');
  for (const id of [before, meanwhile]) {
    expect(await said(verify(await evidenceOf(id)))).toMatch(
      /missing entries in the log from \S+ to \S+/,
    );
  }
  await said(verify(lostFile));
  const online = tm('verify', lostFile, '--root', ROOT_FILE);
  expect(await said(online, 1)).toContain('the file is among the missing entries');
  const audit = await said(tm('log', 'audit', '--root', ROOT_FILE));
  expect(audit).toContain(`incident ${lost} of shop: opened`);
  expect(audit).toMatch(/PASSED: .* with 1 declaration of missing entries/);
  expect(await said(tm('log', 'continue'))).toContain('no entries are missing');
});

const shifting = test.skipIf(because('shifting clocks needs Linux and gcc', !canShiftClocks));

shifting(
  'after the backup of a week ago, the root signs five days later on another machine',
  async () => {
    showLogsOnFailure(network, REGIONS);
    await backUp();
    await evidenceOf(await outage());
    world?.age(7 * DAY_MS);
    await restore();
    const meanwhile = await outage();
    await said(tm('log', 'continue', '--request', 'request.json'));
    await wait(5 * DAY_MS);
    const beforeAnswer = await outage();
    const review = offline(
      'keys',
      'sign',
      'request.json',
      '--root-key',
      ROOT_KEY,
      '-o',
      'answer.json',
    );
    expect(await said(review)).toContain('The root declares missing entries');
    await said(tm('keys', 'publish', 'answer.json'));
    for (const id of [meanwhile, beforeAnswer]) await said(verify(await evidenceOf(id)));
    expect(await said(tm('log', 'audit', '--root', ROOT_FILE))).toContain(
      'with 2 declarations of missing entries',
    );
  },
);

shifting(
  'an outage on day 366 verifies after a late renewal, which the verifier shows',
  async () => {
    showLogsOnFailure(network, REGIONS);
    await wait(366 * DAY_MS);
    const late = await outage();
    expect(await said(verify(await evidenceOf(late)), 1)).toContain('keyring.expiry');
    const asked = await said(tm('keys', 'renew'), 1);
    expect(asked).toContain('--root-key');
    expect(asked).not.toMatch(/vouches|new key/);
    await wait(2 * HOUR_MS);
    expect(await said(tm('keys', 'renew', '--root-key', ROOT_KEY))).toContain(
      'covers the evidence',
    );
    expect(await said(verify(await evidenceOf(late)))).toContain('renewed late');
  },
);
