/** What customers and colleagues read of an incident group, by the command line and a real coordinator. */
import type { DeclaredIncident } from '@trustmonitor/protocol';
import { expect, test } from 'vitest';
import { testNetwork } from '../../../../coordinator/test/support/network.ts';
import { tm } from '../../support/harness.ts';

const network = await testNetwork();
await network.start();
const { api } = network;
const env = { TM_URL: api.url, TM_TOKEN: await network.token(), NO_COLOR: '1' };
const incidents = (...args: string[]) => tm(['incidents', ...args], { env });
async function json<T = DeclaredIncident>(...args: string[]): Promise<T> {
  const { stdout, stderr } = await incidents(...args, '--json');
  expect(stderr).toBe('');
  return JSON.parse(stdout) as T;
}
const put = (id: string, fields: object) =>
  api.call('PUT', `/v1/status-pages/${id}`, { body: { id, title: id, ...fields } });
const visit = async (path: string) => (await fetch(`${api.url}/status/${path}`)).text();
const summaryOf = async (page: string): Promise<unknown> =>
  JSON.parse(await visit(`${page}/api/v2/summary.json`));

test('an update on a gateway that no page shows reaches the one entry of its dependants', async () => {
  const fail = async (id: string, settings = {}) => {
    network.voteAll(id, 'down');
    await api.create(id, settings);
    return (await api.incidentOf(id, 'open')).id;
  };
  const gateway = await fail('hidden-gateway');
  const behind = { group: 'Behind', dependsOn: ['hidden-gateway'] };
  const [cart, stock] = [await fail('cart', behind), await fail('stock', behind)];
  await network.stored();
  const entries = async () =>
    (await api.call('GET', `/v1/public-incidents?incident=${gateway}`)).body;
  expect(await entries()).toEqual({ data: [] });
  await put('behind', { groups: [{ name: 'Behind', select: { groups: ['Behind'] } }] });
  await json('update', gateway, 'A bad release.', '--phase', 'identified');
  expect(await entries()).toMatchObject({ data: [{ page: 'behind', outages: 2, updates: 1 }] });
  expect(await summaryOf('behind')).toMatchObject({
    status: { description: 'All systems are down' },
    incidents: [{ id: cart, name: '2 services are down', status: 'identified' }],
  });
  for (const path of [
    '',
    'feed.atom',
    'api/v2/incidents.json',
    `incidents/${cart}.html`,
    `incidents/${stock}.html`,
  ]) {
    const text = await visit(`behind/${path}`);
    expect(text).toContain('A bad release.');
    expect(text).not.toMatch(new RegExp(`hidden-gateway|${gateway}`));
  }

  await api.call('POST', `/v1/incidents/${cart}/ack`, {
    body: { group: true, note: 'Eve did it' },
  });
  expect((await incidents('postmortem', stock, '--internal')).stdout).toMatch(
    /hidden-gateway failed.*2 more with it.*stock \(depends on hidden-gateway\).*Acknowledged by .*Eve did it/s,
  );
  const { stdout: published } = await incidents('postmortem', stock);
  expect(published).toContain('A bad release.');
  expect(published).toMatch(/2 services are down .*\n\nAffects: (?:cart, stock|stock, cart)\n/);
  expect(published).not.toMatch(/hidden-gateway|Eve/);

  await expect
    .poll(async () => (await api.incidentOf('cart', 'open')).cause)
    .toMatch(/^Likely "hidden-gateway", which it depends on/);

  const mail = await fail('mail', { group: 'Behind' });
  const { id } = await json(
    'add',
    'Release',
    '--page',
    'behind',
    '--incident',
    gateway,
    '--incident',
    mail,
  );
  const members = async () =>
    (await api.call<{ members: unknown[] }>('GET', `/v1/incidents/${cart}/group`)).body.members;
  expect(await members()).toHaveLength(4);
  expect(await summaryOf('behind')).toMatchObject({
    incidents: [{ id, components: [{}, {}, {}] }],
  });
  await json('edit', id, '--incident', gateway);
  expect(await members()).toHaveLength(3);
  expect(await summaryOf('behind')).toMatchObject({ incidents: [{ id: mail }, { id }] });
});
