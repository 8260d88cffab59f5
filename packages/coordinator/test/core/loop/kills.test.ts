/**
 * A coordinator dies at each statement between the votes on an outage or a recovery and their notifications. Its connections
 * are cut at that point, so it stores nothing more, and its successor shares no memory with it.
 * `test/faults/coordinators.test.ts` does the same to real processes.
 */
// @module-tag scenario
import { until } from '@trustmonitor/testkit/until';
import { afterAll, expect, test } from 'vitest';
import { testNetwork } from '../../support/network.ts';
import { startPostgresProxy, type PostgresProxy } from '../../support/postgres-proxy.ts';
import { startReceiver } from '../../support/receiver.ts';
import { StatementWatch, type KillPoint } from '../../support/statements.ts';
import { expectVerified } from '../../support/verify.ts';

let proxy!: PostgresProxy;
const network = await testNetwork(undefined, {
  movesClock: true,
  databaseUrl: async (url) => (proxy = await startPostgresProxy(url)).url,
});
const { sql } = network;
const receiver = await startReceiver();
const statements = new StatementWatch();
afterAll(async () => {
  statements.close();
  await network.close();
  await Promise.all([proxy.close(), receiver.close()]);
});

/** As a receiver sees them that drops a repeated id. */
function listNotified(monitor: string): unknown[] {
  const unique = new Map(receiver.messages.map(({ id, body }) => [id, body]));
  return [...unique.values()]
    .flatMap((body) => (body['alerts'] as (typeof body)[] | undefined) ?? [body])
    .filter((body) => (body['monitor'] as { id: string } | undefined)?.id === monitor)
    .map(({ type }) => type);
}

/** One monitor fails while the one that failed last recovers. Each has one outage, so none is flapping. */
class Change {
  static #count = 0;
  readonly recovering = `site-${Change.#count}`;
  readonly failing = `site-${++Change.#count}`;

  async start(): Promise<void> {
    network.voteAll(this.failing, 'down');
    network.voteAll(this.recovering, 'up');
    const loop = network.coordinator.loop();
    await until(
      'its monitors',
      () => loop.monitors.get(this.failing) && loop.monitors.get(this.recovering),
    );
    for (const id of [this.failing, this.recovering]) loop.hasten(id);
  }

  async isDelivered(): Promise<boolean> {
    if (listNotified(this.failing).length < 1 || listNotified(this.recovering).length < 2)
      return false;
    return (await sql.count('outbox_turn')) === 0;
  }

  async expectOnce(): Promise<void> {
    expect(listNotified(this.failing)).toEqual(['incident.opened']);
    expect(listNotified(this.recovering)).toEqual(['incident.opened', 'incident.resolved']);
    const { data } = await network.api.incidents(this.recovering);
    expect(data.map(({ state }) => state)).toEqual(['resolved']);
    await expectVerified(network, data[0]!.id);
    await network.api.call('DELETE', `/v1/monitors/${this.recovering}`);
  }
}

/** Returns whether the coordinator came to the point. */
async function playChange(point: KillPoint | null): Promise<boolean> {
  const change = new Change();
  await network.watch(change.failing);
  let stopped: Promise<void> | undefined;
  statements.passed.clear();
  if (point !== null) {
    statements.arm(point, () => {
      proxy.cut();
      stopped = network.stop().catch(() => undefined);
    });
  }
  await change.start();
  await until(
    'its death or the messages',
    async () => stopped !== undefined || change.isDelivered(),
  );
  statements.disarm();
  if (stopped !== undefined) {
    await stopped;
    await takeOver(change);
  }
  if (point !== null) await change.expectOnce();
  return stopped !== undefined;
}

/** The points that three changes in a row pass, which leaves out those of most background jobs. */
async function listPoints(): Promise<Map<string, KillPoint>> {
  const changes: Map<string, KillPoint>[] = [];
  while (changes.length < 3) {
    await playChange(null);
    changes.push(new Map(statements.passed));
  }
  return new Map([...changes[0]!].filter(([where]) => changes.every((one) => one.has(where))));
}

async function takeOver(change: Change): Promise<void> {
  proxy.restore();
  await sql.rows(
    `with gone as (update coordinator set expires_at = now()) update shard set expires_at = now()`,
  );
  await network.start();
  for (const agent of network.agents) agent.resend();
  await change.start();
  await network.trigger([change.failing, change.recovering]);
  await network.fastForwardUntil('the messages', () => change.isDelivered());
}

test(
  'fault 16: each outage and recovery is stored and notified once, wherever it dies',
  { timeout: 1_200_000 },
  async () => {
    network.showLogsOnFailure();
    await network.start();
    const ops = { id: 'ops', type: 'webhook', url: receiver.url };
    expect((await network.api.call('PUT', '/v1/channels/ops', { body: ops })).status).toBe(200);
    await network.watch('site-0');
    await network.trigger('site-0', 'down');
    const points = await listPoints();

    const reached: string[] = [];
    for (const [where, point] of points) {
      const isReached = await playChange(point).catch((cause: unknown) => {
        throw new Error(`after a death ${where}`, { cause });
      });
      if (isReached) reached.push(where);
    }
    process.stderr.write(`fault 16: died at ${reached.length} of ${points.size} points\n`);
    // Which statements a turn needs also depends on the votes that it finds.
    expect(reached.length).toBeGreaterThan(points.size / 2);
    for (const text of ['insert_results', 'insert into incident', 'insert into outbox'])
      expect(reached.join('\n')).toContain(text);

    const receipts = network.agents.flatMap((agent) => agent.receipts);
    expect(receipts.filter(({ status }) => status === 'refused')).toEqual([]);
    const committed = [
      ...new Set(receipts.filter(({ status }) => status === 'committed').map(({ batch }) => batch)),
    ];
    expect(await sql.count('batch', "encode(digest, 'hex') = any($1)", [committed])).toBe(
      committed.length,
    );
  },
);
