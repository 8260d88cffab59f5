/** A coordinator that starts after an asynchronous failover knows nothing of the lost messages until a peer restores them. */
// @module-tag scenario
// @module-tag soak
import { until } from '@trustmonitor/testkit/until';
import { expect, onTestFinished, test } from 'vitest';
import { startReceiver } from '../support/receiver.ts';
import { startTarget } from '../support/target.ts';
import { startFailoverWorld } from './support/failover.ts';
import { promisedMs } from './support/scale.ts';

const soon = <T>(what: string, look: Parameters<typeof until<T>>[1]) =>
  until(what, look, promisedMs(90_000));

test('a page that is repeated after its recovery gets another recovery', async () => {
  const [receiver, target] = [await startReceiver(), await startTarget()];
  for (const one of [receiver, target]) onTestFinished(() => one.close());
  const world = await startFailoverWorld({ way: 'address', loss: 'refused', coordinators: 1 });
  const { network, onStandby } = world;
  const survivor = (await network.startReplica()).process;
  const put = async (path: string, body: object): Promise<void> =>
    expect(await network.api.call('PUT', `/v1/${path}`, body)).toMatchObject({ status: 200 });
  const listSteps = (): string[] =>
    receiver.notifications.flatMap(({ type }) => /^incident\.(.+)/.exec(type)?.[1] ?? []);
  const received = (...steps: string[]) =>
    soon(steps.join(', '), () => listSteps().join().startsWith(steps.join()));
  await put('channels/ops', { id: 'ops', type: 'webhook', url: receiver.url });
  await put('routing', { notify: ['ops'], groupInterval: '1s' });
  const pace = { interval: '2s', timeout: '2s', retries: 0, confirm: { rounds: 2, after: '1s' } };
  await put('monitors/shop', { name: 'shop', url: target.url, ...pace });

  receiver.answerWith(503);
  target.fail('all');
  await soon('a refused page that the standby has', async () => {
    const isWaiting = "incident is not null and phase = 'backoff'";
    return onStandby.count('outbox', `${isWaiting} and next_attempt_at > now() + interval '500ms'`);
  });
  world.stopReplication();
  receiver.answerWith(204);
  await received('opened');
  target.fail([]);
  await received('opened', 'resolved');
  await soon('the delivery of the recovery to be known', async () => {
    const { body } = await network.api.call<{ data: { state: string; type: string }[] }>(
      'GET',
      '/v1/channels/ops/deliveries',
    );
    return body.data.some(
      ({ type, state }) => type === 'incident.resolved' && state === 'delivered',
    );
  });

  survivor.signal('SIGSTOP');
  onTestFinished(() => survivor.signal('SIGCONT'));
  await Promise.all([world.losePrimary(), network.coordinator.end('SIGKILL')]);
  await onStandby.rows('select pg_promote()');
  await network.startCoordinator();
  await received('opened', 'resolved', 'opened');
  survivor.signal('SIGCONT');

  await received('opened', 'resolved', 'opened', 'resolved');
  expect(listSteps().at(-1)).toBe('resolved');
});
