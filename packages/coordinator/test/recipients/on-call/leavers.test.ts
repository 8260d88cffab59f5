/** An alert does not wait for somebody who can no longer act on it. */
import { until } from '@trustmonitor/testkit/until';
import { afterAll, beforeEach, expect, test } from 'vitest';
import { testNetwork } from '../../support/network.ts';
import { joined } from '../../support/people.ts';
import { startReceiver } from '../../support/receiver.ts';
import { addSource, callOk, firing } from '../../support/sources.ts';

const network = await testNetwork();
await network.start();
const { api, sql } = network;
const receiver = await startReceiver();
afterAll(() => receiver.close());
beforeEach(() => network.showLogsOnFailure());

const countPages = (text: string): number =>
  receiver
    .of('/hook/ops')
    .filter(({ body }) => !/acknowledged|^monitoring/.test(String(body['type'])))
    .filter(({ body }) => JSON.stringify(body).includes(text)).length;
const countAcknowledged = () => sql.count('alert', `state -> 'acknowledged' <> 'null'`);

test('a new role ends the acknowledgements outside it, and a removal ends all', async () => {
  const ops = { id: 'ops', type: 'webhook', url: `${receiver.url}/ops` };
  await callOk(api, 'PUT', '/v1/channels/ops', ops);
  await callOk(api, 'PUT', '/v1/teams/pay', { selector: { labels: { team: 'pay' } } });
  const ada = await joined(api, 'ada@example.com', { role: 'responder' });
  const source = await addSource(api, 'infra');
  await source.send(firing('DiskFull'), firing('CardsFail', { team: 'pay' }));
  const paths = (await source.listOpen()).map(({ id }) => `/v1/warnings/${id}`);
  for (const [id, team] of Object.entries({ till: 'pay', wiki: 'office' })) {
    network.voteAll(id, 'down');
    await api.create(id, { labels: { team } });
    paths.push(`/v1/incidents/${(await api.incidentOf(id, 'open')).id}`);
  }
  const names = ['DiskFull', '"id":"wiki"', 'CardsFail', '"id":"till"'];
  await until('the first pages', () => names.every((name) => countPages(name) > 0));
  for (const path of paths) await callOk(ada, 'POST', `${path}/ack`, {});
  await expect.poll(countAcknowledged).toBe(4);

  const roles = [{ role: 'responder', team: 'pay' }];
  await callOk(api, 'PUT', '/v1/users/ada@example.com/roles', { roles });
  await until('two pages again', () => names.slice(0, 2).every((name) => countPages(name) > 1));
  expect(await countAcknowledged()).toBe(2);

  await callOk(api, 'DELETE', '/v1/users/ada@example.com');
  await until('all pages again', () => names.every((name) => countPages(name) > 1));
  expect(await countAcknowledged()).toBe(0);
  expect((await source.listOpen()).map(({ acknowledged }) => acknowledged)).toEqual([null, null]);
});
