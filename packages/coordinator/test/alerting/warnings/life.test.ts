/** A warning's life in a real coordinator: restarts, edits, silences, dependencies and deletion. */
import type {
  Result,
  SilenceResource,
  WarningDetail,
  WarningResource,
} from '@trustmonitor/protocol';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, beforeEach, expect, test } from 'vitest';
import { emptyObservation } from '../../../../probes/src/observation.ts';
import { testNetwork } from '../../support/network.ts';
import { startReceiver } from '../../support/receiver.ts';

const network = await testNetwork();
await network.start();
const receiver = await startReceiver();
afterAll(() => receiver.close());
beforeEach(() => network.showLogsOnFailure());
await network.api.call('PUT', '/v1/channels/ops', {
  body: { id: 'ops', type: 'webhook', url: receiver.url },
});

const QUICK = { warnings: { moved: '0s' } };

function endOn(id: string, ...redirects: string[]): void {
  const response = { ...emptyObservation(), redirects };
  network.behave(id, (job, agent): Result[] => [agent.resultOf(job, { response })]);
}

/** A monitor that has learnt its usual site. */
async function settled(id: string, settings = {}): Promise<void> {
  endOn(id);
  await network.api.create(id, { ...QUICK, ...settings });
  await until(
    'its memory',
    async () => (await network.sql.count('warning_memory', 'monitor = $1', [id])) > 0,
  );
}

const warningOf = (id: string, state: WarningResource['state']) =>
  until(`a warning of ${id} that is ${state}`, async () => {
    const path = `/v1/warnings?monitor=${id}&state=${state}`;
    return (await network.api.get<{ data: WarningResource[] }>(path)).data[0];
  });

async function expectMessages(id: string, ...types: string[]): Promise<void> {
  const sent = () =>
    receiver.messages
      .filter(({ body }) => (body['monitor'] as { id: string } | undefined)?.id === id)
      .map(({ body }) => body['type']);
  await until(`${types.length} messages of ${id}`, () => sent().length >= types.length);
  expect(sent()).toEqual(types);
}

const heldBy = ({ id }: WarningResource) =>
  until('a hold', async () => {
    const { alerts } = await network.api.get<WarningDetail>(`/v1/warnings/${id}`);
    return alerts[0]?.held;
  });

test('a move during a restart is seen, and its warning outlives another restart and an edit', async () => {
  await settled('shop');
  await network.stop();
  endOn('shop', 'https://parked.example/');
  await network.start();
  const { id } = await warningOf('shop', 'open');
  await expectMessages('shop', 'warning.opened');

  await network.restart();
  await network.api.create('shop', { ...QUICK, retries: 3 });
  const rounds = async () => (await network.api.rounds('shop')).data.length;
  const before = await rounds();
  await until('more rounds', async () => (await rounds()) >= before + 4);
  expect(await warningOf('shop', 'open')).toMatchObject({ id });

  endOn('shop');
  expect(await warningOf('shop', 'resolved')).toMatchObject({ id });
  await expectMessages('shop', 'warning.opened', 'warning.resolved');
});

test.concurrent.each([
  ['paused', { enabled: false }, 'paused was paused'],
  ['off', { warnings: 'off' }, 'this kind of warning was turned off'],
  ['deleted', null, 'deleted was deleted'],
])('it resolves when its monitor is %s', async (id, change, resolution) => {
  await settled(id);
  endOn(id, 'https://parked.example/');
  await expectMessages(id, 'warning.opened');
  if (change === null) await network.api.call('DELETE', `/v1/monitors/${id}`);
  else await network.api.create(id, change);
  expect(await warningOf(id, 'resolved')).toMatchObject({ resolution });
  await expectMessages(id, 'warning.opened', 'warning.resolved');
});

test.concurrent('a silence holds it until the silence ends', async () => {
  await settled('quiet');
  const body = {
    match: { monitors: ['quiet'] },
    until: '2999-01-01T00:00:00.000Z',
    reason: 'moving',
  };
  const silence = await network.api.call<SilenceResource>('POST', '/v1/silences', { body });
  endOn('quiet', 'https://parked.example/');
  expect(await heldBy(await warningOf('quiet', 'open'))).toMatchObject({ kind: 'silence' });
  await expectMessages('quiet');
  await network.api.call('DELETE', `/v1/silences/${silence.body.id}`);
  await expectMessages('quiet', 'warning.opened');
});

test.concurrent('a dependency that is down holds it', async () => {
  network.voteAll('gateway', 'down');
  await network.api.create('gateway');
  await expectMessages('gateway', 'incident.opened');
  await settled('behind', { dependsOn: ['gateway'] });
  endOn('behind', 'https://parked.example/');
  expect(await heldBy(await warningOf('behind', 'open'))).toMatchObject({
    kind: 'inhibition',
    by: 'gateway',
  });
  await expectMessages('behind');
});

test('the time that a problem has lasted outlives a restart and an edit', async () => {
  const settings = { degradedAfter: '100ms', warnings: { slow: '1h' } };
  network.behave('slow', (job, agent) => [agent.resultOf(job, { durationMs: 200 })]);
  await network.api.create('slow', settings);
  const suspected = "monitor = 'slow' and kind = 'slow' and memory <> 'null'";
  await until(
    'a suspicion',
    async () => (await network.sql.count('warning_memory', suspected)) > 0,
  );
  await network.stop();
  await network.sql.rows(
    `update warning_memory set memory = jsonb_set(memory, '{0,sinceMs}', $1) where ${suspected}`,
    [Date.now() - 3_600_000],
  );
  await network.start();
  await network.api.create('slow', { ...settings, labels: { team: 'shop' } });
  await expectMessages('slow', 'warning.opened');
});
