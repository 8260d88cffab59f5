/**
 * An asynchronous failover loses a seeded stretch of the lives of several incidents, while two coordinators keep
 * running, or one is lost with the primary.
 */
// @module-tag scenario
// @module-tag timed
// @module-tag soak
import { readFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { verifyBundle } from '@trustmonitor/evidence';
import { nodeVerifier } from '@trustmonitor/evidence/node';
import type { RootFile } from '@trustmonitor/protocol';
import { type Loss } from '@trustmonitor/testkit/faults';
import { until } from '@trustmonitor/testkit/until';
import { expect, onTestFailed, onTestFinished, test } from 'vitest';
import { Rng } from '../sim/kernel/rng.ts';
import { isLongRun, listSeeds } from '../support/long-run.ts';
import { startReceiver, type Receiver } from '../support/receiver.ts';
import { hasPooler } from '../support/standby.ts';
import { startTarget, type Target } from '../support/target.ts';
import { startFailoverWorld, type FailoverWorld } from './support/failover.ts';
import { promisedMs, sampleLoss, say, scaled } from './support/scale.ts';

/** A seed draws the outages, how much is lost, and how long within `readOnlyMs` the standby waits for its promotion. */
const KINDS = [
  { kind: 'that is quick', readOnlyMs: [0, 3_000], isAudited: true },
  {
    kind: 'that is so slow that pages come from memory',
    readOnlyMs: [20_000, 25_000],
    signsGapEarly: true,
  },
  {
    kind: 'behind PgBouncer that loses a coordinator too',
    readOnlyMs: [0, 3_000],
    isPooled: true,
    losesLeader: true,
  },
] as const;
const SEEDS = listSeeds(scaled('failover', { full: 3, fast: 1, unit: 'seeds' }));
/** An audit can wait a minute for the agents, so a short run has one. */
const USUAL = { signsGapEarly: false, isPooled: false, losesLeader: false, isAudited: isLongRun };
/** vanished-primary.test.ts has the smallest twins in which packets are dropped. */
const CASES = SEEDS.flatMap((seed) =>
  sampleLoss('refused').flatMap((loss) => KINDS.map((one) => ({ seed, loss, ...USUAL, ...one }))),
);
const INTERVAL_MS = 2_000;
/** When the replication stops, and how much is lost at most. */
const [CUT_AT_MS, LOST_MS] = [7_000, 10_000];
/** Beyond its ticks: the rounds that confirm its changes, and those after a reload or a handover. */
const EXTRA_ROUNDS = 15;
/** An audit takes a second of CPU time. */
const AUDIT_EVERY_MS = 10_000;

interface Site {
  readonly id: string;
  readonly target: Target;
  /** It fails at the first of these times, and recovers at the second. */
  readonly changesAtMs: readonly number[];
}

interface Scene extends FailoverWorld {
  readonly sites: readonly Site[];
  /** The steps of the escalation. */
  readonly channels: readonly [Receiver, Receiver];
}

const soon = <T>(what: string, look: Parameters<typeof until<T>>[1], everyMs = 250) =>
  until(what, look, promisedMs(90_000), everyMs);

test.for(CASES)(
  'every outage is paged, escalates and resolves across an asynchronous failover $kind, with packets $loss, seed $seed',
  { timeout: 1_200_000 },
  async (
    { seed, loss, readOnlyMs: [least, most], signsGapEarly, isPooled, losesLeader, isAudited },
    { skip },
  ) => {
    if (isPooled && !hasPooler()) skip('pgbouncer is not installed');
    const rng = new Rng(seed, 'failover');
    const lostMs = rng.between(200, LOST_MS);
    const readOnlyMs = rng.between(least, most);
    const startedAt = performance.now();
    const scene = await setUp(rng, CUT_AT_MS + lostMs + readOnlyMs / 2, isPooled, loss);
    const { sites, network } = scene;
    const expectFewChecks = countChecks(sites);

    await Promise.all([...sites.map(live), failOver(scene, lostMs, readOnlyMs, losesLeader)]);
    const failing = sites.filter(({ changesAtMs }) => changesAtMs.length === 1);
    await expectPagedAndEscalated(scene, failing);
    const early = signsGapEarly ? await signGap(scene) : null;
    await restoreAll(scene);
    for (const { target } of sites) target.fail('all');
    await expectPagedAndEscalated(scene, sites);
    await restoreAll(scene);
    expectFewChecks();

    const hasGap = early ?? (await signGap(scene));
    await expectEvidence(scene);
    if (isAudited) await expectAudit(scene);
    expect([...network.running.values()].filter(({ isRunning }) => !isRunning)).toEqual([]);
    const seconds = Math.round((performance.now() - startedAt) / 1_000);
    say('failover', JSON.stringify({ seed, lostMs, readOnlyMs, isPooled, hasGap, seconds }));
  },
);

/** Each has one outage around the failover, and one after it. A third would count as flapping. */
function drawLives(rng: Rng, lastMs: number): number[][] {
  const anyTime = (): number => rng.below(lastMs);
  const lasting = (isLongRun ? [1, 2, 3] : [1]).map(() => [anyTime()]);
  const ending = (isLongRun ? [1, 2] : [1]).map(() => [
    rng.below(2_000),
    rng.between(CUT_AT_MS - 3_000, lastMs),
  ]);
  return [...lasting, ...ending, [anyTime(), anyTime()].toSorted((a, b) => a - b)];
}

async function setUp(
  rng: Rng,
  lastChangeMs: number,
  isPooled: boolean,
  loss: Loss,
): Promise<Scene> {
  const channels = [await startReceiver(), await startReceiver()] as const;
  const sites: Site[] = [];
  for (const [i, changesAtMs] of drawLives(rng, lastChangeMs).entries()) {
    sites.push({ id: `site-${i}`, target: await startTarget(), changesAtMs });
  }
  for (const one of [...channels, ...sites.map(({ target }) => target)])
    onTestFinished(() => one.close());
  onTestFailed(() => {
    for (const [i, { notifications }] of channels.entries()) {
      for (const one of notifications)
        say(`step ${i}`, `${one.type} ${one.incident} ${one.summary}`);
    }
  });
  const world = await startFailoverWorld({ way: isPooled ? 'pooler' : 'address', loss });
  const put = async (path: string, body: object): Promise<void> =>
    expect(await world.network.api.call('PUT', `/v1/${path}`, body)).toMatchObject({ status: 200 });
  for (const [i, { url }] of channels.entries()) {
    await put(`channels/step-${i}`, { id: `step-${i}`, type: 'webhook', url });
  }
  const escalate = [{ after: '3s', notify: ['step-1'] }];
  await put('routing', { notify: ['step-0'], escalate, groupInterval: '1s' });
  const pace = {
    interval: `${INTERVAL_MS}ms`,
    timeout: '2s',
    retries: 0,
    confirm: { rounds: 2, after: '1s' },
  };
  for (const { id, target } of sites)
    await put(`monitors/${id}`, { name: id, url: target.url, ...pace });
  await world.run('keys', 'vouch', '--root-key', rootKeyOf(world));
  await soon(
    'the standby to know that all are up',
    async () => (await world.onStandby.count('monitor_state', "verdict = 'up'")) === sites.length,
  );
  return { ...world, sites, channels };
}

const rootKeyOf = ({ network }: FailoverWorld): string =>
  join(dirname(network.rootFile), 'root.pem');

const live = ({ target, changesAtMs }: Site) =>
  Promise.all(changesAtMs.map((ms, i) => sleep(ms).then(() => target.fail(i === 0 ? 'all' : []))));

async function failOver(
  scene: Scene,
  lostMs: number,
  readOnlyMs: number,
  losesLeader: boolean,
): Promise<void> {
  await sleep(CUT_AT_MS);
  scene.stopReplication();
  await sleep(lostMs);
  await Promise.all([scene.losePrimary(), losesLeader && scene.network.coordinator.end('SIGKILL')]);
  await sleep(readOnlyMs);
  // As its supervisor would: a coordinator exits while a pooler still holds back new connections.
  const restart = () => scene.network.startCoordinator().then(() => true);
  await scene.promoteAndReload(
    async () => losesLeader && soon('the lost coordinator to start', restart),
  );
}

/** The monitor of each incident, or unrecorded outage, of which the channel's last message is no recovery. */
function listFiring({ notifications }: Receiver): Map<string, string> {
  const firing = new Map<string, string>();
  for (const { type, incident, monitor, topic, subjects = [] } of notifications) {
    if (type === 'incident.resolved') firing.delete(incident);
    else if (type.startsWith('incident.')) firing.set(incident, monitor?.id ?? '');
    for (const id of topic === 'outage.unrecorded' ? subjects : []) {
      if (type === 'monitoring.recovered') firing.delete(id);
      else firing.set(id, id);
    }
  }
  return firing;
}

async function expectPagedAndEscalated({ network, channels }: Scene, sites: readonly Site[]) {
  for (const { id } of sites) {
    const open = await soon(`an open incident of ${id}`, async () =>
      (await network.api.incidents(id)).data.find(({ state }) => state === 'open'),
    );
    await soon(`both steps to be paged for ${id}`, () =>
      channels.map(listFiring).every((firing) => firing.has(open.id) || firing.has(id)),
    );
  }
}

async function restoreAll({ sites, channels, onStandby }: Scene): Promise<void> {
  for (const { target } of sites) target.fail([]);
  await soon(
    'all incidents to be resolved',
    async () =>
      (await onStandby.count('incident', 'resolved_at is null')) +
        (await onStandby.count('monitor_state', "verdict = 'down'")) ===
      0,
  );
  await soon('every page to get its recovery', () =>
    channels.every((one) => listFiring(one).size === 0),
  ).catch((cause: unknown) => {
    throw new Error(`no recovery after ${channels.flatMap(listUnrecovered).join('; ')}`, { cause });
  });
}

/** The channel's messages about each outage that still fires. */
const listUnrecovered = (channel: Receiver, step: number): string[] =>
  [...listFiring(channel)].map(([key, monitor]) => {
    const own = channel.notifications.filter(
      ({ incident, subjects }) => incident === key || subjects?.includes(key) === true,
    );
    return `${own.map(({ type }) => type).join(', ')} of ${monitor} in step ${step}`;
  });

/** Returns a function that judges the requests since now. A round asks each region once at most. */
function countChecks(sites: readonly Site[]): () => void {
  const since = performance.now();
  const before = sites.map(({ target }) => new Map(target.requests));
  return () => {
    const most = (performance.now() - since) / INTERVAL_MS + EXTRA_ROUNDS;
    for (const [i, { id, target }] of sites.entries()) {
      for (const [region, count] of target.requests) {
        expect(count - (before[i]?.get(region) ?? 0), `${id} from ${region}`).toBeLessThan(most);
      }
    }
  };
}

/** False if no witness had cosigned any of the lost stretch. */
async function signGap(scene: Scene): Promise<boolean> {
  await soon('the API', () => scene.network.api.agents());
  const said = await scene.run('log', 'continue', '--root-key', rootKeyOf(scene));
  expect(said).toMatch(/have cosigned the continued log|no entries are missing/);
  return said.includes('have cosigned');
}

async function expectEvidence(scene: Scene): Promise<void> {
  const { api, rootFile } = scene.network;
  const root = JSON.parse(await readFile(rootFile, 'utf8')) as RootFile;
  // Few seeds put such a vote into an incident, so all batches are judged.
  const namesLostNote = `seen not in (select note_digest from checkpoint where cosigned is not null
                                      union select digest from recovered_note)`;
  expect(await scene.onStandby.count('batch', namesLostNote)).toBe(0);
  const incidents = await scene.onStandby.rows<{ id: string }>(
    "select id from incident where not summary ? 'isRecovered'",
  );
  for (const { id } of incidents) {
    const { checks } = verifyBundle(await api.evidence(id), root, { verifier: nodeVerifier });
    expect(checks.filter(({ ok }) => !ok)).toEqual([]);
  }
}

async function expectAudit(scene: Scene): Promise<void> {
  const audit = () => scene.run('log', 'audit', '--root', scene.network.rootFile);
  // What agents checked without the server arrives behind their live results.
  // Without a gap, agents send the lost batches again once they have been unproven for a minute.
  expect(await soon('the audit', audit, AUDIT_EVERY_MS)).toContain('PASSED');
}
