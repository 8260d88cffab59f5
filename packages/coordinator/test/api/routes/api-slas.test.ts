/** SLAs with a selector, through the API and in a file. */
import { REFUSE_LOSSES, type NamedSlaResource } from '@trustmonitor/protocol';
import { afterAll, expect, test } from 'vitest';
import { ApiClient } from '../../support/api-client.ts';
import { testNetwork } from '../../support/network.ts';
import { startSmtp } from '../../support/smtp.ts';
import { callOk } from '../../support/sources.ts';

const network = await testNetwork();
await network.start();
const { api } = network;
const smtp = await startSmtp();
afterAll(smtp.close);
const email = { channel: 'mail', to: ['owner@bakery.example'] };
const bakery = { name: 'Bakery', selector: { groups: ['Bakery'] }, email, statusPage: 'crumb' };
const page = { id: 'crumb', title: 'Crumb', groups: [{ name: 'Sites', select: bakery.selector }] };
const show = (id: string) => api.get<NamedSlaResource>(`/v1/slas/${id}`);

test('a file holds one with its channel and page, and it follows its group', async () => {
  const file = { owner: 'clients', monitors: [], slas: [bakery] };
  expect((await api.call('POST', '/v1/plan', { body: file })).body).toMatchObject({
    errors: expect.arrayContaining([
      expect.objectContaining({ pointer: '/slas/0/email/channel' }),
      expect.objectContaining({ pointer: '/slas/0/statusPage' }),
    ]),
  });
  await callOk(api, 'POST', '/v1/apply', {
    ...file,
    channels: [smtp.channel],
    statusPages: [page],
  });
  expect(await show('bakery')).toMatchObject({ owner: 'clients', monitors: [] });
  await api.create('bread', { enabled: false, group: 'Bakery' });
  await api.create('lawyer', { enabled: false, group: 'Law firm' });
  expect((await show('bakery')).monitors).toEqual(['bread']);

  const rename = {
    action: 'move',
    ids: ['bread'],
    group: 'Crumb',
    renameGroup: true,
    includeOwned: true,
  };
  await callOk(api, 'POST', '/v1/bulk', rename);
  expect(await show('bakery')).toMatchObject({
    monitors: ['bread'],
    spec: { name: 'Crumb', selector: { groups: ['Crumb'] } },
  });
  const deleted = await api.call('DELETE', '/v1/channels/mail');
  expect([deleted.status, deleted.text]).toEqual([409, expect.stringContaining('bakery')]);
  await callOk(api, 'POST', '/v1/apply', { ...file, slas: [], prune: true });
  expect((await api.call('GET', '/v1/slas/bakery')).status).toBe(404);
});

test('two SLAs with different terms for a monitor say so at once, until it has its own', async () => {
  await api.create('dentist', { enabled: false, group: 'Dentist' });
  for (const [name, below] of Object.entries({ gold: 99.9, silver: 99 })) {
    const credits = [{ below, credit: 10 }];
    await callOk(api, 'POST', '/v1/slas', { name, selector: { groups: ['Dentist'] }, credits });
  }
  expect((await show('silver')).next.error).toContain('gold and silver both select dentist');
  await callOk(api, 'PUT', '/v1/monitors/dentist/sla', { credits: [{ below: 98, credit: 5 }] });
  expect((await show('silver')).next.error).toBeNull();
});

test('who may not edit channels cannot change what is mailed, or to whom', async () => {
  await callOk(api, 'PUT', '/v1/channels/mail', smtp.channel);
  const mailed = { name: 'Mailed', selector: { groups: ['Mailed'] }, email };
  await callOk(api, 'POST', '/v1/slas', mailed);
  const { token } = await callOk<{ token: string }>(api, 'POST', '/v1/tokens', {
    name: 'monitors',
    scopes: ['monitors:read', 'monitors:write'],
  });
  const limited = new ApiClient(api.url, token);
  const statuses: number[] = [];
  for (const change of [
    { selector: {}, client: null },
    { selector: {}, client: 'mailed' },
    { client: null },
    { email: { ...email, to: ['x@example.com'] } },
    { minCoverage: 99 },
  ])
    statuses.push(
      (await limited.call('PUT', '/v1/slas/mailed', { body: { ...mailed, ...change } })).status,
    );
  expect(statuses).toEqual([403, 403, 403, 403, 200]);
});

test('an SLA takes the new name of its group only if it had the old one', async () => {
  await api.create('bikes', { enabled: false, group: 'Velo' });
  const selector = { groups: ['Velo'] };
  await callOk(api, 'POST', '/v1/slas', { name: 'Velo', selector });
  await callOk(api, 'POST', '/v1/slas', { name: 'Premium', selector });
  const rename = { action: 'move', ids: ['bikes'], group: 'Cycles', renameGroup: true };
  await callOk(api, 'POST', '/v1/bulk', rename);
  expect([(await show('velo')).spec.name, (await show('premium')).spec.name]).toEqual([
    'Cycles',
    'Premium',
  ]);
});

test('a plan says that a report will be too large, and a deletion what becomes of the last one', async () => {
  const sla = { id: 'many', name: 'Many', selector: { groups: ['Many'] }, email };
  await callOk(api, 'POST', '/v1/slas', sla);
  const plan = async (length: number) => {
    const monitors = Array.from({ length }, (_, i) => ({
      name: `many-${i}`,
      group: 'Many',
      url: 'https://many.example',
    }));
    return (await api.call('POST', '/v1/plan', { body: { owner: 'many', monitors } })).text;
  };
  expect(await plan(200)).not.toContain('will fail');
  expect(await plan(201)).toContain(
    'The report of the SLA many will fail: it selects 201 monitors',
  );

  await api.create('one-of-many', { enabled: false, group: 'Many' });
  const headers = { prefer: REFUSE_LOSSES };
  const refuse = async (path: string) => (await api.call('DELETE', path, { headers })).text;
  expect(await refuse('/v1/monitors/one-of-many')).toContain(
    'The SLA many covers one-of-many only until now',
  );
  expect(await refuse('/v1/slas/many')).toContain('its last report is not emailed');
});
