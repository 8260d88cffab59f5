/**
 * `npm run bench -- limits`: the longest stall of a real coordinator's event loop, for the worst input of each route.
 * `TM_BENCH_ROUTES` is a regular expression for the routes to try, and `TM_BENCH_COORDINATOR` another coordinator's script.
 *
 * Requests go one at a time, with input that is past its limits, or just within them and made to be slow. No check is
 * decided during a stall. A route that would connect to an address in its body is measured only up to its validation.
 */
import { readFile } from 'node:fs/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { ApiClient } from '../../packages/coordinator/test/support/api-client.ts';
import {
  NOWHERE,
  listRoutes,
  send,
  type Route,
} from '../../packages/coordinator/test/support/api-fields.ts';
import { startNetwork } from '../../test/support/network.ts';
import { DESCRIPTION, PAGES, listCalls, splitByKey } from './calls.ts';

const HEAP_MB = 768;
const METER = new URL('../../test/api-load/support/stall-meter.mjs', import.meta.url).href;
/** The meter reports a stall of this length or more, at its next tick. */
const NOTICED_MS = 20;
const findBoundMs = ({ isPublic }: Route): number => (isPublic ? 100 : 1_000);
/** They leave much behind, and every other route should meet the same small network. */
const LAST = ['POST /v2/enqueue', 'POST /alerts/{secret}', 'POST /v1/apply'];

let [stallMs, cpuMs] = [0, 0];
const script = process.env['TM_BENCH_COORDINATOR'];
const network = await startNetwork({
  members: [{ region: 'eu-west', group: 'eu-west' }],
  ...(script !== undefined && { coordinatorScript: script }),
  env: (name) =>
    name === 'coordinator'
      ? {
          NODE_OPTIONS: `--import ${METER} --max-old-space-size=${HEAP_MB}`,
          TM_GLOBALPING_URL: NOWHERE,
          TM_API_LIMITS: 'requests=1000000',
        }
      : {},
  onOutput(_name, text) {
    for (const [, ms, used] of text.matchAll(/^stall (\d+) (\d+)/gm))
      if (Number(ms) > stallMs) [stallMs, cpuMs] = [Number(ms), Number(used)];
  },
});
const { url, token } = network.api;
const say = (line: string) => process.stdout.write(`${line}\n`);

async function findWorst(route: Route) {
  const worst = { route, stallMs: 0, what: '', calls: 0, errors: [] as string[] };
  for (const call of listCalls(route)) {
    stallMs = 0;
    const startMs = performance.now();
    const { status, text } = await send(url, token, route, call);
    const tookMs = performance.now() - startMs;
    if (tookMs >= NOTICED_MS) await sleep(NOTICED_MS);
    worst.calls += 1;
    if (status >= 500 && !text.includes('source.over_limit')) worst.errors.push(call.what);
    if (stallMs > worst.stallMs) Object.assign(worst, { stallMs, what: call.what });
    if (stallMs >= findBoundMs(route) || worst.errors.at(-1) === call.what)
      say(`MISSED ${route.name}: ${call.what}: ${status}, stall ${stallMs} ms, CPU ${cpuMs} ms`);
  }
  return worst;
}

test('no input stalls the loop', async () => {
  const chosen = new RegExp(process.env['TM_BENCH_ROUTES'] ?? '');
  // Its first request builds it.
  const results = [await findWorst(DESCRIPTION)];
  const all = [...PAGES, ...(await listRoutes(new ApiClient(url, token))).flatMap(splitByKey)];
  const rank = ({ name }: Route) => LAST.indexOf(name);
  for (const route of all.toSorted((a, b) => rank(a) - rank(b))) {
    if (chosen.test(route.name)) results.push(await findWorst(route));
  }
  say('\n| route | token | longest stall, ms | its input |\n| --- | --- | --: | --- |');
  for (const { route, what, ...worst } of results.toSorted((a, b) => b.stallMs - a.stallMs)) {
    const ms = worst.stallMs || `under ${NOTICED_MS}`;
    say(`| ${route.name} | ${route.isPublic ? 'no' : 'yes'} | ${ms} | ${what} |`);
  }
  const status = await readFile(`/proc/${network.coordinator.pid}/status`, 'utf8');
  const peakMb = Math.round(Number(/VmHWM:\s+(\d+)/.exec(status)?.[1]) / 1_024);
  const calls = results.reduce((sum, one) => sum + one.calls, 0);
  say(`\n${calls} calls to ${results.length} routes. Peak memory: ${peakMb} MB.`);
  const missed = results.filter((one) => one.stallMs >= findBoundMs(one.route) || one.errors[0]);
  expect(missed.map(({ route }) => route.name)).toEqual([]);
});
