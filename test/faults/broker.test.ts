/** The broker crashes, loses its data, hangs, stays down or becomes unreachable. */
// @module-tag scenario
// @module-tag timed
// @module-tag soak
import { setTimeout as pause } from 'node:timers/promises';
import { LOSSES, startFaultProxy, type FaultProxy, type Loss } from '@trustmonitor/testkit/faults';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, beforeEach, expect, test } from 'vitest';
import { isLongRun } from '../support/long-run.ts';
import { showLogsOnFailure } from '../support/network.ts';
import { expectInvariants, footprint, type Footprint } from './support/invariants.ts';
import { limitFor, sampleLoss, say, scaled, promisedMs } from './support/scale.ts';
import { fragileBroker, type FragileServer } from './support/servers.ts';
import { DOWN, UP } from './support/truth.ts';
import { REGIONS, incidentOf, startWorld, verdict, watch } from './support/world.ts';

let broker!: FragileServer;
/** Each process reaches the broker through a separate proxy. */
const ways = new Map<string, FaultProxy>();
const world = await startWorld({
  broker: async (config) => {
    broker = await fragileBroker(config);
    for (const name of ['coordinator', ...REGIONS]) {
      ways.set(name, await startFaultProxy(broker.address));
    }
    return broker;
  },
  env: (name, usual) => ({ TM_NATS_URL: ways.get(name)!.through(usual['TM_NATS_URL']!) }),
});
afterAll(() => Promise.all([...ways.values()].map((way) => way.close())));
const { network, truth, receiver, sql } = world;
const { api } = network;

await watch(world, 'steady');
await watch(world, 'failing');
let before: Footprint;
beforeEach(async () => {
  showLogsOnFailure(network, REGIONS);
  before = await footprint(world);
});

/** Milliseconds until a newly opened round is decided. */
async function resumption(monitor: string, limitMs: number): Promise<number> {
  const began = performance.now();
  const since = Date.now();
  await until(
    `${monitor} to be decided about again`,
    async () =>
      (await sql.count(
        'any_round',
        "monitor = $1 and verdict <> 'unknown' and opened_at > to_timestamp($2::float8 / 1000)",
        [monitor, since],
      )) > 0
        ? true
        : null,
    limitMs,
  );
  return performance.now() - began;
}

/** One failure and recovery, which must produce exactly one incident. */
async function outage(): Promise<void> {
  const { data } = await api.incidents('failing');
  truth.set('failing', DOWN);
  await verdict(world, 'failing', 'down', promisedMs(60_000));
  truth.set('failing', UP);
  await verdict(world, 'failing', 'up', promisedMs(60_000));
  expect((await api.incidents('failing')).data).toHaveLength(data.length + 1);
}

/** With `dropped`, its machine vanishes, and nobody's connection is closed. */
async function loseBroker(loss: Loss): Promise<void> {
  if (loss === 'dropped') for (const way of ways.values()) way.down(loss);
  await broker.kill();
}

async function restoreBroker(): Promise<void> {
  await broker.startAgain();
  for (const way of ways.values()) way.up();
}

const KILLS = { full: 50, fast: 1, unit: 'kills' };
test.each(LOSSES)(
  'fault 1: the broker is killed -9 repeatedly, and packets are %s',
  async (loss) => {
    const taken: number[] = [];
    const count = scaled('fault 1', KILLS);
    for (let i = 0; i < count; i++) {
      // In the middle of an incident, too.
      if (i === Math.floor(count / 2)) truth.set('failing', DOWN);
      await loseBroker(loss);
      await restoreBroker();
      // Only unanswered pings reveal a silent connection.
      taken.push(await resumption('steady', promisedMs(loss === 'refused' ? 10_000 : 20_000)));
    }
    await verdict(world, 'failing', 'down', promisedMs(30_000));
    truth.set('failing', UP);
    say('fault 1', `decides again ${Math.round(Math.max(...taken))} ms after a start, at most`);
    await expectInvariants(world, 'fault 1', before);
  },
  limitFor(KILLS, 15_000),
);

test('fault 2: the broker loses its data directory', async () => {
  truth.set('failing', DOWN);
  const incident = await incidentOf(world, 'failing', 'open');
  await broker.kill();
  await broker.loseData();
  await broker.startAgain();
  truth.set('failing', UP);
  await verdict(world, 'failing', 'up', promisedMs(60_000));
  expect((await incidentOf(world, 'failing', 'resolved')).id).toBe(incident.id);
  await expectInvariants(world, 'fault 2', before);
});

const PAUSE = { full: 300, fast: 4, unit: 'seconds' };
test(
  'fault 3: the broker is paused',
  async () => {
    const longest = scaled('fault 3', PAUSE);
    for (const seconds of new Set([5, 30, longest].filter((each) => each <= longest))) {
      const incidents = (await api.incidents('steady')).data.length;
      broker.pause();
      await pause(seconds * 1_000);
      broker.resume();
      const took = await resumption('steady', 60_000);
      say('fault 3', `${seconds} s: decides again after ${Math.round(took)} ms`);
      expect((await api.incidents('steady')).data).toHaveLength(incidents);
    }
    if (isLongRun) await outage();
    await expectInvariants(world, 'fault 3', before);
  },
  limitFor(PAUSE, 1_500),
);

/** The second round of a failure comes 5 s after the first. */
const USUAL = { interval: '30s', confirm: { rounds: 2, after: '5s' } };
const USUAL_LIMIT_MS = promisedMs(1.5 * 30_000);

async function expectUsual(healedMs: number): Promise<void> {
  await incidentOf(world, 'usual', 'open', USUAL_LIMIT_MS);
  const tookMs = Math.round(performance.now() - healedMs);
  say('fault 4', `incident ${tookMs} ms after healing, of a monitor with an interval of 30 s`);
  expect(tookMs).toBeLessThan(USUAL_LIMIT_MS);
  truth.set('usual', UP);
}

const GONE = { full: 600, fast: 8, unit: 'seconds' };
test.each(sampleLoss('dropped'))(
  'fault 4: the broker is down while a target fails, and packets are %s',
  async (loss) => {
    const hasUsual = isLongRun && loss === 'refused';
    if (hasUsual) await watch(world, 'usual', USUAL);
    const earlier = receiver.notifications.length;
    const downFor = scaled('fault 4', GONE) * 1_000;
    const began = performance.now();
    await loseBroker(loss);
    truth.set('failing', DOWN);
    if (hasUsual) truth.set('usual', DOWN);
    await until(
      'a message about the monitoring itself',
      () => receiver.notifications.slice(earlier).find(({ type }) => type === 'monitoring.unknown'),
      promisedMs(60_000),
    );
    say('fault 4', `self-alert after ${Math.round(performance.now() - began)} ms`);
    expect(
      receiver.notifications.slice(earlier).filter(({ monitor }) => monitor !== undefined),
    ).toEqual([]);
    await pause(Math.max(0, downFor - (performance.now() - began)));
    await restoreBroker();
    const healed = performance.now();
    await incidentOf(world, 'failing', 'open', promisedMs(30_000));
    say('fault 4', `incident ${Math.round(performance.now() - healed)} ms after healing`);
    if (hasUsual) await expectUsual(healed);
    truth.set('failing', UP);
    await verdict(world, 'failing', 'up', promisedMs(60_000));
    await expectInvariants(world, 'fault 4', before);
  },
  limitFor(GONE, 1_000),
);

const CUT = { full: 600, fast: 3, unit: 'seconds' };
test(
  'fault 10: one region is cut off from the broker',
  async () => {
    const seconds = scaled('fault 10', CUT);
    // Cut only the upstream direction, so that unreceipted results pile up in the spool.
    ways.get('eu-west')!.inject({ timeout: { timeoutMs: 0 } }, 'upstream');
    truth.set('failing', DOWN);
    const incident = await incidentOf(world, 'failing', 'open');
    expect(incident.regionsDown).toEqual(['ap-south', 'us-east']);
    await pause(seconds * 1_000);
    ways.get('eu-west')!.heal();
    truth.set('failing', UP);
    await verdict(world, 'failing', 'up', promisedMs(60_000));
    await expectInvariants(world, 'fault 10', before);
    const disordered = await sql.rows(
      `select * from (select agent, seq, received_at, lag(received_at) over
                        (partition by agent order by seq) as before
           from batch
          -- Repeated results let live ones pass.
          where digest not in (select batch from result where round::text like '%-7fff-bfff-%')) b
        where agent = 'eu-west-1' and received_at < before - interval '5 seconds'`,
    );
    expect(disordered, 'batches that came long before those ahead of them').toEqual([]);
  },
  limitFor(CUT, 1_000),
);

const FLAPPING = { full: 600, fast: 6, unit: 'seconds' };
test.each(sampleLoss('refused'))(
  'fault 15: links flap every 3 s, and packets are %s',
  async (loss) => {
    const seconds = scaled('fault 15', FLAPPING);
    for (let i = 0; i < seconds / 3; i++) {
      const flapping = [...ways.values()].filter((_, at) => (at + i) % 2 === 0);
      for (const way of flapping) {
        if (i % 4 < 2) way.down(loss);
        else way.inject({ resetPeer: { timeoutMs: 0 } });
      }
      await pause(1_500);
      for (const way of flapping) {
        way.up();
        way.heal();
      }
      await pause(1_500);
    }
    for (const child of network.running.values()) expect(child.isRunning).toBe(true);
    await outage();
    await expectInvariants(world, 'fault 15', before);
  },
  limitFor(FLAPPING, 1_000),
);
