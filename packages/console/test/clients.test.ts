/** The plan of a client's set-up, and the order of clients. */
import type { ClientResource } from '@trustmonitor/protocol';
import { expect, test } from 'vitest';
import { planSetUp, type SetUp } from '../src/clients/set-up-plan.ts';
import { byName } from '../src/model/monitor-filter-and-sort.ts';

const VALUES: SetUp = {
  chosen: ['channel', 'page', 'report'],
  type: 'slack',
  texts: { slack: { url: 'https://chat.example/a' }, discord: { url: 'https://chat.example/b' } },
  title: 'Crumb & Co',
  mailer: 'mail',
  recipients: ['owner@crumb.example'],
};
const TAKEN = {
  channel: [{ id: 'bakery-slack' }],
  page: [{ id: 'crumb-co' }],
  report: [{ id: 'bakery' }],
  client: [{ id: 'bakery' }],
};

test('a group becomes a client that has every part, and nothing is replaced', () => {
  const [client, select] = ['bakery-2', { groups: ['Bakery'] }];
  const email = { channel: 'mail', to: VALUES.recipients };
  expect(planSetUp({ group: 'Bakery' }, VALUES, TAKEN)).toMatchObject({
    clients: [{ id: client, name: 'Bakery', selector: select }],
    channels: [{ id: 'bakery-slack-2', client, url: 'https://chat.example/a', only: select }],
    statusPages: [{ id: 'crumb-co-2', client, listed: false, groups: [{ select }] }],
    slas: [{ id: 'bakery-2', client, selector: select, email }],
  });
});

test('the plan has neither a client that exists, nor a part that is not chosen', () => {
  const client = { id: 'bakery', name: 'Bakery' } as ClientResource;
  const plan = planSetUp({ client }, { ...VALUES, chosen: ['page'] }, TAKEN);
  expect(Object.keys(plan)).toEqual(['owner', 'monitors', 'statusPages']);
  expect(plan.statusPages).toMatchObject([{ client: 'bakery', groups: [{ select: {} }] }]);
});

test('numbers in names are sorted by their value', () => {
  const clients = ['Shop 10', 'bakery', 'Shop 5'].map((name) => ({ name }));
  expect(clients.toSorted(byName).map(({ name }) => name)).toEqual(['bakery', 'Shop 5', 'Shop 10']);
});
