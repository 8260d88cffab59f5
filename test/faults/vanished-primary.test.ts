/**
 * The primary is lost while its standby is behind. One outage has begun and one has ended in the lost seconds, and a
 * third begins with the loss. People hear of each once, and checks and the API go on.
 */
// @module-tag scenario
// @module-tag timed
// @module-tag soak
import { setTimeout as sleep } from 'node:timers/promises';
import { until } from '@trustmonitor/testkit/until';
import { within } from '@trustmonitor/timeouts';
import { expect, onTestFailed, onTestFinished, test } from 'vitest';
import { startReceiver } from '../../packages/coordinator/test/support/receiver.ts';
import { isLongRun, sampleFirst } from '../support/long-run.ts';
import { hasPooler } from '../support/standby.ts';
import { startTarget, type Target } from '../support/target.ts';
import { startFailoverWorld, type FailoverWorld } from './support/failover.ts';
import { promisedMs, say } from './support/scale.ts';

/** `promoted`: at once, or only when the third outage has paged from memory. */
const CASES = [
  { way: 'hosts', loss: 'dropped', promoted: 'early' },
  { way: 'pooler', loss: 'dropped', promoted: 'late' },
  { way: 'hosts', loss: 'dropped', promoted: 'late' },
  { way: 'pooler', loss: 'dropped', promoted: 'early' },
  { way: 'hosts', loss: 'refused', promoted: 'early' },
  { way: 'pooler', loss: 'refused', promoted: 'late' },
] as const;
const PACE = { interval: '1s', timeout: '1s', retries: 0, confirm: { rounds: 2, after: '1s' } };
/** An interval, the confirmation, and a second to route and send. */
const USUAL_MS = 3_000;
const NAMES = ['steady', 'begun', 'ended', 'during'] as const;
type Name = (typeof NAMES)[number];

const soon = <T>(what: string, look: Parameters<typeof until<T>>[1], limitMs = 60_000) =>
  until(what, look, promisedMs(limitMs), 100);

test.for(sampleFirst(CASES, 2))(
  'each outage pages once when packets to the primary are $loss, by $way, promoted $promoted',
  { timeout: 900_000 },
  async ({ way, loss, promoted }, { skip }) => {
    if (way === 'pooler' && !hasPooler()) skip('pgbouncer is not installed');
    const world = await startFailoverWorld({ way, loss, coordinators: isLongRun ? 3 : 2 });
    const { network, onStandby } = world;
    const { targets, count, listTypes } = await setUp(world);
    const heard = (name: Name, what: 'down' | 'up', limitMs?: number) =>
      soon(`${name} to be notified as ${what}`, () => count(name, what), limitMs);
    targets.ended.fail('all');
    await heard('ended', 'down');
    await soon('the standby to know of that page', () =>
      onStandby.count('outbox', "channel = 'chat-ended' and delivered_at is not null"),
    );
    world.stopReplication();
    targets.begun.fail('all');
    targets.ended.fail([]);
    await Promise.all([heard('begun', 'down'), heard('ended', 'up')]);
    await world.alertsCopied();

    const stopWatching = watchService(world, targets.steady);
    const lostAt = performance.now();
    await world.losePrimary();
    targets.during.fail('all');
    const paged = heard('during', 'down', USUAL_MS + 10_000).then(() => performance.now() - lostAt);
    if (promoted === 'late') {
      await paged;
      const read = network.api.call('GET', '/v1/monitors/steady');
      expect(await within(promisedMs(5_000), read, () => 'no answer')).toMatchObject({
        status: 503,
      });
    }
    const promotedAt = performance.now();
    await Promise.all([paged, world.promoteAndReload()]);
    const reloadMs = Math.round(performance.now() - promotedAt);
    for (const id of ['begun', 'during'])
      await soon(`an incident of ${id}`, () =>
        onStandby.count('incident', 'monitor = $1 and resolved_at is null', [id]),
      );
    await soon('the lost recovery to be stored again', async () =>
      (await network.api.incidents('ended')).data.every(({ state }) => state === 'resolved'),
    );
    const { refused, unready, pauseMs } = await stopWatching();
    const figures = { pagedMs: Math.round(await paged), reloadMs, pauseMs, refused };
    say('failover', JSON.stringify({ way, loss, promoted, ...figures }));

    await soon('the program to hear of the new incident', () => listTypes('begun').length >= 2);
    // A repeated page would leave before its recovery.
    for (const name of ['begun', 'during'] as const) targets[name].fail([]);
    await Promise.all([heard('begun', 'up'), heard('during', 'up')]);
    expect(NAMES.map((name) => count(name, 'down'))).toEqual([0, 1, 1, 1]);
    expect(count('ended', 'up')).toBe(1);
    expect(listTypes('ended')).toEqual(['incident.opened', 'incident.resolved']);
    // A program follows incidents by their ids, so it hears the lost one open, and its successor.
    expect(listTypes('begun').filter((type) => !type.endsWith('resolved'))).toEqual([
      'incident.opened',
      'incident.opened',
    ]);
    expect({ refused, unready }).toEqual({ refused: 0, unready: 0 });
    expect(pauseMs).toBeLessThan(promisedMs(10_000));
  },
);

/** Each monitor has a chat of its own, so that no page stands for two of them. */
async function setUp({ network: { api }, onStandby }: FailoverWorld) {
  const receiver = await startReceiver();
  onTestFinished(() => receiver.close());
  onTestFailed(() => {
    for (const { atMs, path, body } of receiver.messages)
      say(path, `${new Date(atMs).toISOString()} ${String(body['text'] ?? body['summary'])}`);
  });
  const put = async (path: string, body: object): Promise<void> =>
    expect(await api.call('PUT', `/v1/${path}`, body)).toMatchObject({ status: 200 });
  await put('routing', { groupInterval: '0s' });
  const targets = {} as Record<Name, Target>;
  for (const name of NAMES) {
    const target = (targets[name] = await startTarget());
    onTestFinished(() => target.close());
    const channels = { [`chat-${name}`]: 'slack', [`program-${name}`]: 'webhook' };
    for (const [id, type] of Object.entries(channels))
      await put(`channels/${id}`, { id, type, url: `${receiver.url}/${id}` });
    const alerts = Object.keys(channels).map((notify) => ({ notify }));
    await put(`monitors/${name}`, { name, url: target.url, alerts, ...PACE });
  }
  await soon(
    'the standby to know that all are up',
    async () => (await onStandby.count('monitor_state', "verdict = 'up'")) === NAMES.length,
  );
  const count = (name: Name, what: 'down' | 'up'): number => {
    const words =
      what === 'down'
        ? `${name} is down`
        : `${name} is up again|No longer reported as down: ${name}`;
    const texts = receiver.of(`/hook/chat-${name}`).map(({ body }) => String(body['text']));
    return texts.filter((text) => new RegExp(words).test(text)).length;
  };
  const listTypes = (name: Name): string[] =>
    receiver
      .of(`/hook/program-${name}`)
      .map(({ body }) => String(body['type']))
      .filter((type) => type.startsWith('incident.'));
  return { targets, count, listTypes };
}

/**
 * Returns a function that ends the watch. That gives the requests that an API did not answer, how often a load balancer
 * found no coordinator ready, and the longest time without a check.
 */
function watchService({ apis }: FailoverWorld, target: Target) {
  const watch = { isOn: true, refused: 0, unready: 0, pauseMs: 0 };
  onTestFinished(() => void (watch.isOn = false));
  const countChecks = (): number => [...target.requests.values()].reduce((a, b) => a + b, 0);
  const ended = (async () => {
    let last = { checks: countChecks(), at: performance.now() };
    while (watch.isOn) {
      for (const { url } of apis) {
        const answer = fetch(`${url}/healthz`).then((one) => one.text().then(() => one.ok));
        if (!(await answer.catch(() => false))) watch.refused += 1;
      }
      watch.pauseMs = Math.max(watch.pauseMs, Math.round(performance.now() - last.at));
      if (countChecks() > last.checks) last = { checks: countChecks(), at: performance.now() };
      await sleep(100);
    }
  })();
  const balanced = (async () => {
    while (watch.isOn) {
      const answers = await Promise.all(apis.map((api) => api.call('GET', '/readyz?scope=api')));
      if (answers.every(({ status }) => status !== 200)) watch.unready += 1;
      await sleep(100);
    }
  })();
  // A test that fails earlier ends the coordinators first.
  balanced.catch(() => undefined);
  return async () => {
    watch.isOn = false;
    await Promise.all([ended, balanced]);
    return watch;
  };
}
