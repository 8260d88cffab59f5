/** A seed gives each of five regions another trouble at once: four bad links, and agents that come and go. */
// @module-tag scenario
// @module-tag timed
// @module-tag soak
import type { RegionResource } from '@trustmonitor/protocol';
import { because } from '@trustmonitor/testkit';
import { startInternet, whyNoInternet } from '@trustmonitor/testkit/internet';
import { startHttpTarget } from '@trustmonitor/testkit/targets';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, beforeAll, describe, expect, onTestFailed, test } from 'vitest';
import { NOT_BUILT, releasedProgram } from '../released/program.ts';
import { Rng } from '../sim/kernel/rng.ts';
import { listSeeds } from '../support/long-run.ts';
import { Outages } from '../support/outages.ts';
import { startJoinedNetwork } from './support/joined-network.ts';
import { promisedMs, say, scaled } from './support/scale.ts';

const REGIONS = ['eu-west', 'us-east', 'ap-south', 'sa-east', 'eu-north'];
const DIRECT = ['us-east', 'sa-east'];
/** The namespace of the agents that come and go. */
const POOL = 'pool';
const BACK_WITHIN_MS = 30_000;
/** A dead connection takes every second job, so a few answers prove nothing. */
const ROUNDS_IN_A_ROW = 15;
const SEEDS = listSeeds(scaled('bad links', { full: 10, fast: 1, unit: 'seeds' }));

const released = releasedProgram();
const why = whyNoInternet() ?? (released === null ? NOT_BUILT : null);
const there = why === null ? await startThere() : null;
let shopStatus = 200;

async function startThere() {
  const internet = await startInternet([...REGIONS, POOL]);
  for (const region of REGIONS) internet.limitSendBuffers(region, 4_096);
  const network = await startJoinedNetwork(internet, REGIONS, DIRECT);
  const site = await startHttpTarget();
  afterAll(() => site.close());
  return { ...network, internet, site, outages: new Outages(network) };
}

const readRegion = async (name: string): Promise<RegionResource> =>
  (await there!.api.call<RegionResource>('GET', `/v1/regions/${name}`)).body;

/** How long until the region has its vote, and answers every check of the monitor that has its name. */
async function timeRecovery(region: string, sinceMs: number): Promise<number> {
  await until(
    `${region} to have its vote`,
    async () => (await readRegion(region)).quarantine === null,
    undefined,
    500,
  );
  const releasedMs = Date.now();
  const findStreak = async () => {
    const { data } = await there!.api.rounds(region);
    const rounds = data.filter(({ openedAt }) => Date.parse(openedAt) > sinceMs).toReversed();
    const marks = rounds.map(({ verdict }) => (verdict === 'up' ? '+' : '-')).join('');
    return rounds[marks.indexOf('+'.repeat(ROUNDS_IN_A_ROW))];
  };
  const first = await until(`${region} to answer every check`, findStreak, undefined, 2_000);
  return Math.max(releasedMs, Date.parse(first.openedAt)) - sinceMs;
}

/** The shop fails and recovers, and the released verifier accepts the evidence. */
async function proveOutage(): Promise<void> {
  const { api, outages } = there!;
  shopStatus = 503;
  const { id } = await outages.incidentOf('shop', 'open');
  shopStatus = 200;
  await until(
    'the recovery',
    async () => (await api.incident(id)).state === 'resolved',
    undefined,
    500,
  );
  const { code, stderr } = await outages.verify(await api.evidence(id), {}, released!.cli);
  expect(code, stderr).toBe(0);
}

/** Returns the function that scales in: the machines vanish, and close no connection. */
async function scaleOut(region: string, names: readonly string[]): Promise<() => Promise<void>> {
  const { internet, processes, invite, startAgent } = there!;
  const token = await invite(region, { reusable: true, limit: names.length });
  for (const name of names) startAgent(name, region, POOL, { TM_JOIN_TOKEN: token });
  await until(
    'the new agents',
    async () => (await readRegion(region)).alive > names.length,
    undefined,
    500,
  );
  return async () => {
    internet.swallow(POOL, 'broker');
    for (const name of names) {
      expect(processes.get(name)!.isRunning, name).toBe(true);
      await processes.get(name)!.end('SIGKILL');
      processes.delete(name);
    }
  };
}

describe.skipIf(because(why ?? '', there === null))('bad links', () => {
  beforeAll(async () => {
    const { api, internet, site, outages, enrol } = there!;
    await enrol();
    const url = await internet.reach('target', site.url);
    const everywhere = { interval: '3s', timeout: '3s', confirm: { rounds: 2, after: '1s' } };
    const monitors = [
      { id: 'shop', url: await internet.host('shop.test', () => shopStatus), ...everywhere },
      { id: 'blog', url: await internet.host('blog.test', () => 200), ...everywhere, mode: 'all' },
      ...REGIONS.map((id) => ({ id, url, regions: [id], interval: '1s', timeout: '1s' })),
    ];
    for (const monitor of monitors) {
      const { status, body } = await api.call('POST', '/v1/monitors', {
        name: monitor.id,
        ...monitor,
      });
      expect(status, body.detail).toBe(201);
    }
    for (const { id } of monitors) await outages.verdictOf(id, 'up');
    await until(
      'the shop’s rule to be logged',
      async () => (await api.call('GET', '/log/monitors/shop')).status === 200,
      undefined,
      500,
    );
  });

  test.each(SEEDS)(
    'seed %i: agents come back in time, and every outage is proven',
    async (seed) => {
      const { api, internet, processes } = there!;
      onTestFailed(
        () => void process.stderr.write([...processes.values()].map(({ log }) => log).join('\n')),
      );
      const rng = new Rng(seed);
      const left = [...REGIONS];
      const draw = (): string => left.splice(rng.below(left.length), 1)[0]!;
      const [dropped, stalled, shrunk, readdressed, elastic] = [
        draw(),
        draw(),
        draw(),
        draw(),
        draw(),
      ];
      const expectBack = async (
        region: string,
        trouble: string,
        sinceMs: number,
      ): Promise<void> => {
        const tookMs = await timeRecovery(region, sinceMs);
        const way = DIRECT.includes(region) ? 'the broker’s port' : 'the gateway';
        say('bad links', `seed ${seed}: ${region}, ${trouble}, by ${way}: back after ${tookMs} ms`);
        expect(tookMs, trouble).toBeLessThan(promisedMs(BACK_WITHIN_MS));
      };

      const scaleIn = await scaleOut(elastic, [`${POOL}-${seed}-a`, `${POOL}-${seed}-b`]);
      internet.swallow(dropped, 'broker', 'target', 'canary', 'names');
      internet.shrink(shrunk, rng.pick([1_280, 1_400]));
      // After these two, new connections work at once.
      const brokenAtMs = Date.now();
      internet.stall(stalled);
      internet.readdress(readdressed);
      // Three regions are left, so the outage needs the vote of the one that has scaled out.
      await Promise.all([
        expectBack(stalled, 'stalled', brokenAtMs),
        expectBack(readdressed, 'readdressed', brokenAtMs),
        proveOutage(),
        until('the quarantine', async () => (await readRegion(dropped)).quarantine, undefined, 500),
      ]);

      const healedAtMs = Date.now();
      await scaleIn();
      for (const region of [dropped, shrunk]) internet.heal(region);
      await Promise.all([
        expectBack(dropped, 'dropped', healedAtMs),
        expectBack(shrunk, 'shrunk', healedAtMs),
        expectBack(elastic, 'scaled in', healedAtMs),
        proveOutage(),
      ]);

      expect([...processes].flatMap(([name, { isRunning }]) => (isRunning ? [] : name))).toEqual(
        [],
      );
      for (const healthy of ['blog', ...REGIONS])
        expect((await api.incidents(healthy)).data).toEqual([]);
      const moved = (await api.agents()).data.find(({ agent }) => agent === `${readdressed}-1`);
      expect(moved?.addresses).toEqual([internet.addressOf(readdressed)]);
      for (const place of [stalled, POOL]) internet.heal(place);
    },
  );
});
