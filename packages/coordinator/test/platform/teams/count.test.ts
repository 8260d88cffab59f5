import { expect, test } from 'vitest';
import { testNetwork } from '../../support/network.ts';

const network = await testNetwork();
await network.start();
const { api } = network;

test('saving a team answers with the number of monitors that its selector takes in', async () => {
  const labels = { counted: 'yes' };
  const monitor = { name: 'Counted', url: 'http://127.0.0.1:9/', enabled: false, labels };
  expect((await api.call('POST', '/v1/monitors', { body: monitor })).status).toBe(201);
  const team = await api.call('PUT', '/v1/teams/counted', { body: { selector: { labels } } });
  expect(team.body).toMatchObject({ id: 'counted', monitors: 1 });
});
