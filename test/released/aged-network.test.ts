/**
 * A real coordinator and its witnesses live through years of changes to the fleet. Each outage verifies by the first
 * day's fingerprint.
 */
// @module-tag scenario
// @module-tag soak
import { execFile } from 'node:child_process';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { promisify } from 'node:util';
import {
  KeyRingMemory,
  readProof,
  rootFingerprint,
  verifyKeyRings,
  warnOfRingLimits,
} from '@trustmonitor/evidence';
import { nodeVerifier, readVerifyPage } from '@trustmonitor/evidence/node';
import type { SignedRing, SystemResource } from '@trustmonitor/protocol';
import { until } from '@trustmonitor/testkit/until';
import { expect, onTestFinished, test } from 'vitest';
import { SELF_CHECK_TIMES } from '../../packages/coordinator/src/notifying/self-monitoring/self-check/self-check.ts';
import { Ageing } from '../../packages/coordinator/test/support/ageing.ts';
import { THREE, testNetwork } from '../../packages/coordinator/test/support/network.ts';
import { findChromium, startChromium } from '../support/chromium.ts';
import { isLongRun } from '../support/long-run.ts';
import { CLI } from '../support/program.ts';

const SITES = isLongRun ? 200 : 10;
/** The versions of the key ring under which the shop fails. */
const OUTAGES = isLongRun ? [2, 130, 256, 257, 500, 1_000, 1_500, 2_001] : [2, 256, 257];
const SLOW = { timeout: 1_800_000 };

const network = await testNetwork(THREE, { hasLog: true });
const { sql, keys } = network;
const firstRings = await readFile(keys.keyringFile);
const ageing = new Ageing(network);
const fingerprint = rootFingerprint(ageing.root);
const memory = new KeyRingMemory();
const incidents: string[] = [];

const run = promisify(execFile);
const verifyBy = (cli: string, file: string) =>
  run(process.execPath, [cli, 'verify', file, '--root', fingerprint]);

async function save(name: string, bytes: Uint8Array): Promise<string> {
  await writeFile(join(keys.folder, name), bytes);
  return join(keys.folder, name);
}

async function downloadVerified(path: string): Promise<Buffer> {
  const bytes = Buffer.from(JSON.stringify(await until(path, () => network.api.get(path))));
  const { report, key } = readProof(
    bytes,
    { known: fingerprint, offered: [] },
    { verifier: nodeVerifier, memory },
  );
  expect(report.checks.filter(({ ok }) => !ok)).toEqual([]);
  expect([key?.state, report.grade?.level]).toEqual(['known', 2]);
  return bytes;
}

/** The long run prints the size of an evidence file as the key ring grows, and how long it takes to verify. */
function note(figure: string): void {
  if (isLongRun) process.stderr.write(`${figure}\n`);
}

async function timed<T>(what: string, work: () => Promise<T>): Promise<T> {
  const startedAt = performance.now();
  const done = await work();
  note(`${what}: ${Math.round(performance.now() - startedAt)} ms`);
  return done;
}

test('each outage verifies by the fingerprint of the first day, then and later', SLOW, async () => {
  await network.start();
  await ageing.vouch();
  await network.watch('shop');
  for (const version of OUTAGES) {
    while (ageing.ring.version < version) await ageing.change(SITES);
    await network.trigger('shop', 'down');
    const path = `/v1/incidents/${(await network.api.incidentOf('shop', 'open')).id}/evidence`;
    await network.trigger('shop', 'up');
    incidents.push(path);
    await until(
      'its markers',
      async () => (await sql.count('log_marker')) === 2 * incidents.length,
    );
    for (const earlier of incidents.slice(0, -1)) await downloadVerified(earlier);
    const file = await downloadVerified(path);
    expect(file.length).toBeLessThan(50_000 + version * 2_500);
    expect(await downloadVerified(`${path}?small=true`)).toEqual(file);
    note(`version ${version}, ${ageing.ring.document.keys.length} keys: ${file.length} bytes`);
  }
  expect(warnOfRingLimits(ageing.ring)).toEqual([]);
});

test(
  'a coordinator starts from the file or the database, and verifies its evidence',
  SLOW,
  async () => {
    const { version, digest } = ageing.ring;
    await timed('restart', () => network.restart());
    const period = `from=${(await network.api.monitor('shop')).createdAt}&to=${new Date().toISOString()}`;
    await downloadVerified(`/v1/monitors/shop/report?${period}`);
    await network.stop();
    await writeFile(keys.keyringFile, firstRings);
    await timed('start from the database', () =>
      network.start({}, { selfCheckTimes: SELF_CHECK_TIMES }),
    );
    const check = await until(
      'its check',
      async () => (await network.api.get<SystemResource>('/v1/system')).stored?.evidenceCheck,
    );
    expect(check).toMatchObject({
      verified: [
        `version ${version} of the keys`,
        expect.stringContaining('incident'),
        'the newest report of shop',
      ],
      failure: null,
    });
    await timed('download', () => network.api.get(incidents[0]!));
    const list = (query: string) =>
      network.api.get<SignedRing[]>(`/.well-known/trustmonitor/keyring.json?${query}`);
    expect(verifyKeyRings(await list(''), ageing.root, nodeVerifier).digest).toBe(digest);
    expect(await list('newest=true')).toEqual([ageing.ring.toEnvelope()]);
    expect((await list('')).filter((one) => 'payload' in one)).toHaveLength(1);
  },
);

test('the command and the page verify the newest file', SLOW, async ({ skip }) => {
  const file = join(keys.folder, 'newest.json');
  const api = ['--url', network.api.url, '--token-file', network.config.adminTokenFile];
  await run(process.execPath, [CLI, 'evidence', 'latest', '--small', '-o', file, ...api]);
  await network.stop();
  await timed('command', () => verifyBy(CLI, file));
  const chromium = findChromium();
  if (chromium === null) return skip('Chromium is not installed');
  const browser = await startChromium(chromium);
  onTestFinished(() => browser.close());
  const page = await browser.newPage();
  await page.goto(pathToFileURL(await save('verify.html', await readVerifyPage())).href);
  await page.setInputFiles('#root-file', keys.rootFile);
  await page.locator('#root-state', { hasText: 'Network' }).waitFor(SLOW);
  await page.setInputFiles('#bundle-file', file);
  expect(await timed('page', () => page.locator('#verdict').textContent(SLOW))).toBe('Verified');
});
