/**
 * Two coordinators and three agents of the previous release are upgraded one after another, as docs/reference/upgrades.md says.
 * One outage lasts throughout. As each process stops, another begins, and the one before it ends.
 */
// @module-tag scenario
import { SHARD_COUNT, shardOf } from '@trustmonitor/protocol';
import { because, createTestDatabase } from '@trustmonitor/testkit';
import { until } from '@trustmonitor/testkit/until';
import { expect, onTestFailed, onTestFinished, test } from 'vitest';
import { startInboxes } from '../../packages/coordinator/test/support/inboxes.ts';
import { PREVIOUS } from '../../scripts/judges/releases.mjs';
import { succeed } from '../support/installed.ts';
import type { Replica } from '../support/launch.ts';
import { startNetwork } from '../support/network.ts';
import { Outages } from '../support/outages.ts';
import { AGENT, CLI, COORDINATOR } from '../support/program.ts';
import type { Target } from '../support/target.ts';
import { NOT_BUILT, releasedProgram } from './program.ts';

const REGIONS = ['ap-south', 'eu-west', 'us-east'];
const STEPS = ['first-coordinator', 'second-coordinator', ...REGIONS];
const HALF = SHARD_COUNT / 2;

/** Each outage is of two monitors, one of each coordinator. */
const nameMonitors = (outage: string): string[] =>
  [true, false].map((isLow) =>
    Array.from({ length: 64 }, (_, i) => `${outage}-${i}`).find(
      (id) => shardOf(id) < HALF === isLow,
    )!,
  );
const IDS = ['throughout', ...STEPS].flatMap(nameMonitors);

const released = releasedProgram();
const upgraded = new Set<string>();
const network =
  released &&
  (await startNetwork({
    members: REGIONS.map((region) => ({ region, group: region })),
    databaseUrl: (await createTestDatabase()).url,
    coordinatorScript: released.coordinator,
    agentScript: (region) => (upgraded.has(region) ? AGENT : released.agent),
  }));
const { pager, pages } = await startInboxes();

/** Each monitor has a pager of its own, so that no page stands in for another. */
const nameRoutingKey = (id: string): string => IDS.indexOf(id).toString(16);

/** Such as `trigger resolve`, for each of its incidents. Notices have other keys. */
const listPages = (id: string): string[] =>
  Object.entries(pages(nameRoutingKey(id))).flatMap(([key, actions]) =>
    /^[\da-f-]{36}$/.test(key) ? actions : [],
  );

async function awaitPages(outage: string, action: 'trigger' | 'resolve'): Promise<void> {
  for (const id of nameMonitors(outage))
    await until(`the ${action} of ${id}`, () => listPages(id).join().includes(action));
}

async function awaitSharing({ api }: Replica): Promise<void> {
  await expect
    .poll(async () => (await fetch(`${api.url}/readyz`)).text())
    .toContain(`${HALF} of ${SHARD_COUNT} shards`);
}

test.skipIf(because(NOT_BUILT, network === null))(
  'every outage is paged once, gets its recovery, and has evidence',
  async () => {
    const { rootFile, running } = network!;
    onTestFailed(
      () => void process.stderr.write([...running.values()].map(({ log }) => log).join('\n')),
    );
    const coordinators: Replica[] = [
      { process: network!.coordinator, api: network!.api },
      await network!.startReplica(),
    ];
    await awaitSharing(coordinators[1]!);
    const listVersions = async () =>
      (await coordinators[0]!.api.agents()).data.map(({ version }) => version);
    expect(await listVersions()).toEqual(REGIONS.map(() => PREVIOUS));

    const targets = new Map<string, Target>();
    await network!.api.call('PUT', '/v1/routing', { groupInterval: '0s' });
    const before = new Outages(network!);
    for (const id of IDS) {
      await network!.api.call('PUT', `/v1/channels/${id}`, pager(id, nameRoutingKey(id)));
      const target = await before.watch(id, { interval: '6s', alerts: [{ notify: id }] });
      onTestFinished(() => target.close());
      targets.set(id, target);
    }
    for (const id of IDS) await before.verdictOf(id, 'up');
    const fail = (outage: string, regions: 'all' | []) => {
      for (const id of nameMonitors(outage)) targets.get(id)!.fail(regions);
    };
    fail('throughout', 'all');
    await awaitPages('throughout', 'trigger');

    async function upgradeCoordinator(index: number): Promise<void> {
      await coordinators[index]!.process.end('SIGTERM');
      coordinators[index] = await network!.startReplica(COORDINATOR);
      await awaitSharing(coordinators[index]);
    }
    async function upgradeAgent(region: string): Promise<void> {
      await network!.agent(region).end('SIGTERM');
      upgraded.add(region);
      network!.startAgent(region);
      await until(
        `the new agent of ${region}`,
        async () =>
          (await listVersions()).filter((one) => one !== PREVIOUS).length === upgraded.size,
      );
    }
    for (const [i, step] of STEPS.entries()) {
      const last = STEPS[i - 1];
      fail(step, 'all');
      if (last !== undefined) fail(last, []);
      await (REGIONS.includes(step) ? upgradeAgent(step) : upgradeCoordinator(i));
      await awaitPages(step, 'trigger');
      if (last !== undefined) await awaitPages(last, 'resolve');
    }
    expect(nameMonitors('throughout').map(listPages)).toEqual([['trigger'], ['trigger']]);
    for (const outage of ['throughout', STEPS.at(-1)!]) {
      fail(outage, []);
      await awaitPages(outage, 'resolve');
    }

    expect(IDS.map((id) => [id, listPages(id)])).toEqual(
      IDS.map((id) => [id, ['trigger resolve']]),
    );
    const { api } = coordinators[0]!;
    const after = new Outages({ api, rootFile });
    for (const id of IDS) {
      const { data } = await api.incidents(id);
      expect(data, id).toMatchObject([{ state: 'resolved' }]);
      const evidence = await api.evidence(data[0]!.id);
      for (const cli of [CLI, released!.cli])
        expect(await after.verify(evidence, {}, cli), id).toMatchObject({ code: 0 });
    }
    const env = { TM_URL: api.url, TM_TOKEN: api.token };
    expect((await succeed(['log', 'audit', '--root', rootFile], env)).said).toContain('PASSED');
  },
);
