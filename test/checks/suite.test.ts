/** A large suite on real processes, beside a real outage; and the screenshots of a failed browser check. */
// @module-tag scenario
// @module-tag soak
// @module-tag timed
import { execFile } from 'node:child_process';
import { readdir, readFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { because } from '@trustmonitor/testkit';
import pg from 'pg';
import { expect, test } from 'vitest';
import { openSite, writeMonitors } from '../../packages/cli/test/support/suite.ts';
import { missing } from '../../packages/probes/test/support/browsing.ts';
import { promisedMs } from '../faults/support/scale.ts';
import { showLogsOnFailure, startNetwork } from '../support/network.ts';
import { CLI } from '../support/program.ts';
import { TriggeredOutages } from '../support/triggered-outages.ts';

const REGIONS = ['ap-south', 'eu-west', 'us-east'];

const network = await startNetwork({
  members: REGIONS.map((region) => ({ region, group: region })),
  env: (name) => ({
    TM_BROWSER: name === 'eu-west' ? 'auto' : 'off',
    TM_LOOP_DELAY_LIMIT_MS: '5000',
  }),
});
const remote = ['--url', network.api.url, '--token-file', network.adminTokenFile];

function check(file: string, args: readonly string[]) {
  const startedAt = performance.now();
  return new Promise<{ code: unknown; output: string; ms: number }>((resolve) => {
    const all = [CLI, 'check', '--file', file, ...args];
    execFile(process.execPath, all, { cwd: dirname(file) }, (error, stdout, stderr) =>
      resolve({
        code: error?.code ?? 0,
        output: stderr + stdout,
        ms: performance.now() - startedAt,
      }),
    );
  });
}

async function countStored(): Promise<number> {
  const database = new pg.Client(network.databaseUrl);
  await database.connect();
  const { rowCount } = await database
    .query(
      `select from result where monitor = 'one-off-check' and round::text in (select subject from audit)
       union all select from capture`,
    )
    .finally(() => database.end());
  return rowCount!;
}

const listPages = (url: string) =>
  Array.from({ length: 200 }, (_, i) => ({ id: `page-${i}`, url: `${url}/page/${i}` }));

test.each([
  ['locally', ['--local'], 200, 10_000],
  ['from three regions', remote, 600, 20_000],
])('200 checks end soon %s', async (_where, args, requests, limitMs) => {
  showLogsOnFailure(network, REGIONS);
  const { url, seen } = await openSite();
  const { code, output, ms } = await check(await writeMonitors(listPages(url)), args);
  expect([code, output]).toEqual([0, expect.stringContaining('200 of 200 passed')]);
  expect(seen).toHaveLength(requests);
  expect(ms).toBeLessThan(promisedMs(limitMs));
  expect(await countStored()).toBe(0);
});

test('an outage is confirmed while a suite holds all its slots at the same server', async () => {
  const outages = new TriggeredOutages(network);
  const held: (() => void)[] = [];
  const full: PromiseWithResolvers<void> = Promise.withResolvers();
  let [isDown, isHolding] = [false, true];
  const { url } = await openSite((request, response) => {
    if (request.url === '/live') response.writeHead(isDown ? 500 : 200).end();
    else if (!isHolding) response.end();
    else if (held.push(() => response.end()) === 15 * REGIONS.length) full.resolve();
  });
  await outages.watch('live', { url: `${url}/live` });
  const suite = check(await writeMonitors(listPages(url)), [...remote, '--timeout', '4m']);
  await full.promise;
  isDown = true;
  await outages.trigger('live');
  await outages.incidentOf('live', 'open');
  isHolding = false;
  for (const answer of held) answer();
  expect(await suite).toMatchObject({ code: 0 });
});

test.skipIf(because(missing, missing !== '')).each([
  ['local', ['--local']],
  ['eu-west', remote],
])('a failed browser check of a preview leaves the screenshot from %s', async (region, args) => {
  const preview = await openSite((_request, response) =>
    response.writeHead(200, { 'content-type': 'text/html' }).end('<h1>Oops</h1>'),
  );
  const live = await openSite();
  const page = { type: 'browser', url: live.url, interval: '5m', timeout: '2m', retries: 0 };
  const file = await writeMonitors([
    { id: 'shows', ...page, steps: [{ expect: { text: 'Oops' } }] },
    { id: 'buy', ...page, steps: [{ open: `${live.url}/buy` }], assertions: ['status == 201'] },
  ]);
  const { code, output } = await check(file, [...args, '--base-url', preview.url]);
  expect([code, output]).toEqual([1, expect.stringContaining('1 of 2 failed: buy')]);
  const folder = join(dirname(file), 'screenshots');
  expect(await readdir(folder)).toEqual([`buy.${region}.jpg`]);
  expect((await readFile(join(folder, `buy.${region}.jpg`))).toString('hex', 0, 3)).toBe('ffd8ff');
  expect([live.seen, await countStored()]).toEqual([[], 0]);
});
