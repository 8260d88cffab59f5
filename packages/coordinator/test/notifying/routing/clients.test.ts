/**
 * Five clients have a marker in every name, address and text, and so has the operator. None may reach another client's
 * channel. `test/sim/clients.test.ts` shows that the operator is paged as without those channels.
 */
import { until } from '@trustmonitor/testkit/until';
import * as fc from 'fast-check';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { isLongRun } from '../../../../../test/support/long-run.ts';
import { startCuttableNetwork } from '../../support/cuttable-network.ts';
import { failAt } from '../../support/fail-at.ts';
import { callOk } from '../../support/sources.ts';

const { network, proxy, receiver, copied } = await startCuttableNetwork();
const { api, sql } = network;
beforeEach(() => network.showLogsOnFailure());
afterEach(() => proxy.restore());

const CLIENTS = ['crumb', 'lexis', 'molar', 'gasket', 'chalk'];
const OPERATOR = 'agency';
const MARKERS = [...CLIENTS, OPERATOR];
/** What an operator writes for colleagues. */
const NOTE = `see ${MARKERS.join(', ')}`;

for (const id of MARKERS) {
  const only = id === OPERATOR ? {} : { only: { groups: [`${id} group`] } };
  for (const type of ['webhook', 'slack'])
    await callOk(api, 'PUT', `/v1/channels/${id}-${type}`, {
      id: `${id}-${type}`,
      type,
      url: `${receiver.url}/${id}/${type}`,
      ...only,
    });
}

const read = (owner: string, type: string): string[] =>
  receiver.of(`/hook/${owner}/${type}`).map(({ body }) => JSON.stringify(body));

/** What an inbox must not have if it is this client's. */
function listLeaks(inbox: string, client = inbox): string[] {
  const others = MARKERS.filter((one) => one !== client);
  const forbidden = new RegExp(
    [...others, 'acknowledge', '/ack/', '"topic":"(?!outage.unrecorded)'].join('|'),
    'i',
  );
  return ['webhook', 'slack']
    .flatMap((type) => read(inbox, type))
    .filter((text) => forbidden.test(text));
}

const describe = (owner: string, id: string) => ({
  name: `${id} site`,
  group: `${owner} group`,
  labels: { owner },
  runbook: `https://wiki.example/${OPERATOR}/${id}`,
});
const watch = (owner: string, id: string, more = {}) =>
  network.watch(id, { ...describe(owner, id), url: `https://${id}.example/`, ...more });

async function delivered(): Promise<void> {
  await network.stored();
  await until('an empty outbox', async () => !(await sql.count('outbox_turn')));
}

const hears = (owner: string, id: string, type: string) =>
  network.fastForwardUntil(`${type} of ${id}`, () =>
    read(owner, 'webhook').some((text) => text.includes(`"${type}"`) && text.includes(`"${id}"`)),
  );

const nights = fc.record({
  owners: fc.shuffledSubarray(CLIENTS, { minLength: CLIENTS.length }),
  failing: fc.shuffledSubarray([0, 1, 2, 3, 4, 5], { minLength: 6 }),
  dependency: fc.integer({ min: 1, max: 5 }),
  acknowledged: fc.nat(5),
  resolved: fc.nat(5),
});

test('shared hosts, dependencies, composites, notices and corrections', async () => {
  let night = 0;
  const property = fc.property(nights, async (drawn) => {
    night += 1;
    const sites = [...drawn.owners, OPERATOR].map((owner) => ({ owner, id: `${owner}-${night}` }));
    const [first, second, third] = sites as [
      (typeof sites)[0],
      (typeof sites)[0],
      (typeof sites)[0],
    ];
    await Promise.all(sites.slice(1).map(({ owner, id }) => watch(owner, id)));
    await watch(first.owner, first.id, { dependsOn: [sites[drawn.dependency]!.id] });
    const whole = { owner: second.owner, id: `${second.id}-whole` };
    const members = [third.id, sites[5]!.id];
    await callOk(api, 'PUT', `/v1/monitors/${whole.id}`, {
      ...describe(whole.owner, whole.id),
      type: 'composite',
      members,
    });
    await api.verdict(whole.id, 'up');

    for (const i of drawn.failing) await network.trigger(sites[i]!.id, failAt('192.0.2.7'));
    const { id: taken } = await api.incidentOf(sites[drawn.acknowledged]!.id, 'open');
    await callOk(api, 'POST', `/v1/incidents/${taken}/ack`, { note: NOTE });
    const theirs = [...sites.slice(0, 5), whole];
    for (const { owner, id } of theirs) await hears(owner, id, 'incident.opened');

    const { id: ended } = await api.incidentOf(sites[drawn.resolved]!.id, 'open');
    network.voteAll(sites[drawn.resolved]!.id, 'up');
    await callOk(api, 'POST', `/v1/incidents/${ended}/resolve`, { reason: NOTE });
    await callOk(api, 'POST', `/v1/incidents/${ended}/corrections`, {
      kind: 'false_alarm',
      reason: NOTE,
    });
    await network.trigger(
      sites.map(({ id }) => id),
      'up',
    );
    for (const { owner, id } of theirs) await hears(owner, id, 'incident.resolved');
    await delivered();
    expect(CLIENTS.flatMap((client) => listLeaks(client))).toEqual([]);
    for (const owner of CLIENTS) expect(read(owner, 'slack').join()).toContain(`${owner}-${night}`);
  });
  await fc.assert(property, { numRuns: isLongRun ? 20 : 1, endOnFailure: true });
});

test('a notice that names a monitor goes to the operator alone', async () => {
  await watch('lexis', 'lexis-admin');
  const body = {
    ...describe('lexis', 'lexis-admin'),
    url: 'https://lexis-admin.example/',
    interval: '1d',
    alerts: [],
  };
  await callOk(api, 'PUT', '/v1/monitors/lexis-admin', body);
  await network.fastForwardUntil('the notice', () =>
    read(OPERATOR, 'slack').some((text) => text.includes('notifies nobody')),
  );
  await delivered();
  expect(CLIENTS.flatMap((client) => listLeaks(client))).toEqual([]);
});

test('while the database is away, and after that gap', async () => {
  const sites = CLIENTS.slice(0, 2).map((owner) => ({ owner, id: `${owner}-away` }));
  for (const { owner, id } of sites) {
    network.voteAll(id, 'up');
    await api.create(id, { ...describe(owner, id), url: `https://${id}.example/` });
    await api.verdict(id, 'up');
  }
  await copied();
  proxy.cut();
  for (const { id } of sites) network.behave(id, failAt('192.0.2.8'));
  for (const { owner, id } of sites)
    await until(`the outage of ${id}`, () =>
      read(owner, 'slack').some((text) => text.includes(`${id} site (${owner} group) is down`)),
    );
  proxy.restore();
  for (const { id } of sites) await api.incidentOf(id, 'open');
  for (const { id } of sites) network.voteAll(id, 'up');
  for (const { owner, id } of sites) {
    await hears(owner, id, 'incident.resolved');
    await hears(owner, id, 'monitoring.recovered');
  }
  await delivered();
  expect(CLIENTS.flatMap((client) => listLeaks(client))).toEqual([]);
  expect(read('crumb', 'slack').join()).not.toContain('database');
});

test('the same judge refuses what a channel without a limit got', () => {
  const leaks = listLeaks(OPERATOR, 'crumb').join();
  for (const leak of ['lexis', 'composite of', '"paging.gap"', 'Acknowledge', NOTE])
    expect(leaks).toContain(leak);
});
